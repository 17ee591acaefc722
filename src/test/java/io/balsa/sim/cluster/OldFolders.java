package io.balsa.sim.cluster;

import io.balsa.model.Configuration;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.Payload;
import io.balsa.sim.fixture.ClusterServer;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Lets a cluster begin with the folders that an older release has left when all its nodes were stopped. */
public final class OldFolders {
    private static final long TERM = 1;

    private OldFolders() {}

    /**
     * Fills the empty disks of the founders. Their logs have no history id, and end at different entries of a tail that
     * may be uncommitted.
     */
    public static void fill(Cluster cluster, int level, RandomGenerator random) {
        for (ClusterServer server : cluster.servers()) {
            if (!server.isSpare() && !server.settings().membership().join()) {
                List<LogEntry> log = log(server.settings().bootstrap(), level);
                server.prepareDisk(TERM, Entries.of(log.subList(0, random.nextInt(1, log.size() + 1))));
            }
        }
    }

    private static List<LogEntry> log(Configuration members, int level) {
        List<Payload> payloads = List.of(
                new Payload.NoOp(),
                new Payload.Reconfigure(members.atFormatLevel(level)),
                new Payload.NoOp(),
                new Payload.NoOp());
        return IntStream.range(0, payloads.size())
                .mapToObj(place -> new LogEntry(new EntryId(place + 1L, TERM), 0, payloads.get(place)))
                .toList();
    }
}
