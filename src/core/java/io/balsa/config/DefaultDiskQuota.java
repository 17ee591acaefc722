package io.balsa.config;

import io.balsa.model.EngineReserve;
import io.balsa.model.NodeId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;

/** The value of {@code raft.store.quota = auto}: a state that reaches it before the node is short of room. */
final class DefaultDiskQuota {
    private static final long MIB = 1 << 20;

    /** The state, the old files of a snapshot or a refill, and the log for a member that lags. */
    private static final int COPIES = 3;

    /** A disk that is too small for the largest log still allows this part of it. */
    private static final int SMALLEST_PART = 8;

    private DefaultDiskQuota() {}

    /** Returns the size of the file system that has a folder, or will have it; 0 when the system does not say. */
    static long sizeOfFileSystem(Path folder) {
        Path existing = folder.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        return existing.toFile().getTotalSpace();
    }

    /** Returns how many peers have the host of this node, which is one of them. They are taken to share its disk. */
    static long nodesOnHost(NodeId self, Map<NodeId, String> peers) {
        String host = hostOf(peers.getOrDefault(self, ""));
        return Math.max(
                1,
                peers.values().stream()
                        .filter(peer -> hostOf(peer).equals(host))
                        .count());
    }

    private static String hostOf(String address) {
        String host = address.replaceFirst("^.*@", "").replaceFirst(":\\d+(/.*)?$", "");
        return host.matches("127(\\.\\d+){3}|\\[::1]") ? "localhost" : host.toLowerCase(Locale.ROOT);
    }

    /** Returns what the log takes at most while no member lags. */
    static long logBytes(Settings.Storage storage, Settings.Snapshots snapshots) {
        return snapshots.maxLogBytes() + snapshots.retainBytes() + storage.reuseBytes() + 2L * storage.segmentBytes();
    }

    /**
     * Returns the quota in bytes, which is whole MiB.
     *
     * @param diskBytes the node's part of the file system
     */
    static long of(long diskBytes, long logBytes, long memoryBytes) {
        long room = diskBytes - logBytes - EngineReserve.of(memoryBytes, 0);
        long ofSmallState = room / (2 * COPIES + 1) * 2; // a compaction needs half of it
        long ofLargeState = (room - EngineReserve.LARGEST_COMPACTION) / COPIES;
        long quota = Math.max(diskBytes / SMALLEST_PART, Math.max(ofSmallState, ofLargeState));
        return Math.max(MIB, quota / MIB * MIB);
    }
}
