package io.balsa.peers.server;

import io.balsa.peers.run.Child;
import io.balsa.peers.run.Figures;
import io.balsa.peers.run.Place;
import io.balsa.peers.run.Plan;
import io.balsa.peers.run.Subject;
import io.balsa.peers.run.Suite;
import io.balsa.peers.run.Timing;
import io.balsa.peers.run.Turns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/** Counts the syncs of one write a second, from the flight recordings of the nodes. */
public final class SyncSuite {
    /** A node records only its syncs, and saves them under its process id when it exits. */
    private static final String RECORDING = "-XX:StartFlightRecording:settings=none,+jdk.FileForce#enabled=true,"
            + "+jdk.FileForce#threshold=0ns,filename=" + Child.FOLDER.resolve("%p.jfr");

    private final Plan plan;

    public SyncSuite(Plan plan) {
        this.plan = plan;
    }

    public void run() throws Exception {
        if (plan.has(Suite.SYNCS)) {
            Turns.compare(
                    "one write a second",
                    plan.timing(Suite.SYNCS).turns(),
                    plan.subjects(Suite.SYNCS).stream()
                            .map(SyncSuite::recording)
                            .toList(),
                    this::turn);
        }
    }

    private static BalsaServers recording(Subject subject) {
        return new BalsaServers(subject.with(subject.name(), RECORDING));
    }

    private Figures turn(BalsaServers cluster) throws Exception {
        Timing timing = plan.timing(Suite.SYNCS);
        cluster.start();
        cluster.awaitCommit(cluster.leader());
        write(cluster, timing.warmup().toSeconds());
        Instant from = Instant.now();
        long writes = timing.turn().toSeconds();
        write(cluster, writes);
        Instant to = Instant.now();
        cluster.signal("TERM");
        double syncs = 0;
        for (Place place : cluster.places()) {
            syncs += count(cluster.at(place).handle(), from, to);
        }
        cluster.remove();
        return new Figures()
                .with("syncs of a node per write", syncs / cluster.places().size() / writes);
    }

    private static void write(BalsaServers cluster, long writes) throws Exception {
        Place leader = cluster.leader();
        for (long i = 0; i < writes; i++) {
            if (HttpServers.send(leader, cluster.put("k")).join().isEmpty()) {
                throw new IOException("a write has failed; run this on an idle host");
            }
            TimeUnit.SECONDS.sleep(1);
        }
    }

    private static long count(ProcessHandle node, Instant from, Instant to) throws Exception {
        Path file = Child.FOLDER.resolve(
                node.onExit().get(Child.LIMIT.toSeconds(), TimeUnit.SECONDS).pid() + ".jfr");
        long count = RecordingFile.readAllEvents(file).stream()
                .filter(event -> event.getEventType().getName().equals("jdk.FileForce"))
                .map(RecordedEvent::getStartTime)
                .filter(time -> time.isAfter(from) && time.isBefore(to))
                .count();
        Files.delete(file);
        return count;
    }
}
