package io.balsa.protocol.reply;

import io.balsa.InternalApi;

/**
 * A server's state on disk. All sizes are in bytes.
 *
 * @param usedBytes the size of the keys and values that count towards the quota on disk
 * @param quotaBytes that quota; 0 for none, and while nothing counts towards it
 * @param keyValues whether this server has the key-value store on disk
 * @param keyValuesCounted whether the cluster counts the key-value store towards the quota on disk, and not towards
 *     that of the heap
 * @param tableBytes the size of the engine's tables, which differs from server to server
 * @param memoryBytes how much of {@code raft.store.memory} the engine uses
 * @param compactionBytes how much the engine has yet to rewrite; writes slow down when this keeps growing
 * @param damages how often this server has found a file damaged since its start
 */
@InternalApi
public record StoreStatus(
        long usedBytes,
        long quotaBytes,
        boolean keyValues,
        boolean keyValuesCounted,
        long tableBytes,
        long memoryBytes,
        long compactionBytes,
        int damages) {}
