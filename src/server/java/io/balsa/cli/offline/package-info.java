/**
 * Verbs for the data folder of a stopped node. They only read unless their help says otherwise. They ask no cluster,
 * but {@code backup save} can get its bytes from a {@link io.balsa.cli.offline.BackupSource}.
 *
 * <p>They are the only verbs that may use {@code io.balsa.storage}, because they must work when no node can start.
 */
package io.balsa.cli.offline;
