package io.balsa.sim.mistakes;

import io.balsa.model.NodeId;
import io.balsa.protocol.Members;
import io.balsa.sim.cluster.AdminClient;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.plan.MistakePlan;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.server.SimEnvironment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Carries out the steps of a {@link MistakePlan}. It keeps copies of all folders, from which it also makes backups. */
final class ErringOperator {
    private static final long BETWEEN_COPIES_NANOS = Duration.ofSeconds(2).toNanos();
    private static final long LONGEST_ABSENCE_NANOS = Duration.ofSeconds(5).toNanos();
    private static final int GROWTH_REQUESTS = 8;
    private static final long BETWEEN_REQUESTS_NANOS = Duration.ofMillis(300).toNanos();

    private final Cluster cluster;
    private final List<NodeId> founders;
    private final Folders folders;
    private final HearingChecks hearing;
    private final EventCounts counts;
    private final List<Map<NodeId, Folders.Image>> copies = new ArrayList<>();
    private boolean ended;

    ErringOperator(Cluster cluster, List<NodeId> founders, Folders folders, HearingChecks hearing, EventCounts counts) {
        this.cluster = cluster;
        this.founders = founders;
        this.folders = folders;
        this.hearing = hearing;
        this.counts = counts;
    }

    void begin(MistakePlan plan) {
        copyFolders();
        plan.steps().forEach(step -> after(step.at().toNanos(), () -> take(step)));
    }

    /** Heals the network and starts all servers. */
    void end() {
        ended = true;
        cluster.heal().boot();
    }

    private void copyFolders() {
        Map<NodeId, Folders.Image> images = new TreeMap<>();
        cluster.ids().forEach(id -> images.put(id, folders.copy(id)));
        copies.add(images);
        after(BETWEEN_COPIES_NANOS, this::copyFolders);
    }

    private void take(MistakePlan.Step step) {
        Random random = new Random(step.seed());
        List<NodeId> some = some(random);
        cluster.environment().trace().note(() -> "step " + step.number() + ": " + step.kind() + " " + some);
        counts.add(step.kind().name(), 1);
        switch (step.kind()) {
            case EMPTIED -> empty(some, random);
            case SET_BACK -> setBack(some, random);
            case RECOVERED -> recover(some.get(0), random);
            case RESTORED -> restore(some, false, random);
            case RESTORED_DIFFERENTLY -> restore(some, true, random);
            case OUTAGE -> some.forEach(id -> interrupt(id, random));
            case SPLIT -> split(some, random);
            case COMPACTION -> some.forEach(id -> admin().snapshot(cluster.server(id)));
            case SHRINKING -> shrink(some.get(0), random);
            case GROWTH -> grow();
        }
    }

    /** Returns any servers; in half of the cases the smallest majority of the founders. */
    private List<NodeId> some(Random random) {
        boolean majority = random.nextBoolean();
        List<NodeId> all = new ArrayList<>(majority ? founders : cluster.ids());
        Collections.shuffle(all, random);
        return all.subList(0, majority ? all.size() / 2 + 1 : 1 + random.nextInt(all.size()));
    }

    /** Half of the servers keep the file that they have. Mostly all are treated alike. */
    private void empty(List<NodeId> victims, Random random) {
        NodeFile[] files = NodeFile.values();
        int common = random.nextInt(2 * files.length);
        boolean alike = random.nextInt(4) > 0;
        for (NodeId id : victims) {
            folders.empty(id);
            int choice = alike ? common : random.nextInt(2 * files.length);
            if (choice < files.length) {
                files[choice].giveTo(cluster.server(id), founders);
                counts.add("emptiedWith" + files[choice], 1);
            }
        }
        startBesideOthers(victims, random);
    }

    private void setBack(List<NodeId> victims, Random random) {
        Map<NodeId, Folders.Image> common = anyCopies(random);
        boolean alike = random.nextInt(4) > 0;
        victims.forEach(id -> folders.setBack((alike ? common : anyCopies(random)).get(id)));
        startBesideOthers(victims, random);
    }

    /** Prefers recent ones. */
    private Map<NodeId, Folders.Image> anyCopies(Random random) {
        return copies.get(Math.max(random.nextInt(copies.size()), random.nextInt(copies.size())));
    }

    private void recover(NodeId survivor, Random random) {
        if (!folders.of(survivor).durable().isEmpty()) {
            folders.recover(survivor);
            NodeFile.ALONE.giveTo(cluster.server(survivor), founders);
            startBesideOthers(List.of(survivor), random);
        }
    }

    /** Restores one server as the only member, or several with a list that may also name others. */
    private void restore(List<NodeId> some, boolean differently, Random random) {
        List<Folders.Image> backups = copies.stream()
                .flatMap(images -> images.values().stream())
                .filter(image -> !image.folder().durable().isEmpty())
                .toList();
        if (backups.isEmpty()) {
            return;
        }
        List<NodeId> victims = !differently && random.nextBoolean() ? some.subList(0, 1) : some;
        List<NodeId> members = founders.containsAll(victims) && random.nextBoolean() ? founders : victims;
        Folders.Image common = backups.get(random.nextInt(backups.size()));
        for (NodeId id : victims) {
            folders.restore(id, differently ? backups.get(random.nextInt(backups.size())) : common, members);
            cluster.server(id).usePeers(SimEnvironment.configuration(members));
        }
        startBesideOthers(victims, random);
    }

    /** The other servers go on, are cut off for a while, or are down and return at any moment. */
    private void startBesideOthers(List<NodeId> victims, Random random) {
        int others = random.nextInt(3);
        if (others == 0) {
            split(victims, random);
        } else if (others == 1) {
            cluster.ids().stream().filter(id -> !victims.contains(id)).forEach(id -> interrupt(id, random));
        }
        victims.forEach(id -> startWithin(id, LONGEST_ABSENCE_NANOS / 20, random));
    }

    private void interrupt(NodeId id, Random random) {
        folders.stop(id, random.nextBoolean());
        startWithin(id, LONGEST_ABSENCE_NANOS >> random.nextInt(3), random);
    }

    private void startWithin(NodeId id, long nanos, Random random) {
        after(random.nextLong(nanos), () -> {
            if (!cluster.server(id).isUp()) {
                cluster.server(id).boot();
            }
        });
    }

    private void split(List<NodeId> side, Random random) {
        long nanos = random.nextLong(LONGEST_ABSENCE_NANOS);
        cluster.environment().network().partition(side, cluster.ids());
        hearing.disturbUntil(cluster.environment().runtime().nanos() + nanos);
        after(nanos, cluster::heal);
    }

    private void shrink(NodeId id, Random random) {
        Members change = random.nextBoolean() ? Members.removing(id.name()) : Members.demoting(id.name());
        leaders().forEach(leader -> admin().change(leader, change));
    }

    private void grow() {
        for (int i = 0; i < GROWTH_REQUESTS; i++) {
            after(i * BETWEEN_REQUESTS_NANOS, () -> leaders().forEach(leader -> Repair.askForVoter(cluster, leader)));
        }
    }

    private Stream<ClusterServer> leaders() {
        return cluster.servers().stream().filter(server -> server.view().isLeader());
    }

    private AdminClient admin() {
        return cluster.members().adminClient();
    }

    private void after(long nanos, Runnable action) {
        cluster.environment().runtime().after(nanos, () -> {
            if (!ended) {
                action.run();
            }
        });
    }
}
