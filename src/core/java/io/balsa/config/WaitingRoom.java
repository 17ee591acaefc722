package io.balsa.config;

import com.sun.management.UnixOperatingSystemMXBean;
import io.balsa.InternalApi;
import java.lang.management.ManagementFactory;

/**
 * How many HTTP connections a node can afford in addition to those of {@code raft.http.max-connections}.
 *
 * @param byHeap how many fit into the heap
 * @param files how many files and sockets the process may open
 * @param links {@code raft.link.max-connections}
 */
@InternalApi
public record WaitingRoom(long byHeap, long files, int links) {
    /** Files for the log, snapshots, libraries, and the connections of probes. */
    private static final int OWN_FILES = 256;

    /** So many requests may wait however small the room is, in the slots of ordinary requests. */
    private static final int FEWEST = 64;

    /** Returns how many files this process may open. */
    public static long filesOfThisProcess() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                        && unix.getMaxFileDescriptorCount() > 0
                ? unix.getMaxFileDescriptorCount()
                : Integer.MAX_VALUE;
    }

    /**
     * Returns how many requests may wait.
     *
     * @param given whether the user has set {@code wanted}. It may then take all ordinary slots too
     */
    int waiting(int wanted, boolean given, int connections) {
        return (int) Math.min(wanted, Math.max(size(connections), given ? connections : FEWEST));
    }

    /** Returns how many ordinary and waiting requests may be under way together. */
    int open(int waiting, int connections) {
        return connections + (int) Math.min(waiting, size(connections));
    }

    /** The node dials back each process that connects to its own port, so a link takes two sockets. */
    private long size(int connections) {
        long forLinks = Math.min(2L * links, files / 4 * 3);
        return Math.max(0, Math.min(byHeap, files - forLinks - OWN_FILES - connections));
    }
}
