/**
 * The store: sorted keys and values on disk, for state that is larger than memory. A {@link
 * io.balsa.machine.DiskMachine} gets a {@link io.balsa.store.Store} for each command, and a {@link
 * io.balsa.store.StoreView} for each query. All other classes here are internal.
 *
 * <pre>
 * Space           the keys of one machine, with their size and hash
 * BufferedStore   the newest writes of all machines, in trees on the heap; only the applier changes it
 * EmptyRanges     where scans have found only removed keys, so that the next scan skips them
 * EngineWriter    moves frozen trees into the engine and takes checkpoints, in order and on another thread
 * Engine          RocksDB from the module balsa-rocksdb, or the simulator's own
 * </pre>
 *
 * <p><b>A snapshot is a checkpoint.</b> The engine has no log of its own, and its working folder is disposable. A
 * checkpoint takes its place in the writer's queue between two entries, so it has exactly the state of that index, and
 * commands do not wait for it. Its files are linked into the {@link io.balsa.storage.FilePool}, and the snapshot lists
 * them. A start deletes the working folder, links the files back, and applies the log after the snapshot again. An
 * engine that kept its own applied index would be ahead of the sessions and of the machines on the heap, whose replies
 * could then not be computed again.
 *
 * <p><b>Invariants.</b>
 *
 * <ul>
 *   <li>No replica decides by anything that depends on the engine's files: sizes and hashes are of keys and values.
 *   <li>A view is taken between two commands, and never changes.
 *   <li>The first failure of the engine ends all use of it, also when a machine catches the exception.
 *   <li>A checkpoint is never opened for writing: the engine gets links to its tables, and copies of its other files.
 * </ul>
 *
 * <p>Begin with {@link io.balsa.store.Engine}, then read {@link io.balsa.store.BufferedStore}.
 */
package io.balsa.store;
