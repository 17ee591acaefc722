/**
 * Tools that check, back up and repair the data folder of a stopped server.
 *
 * <p>They use the same recovery code as a server, so both agree on what is damaged: {@link io.balsa.storage.Storage}
 * opens the folder, but over a {@link io.balsa.storage.offline.CopyOnWriteDisk}, which keeps every change in memory.
 * Start with {@link io.balsa.storage.offline.FolderCheck}.
 *
 * <p>{@link io.balsa.storage.offline.BackupStream} produces every backup, also that of a running server, and {@link
 * io.balsa.storage.offline.BackupReader} checks it.
 */
package io.balsa.storage.offline;
