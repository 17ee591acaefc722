package io.balsa.peers.server;

import io.balsa.peers.run.Child;
import io.balsa.peers.run.Figures;
import io.balsa.peers.run.Nodes;
import io.balsa.peers.run.Place;
import io.balsa.peers.run.Plan;
import io.balsa.peers.run.Subject;
import io.balsa.peers.run.Turns;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The writes, queries and restart of a single node whose events far exceed its heap, against an empty node. */
public final class LargeJournal {
    private static final int ENTITIES = 100;
    private static final int PER_WRITE = 50;

    /** The events that each entity gets in one step of the filling. All steps together write a gigabyte. */
    private static final int PER_STEP = 7850;

    private static final int STEPS = 5;

    /** The default quota is about a third of the disk, and indexes count towards it. */
    private static final int ROOM_FACTOR = 6;

    private final Plan plan;

    public LargeJournal(Plan plan) {
        this.plan = plan;
    }

    public void run(int gigabytes) throws Exception {
        if (Files.getFileStore(Child.FOLDER).getUsableSpace() < 1e9 * gigabytes * ROOM_FACTOR) {
            throw new IOException("set TMPDIR to a disk with " + (long) gigabytes * ROOM_FACTOR + " GB free");
        }
        BalsaServers full = start(Subject.BALSA);
        BalsaServers empty = start("empty");
        long events = (long) gigabytes * STEPS * PER_STEP;
        Application application = new Application(full);
        for (int step = 0; step < gigabytes * STEPS; step++) {
            System.err.println("filling: " + 100 * step / (gigabytes * STEPS) + " %");
            application.prepare("fill " + ENTITIES + " " + PER_STEP + " " + PER_WRITE + " old");
        }
        compareLoads(Map.of(full, application, empty, new Application(empty)), List.of(full, empty));
        String title = "kill -9 of a single node with a heap of 512 MB and " + ENTITIES * events + " events of "
                + Plan.SIZE + " bytes, until its next commit";
        Turns.compare(title, plan.turns(), List.of(full, empty), LargeJournal::restart);
        application.measure(
                "recover 1 " + events + " old", Duration.ofMillis(1)); // fails if the restarts have lost events
    }

    private void compareLoads(Map<Nodes, Application> applications, List<Nodes> both) throws Exception {
        for (Nodes node : both) {
            applications.get(node).measure("write 1000", plan.warmup().dividedBy(2));
        }
        Turns.compareWarm(
                "events of 1,000 entities",
                plan,
                both,
                node -> applications.get(node).measure("write 1000", plan.turn()));
        Application ofFull = applications.get(both.getFirst());
        for (String query : List.of("byTag", "bySlices")) {
            Turns.compare(
                    "the 1,000,000 oldest events, " + query,
                    plan.turns(),
                    both.subList(0, 1),
                    node -> ofFull.measure(query + " 1000000 old", plan.turn()));
        }
    }

    private static BalsaServers start(String name) throws Exception {
        BalsaServers node = new BalsaServers(Subject.variant(name, "-Xmx512m"), 1, PersistenceSuite.JOURNAL);
        node.start();
        node.awaitCommit(node.leader());
        return node;
    }

    private static Figures restart(BalsaServers node) throws Exception {
        Place place = node.leader();
        node.at(place).kill();
        long began = System.nanoTime();
        node.start(place);
        node.awaitCommit(node.leader());
        return new Figures()
                .with("s", (System.nanoTime() - began) / 1e9)
                .with("processor s", node.processorTime().toMillis() / 1e3)
                .with(
                        "resident MiB",
                        number("ps -o rss= " + node.at(place).handle().pid()) / 1024)
                .with("disk MiB", number("du -sm '" + place.folder() + "' 2>/dev/null | cut -f 1"));
    }

    private static double number(String command) throws IOException, InterruptedException {
        return Double.parseDouble(Child.run(command));
    }
}
