package io.balsa.rocksdb;

import java.util.List;
import org.rocksdb.Env;
import org.rocksdb.Priority;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * The flushes and compactions of a database. All databases of a process share one pool of threads for each of the two.
 *
 * @param areBusy whether a job of this database runs, or any job waits for a thread
 * @param failures how many jobs of this database have failed, or were put off for lack of room
 */
record BackgroundJobs(boolean areBusy, long failures) {
    private static final List<Priority> POOLS = List.of(Priority.HIGH, Priority.LOW);

    /** With two, one long compaction holds up no other shard. Half of the cores stay free for consensus. */
    private static final int MOST_THREADS =
            Math.max(2, Math.min(Runtime.getRuntime().availableProcessors() / 2, 8));

    /** Grows the pools, which have only one thread each however many databases use them. */
    static void provideThreads(int databases) {
        POOLS.forEach(pool -> Env.getDefault().incBackgroundThreadsIfNeeded(Math.min(databases, MOST_THREADS), pool));
    }

    static BackgroundJobs of(RocksDB database) throws RocksDBException {
        boolean areBusy = POOLS.stream().anyMatch(pool -> Env.getDefault().getThreadPoolQueueLen(pool) > 0)
                || database.getLongProperty("rocksdb.num-running-compactions") > 0
                || database.getLongProperty("rocksdb.num-running-flushes") > 0;
        return new BackgroundJobs(areBusy, database.getLongProperty("rocksdb.background-errors"));
    }
}
