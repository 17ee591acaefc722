package io.balsa.sim.store;

import io.balsa.model.NodeId;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.fixture.FileDamage;
import io.balsa.sim.fixture.StoreFiles;
import io.balsa.sim.plan.RunPlan;
import io.balsa.sim.plan.RunPlan.PlannedFault;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.server.FaultSchedule;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** Injects those faults of a {@link RunPlan} that concern the state on disk. */
final class StoreFaults {
    private final Cluster cluster;
    private final ClusterEnvironment environment;
    private final EventCounts counts;
    private final FaultSchedule schedule;
    private final Map<NodeId, Ambush> ambushes = new TreeMap<>();

    /** The one server whose store gets damaged, so that the others can always refill it. */
    private Optional<ClusterServer> damaged = Optional.empty();

    /** What a server is doing when it goes down, known by the files that it uses. */
    private enum Moment {
        CHECKPOINT("crashesInCheckpoint"),
        TRANSFER("crashesInTransfer"),
        /** Also the move between heap and disk, which is part of a start. */
        START("crashesInStart"),
        FLUSH("crashesInFlush");

        private final String count;

        Moment(String count) {
            this.count = count;
        }

        boolean uses(String name) {
            return switch (this) {
                case CHECKPOINT -> name.startsWith(StoreFiles.CHECKPOINT) || name.endsWith(".new");
                case TRANSFER -> name.endsWith(StoreFiles.PART) || name.contains("received");
                case START -> name.startsWith("store/") || name.startsWith("snapshot");
                case FLUSH -> name.startsWith(StoreFiles.WORK);
            };
        }
    }

    /** A crash that comes when a server has used some more files. */
    private static final class Ambush {
        private final Moment moment;
        private final SplittableRandom random;
        private int uses;

        Ambush(Moment moment, SplittableRandom random) {
            this.moment = moment;
            this.random = random;
            this.uses = random.nextInt(1 << random.nextInt(2, 6));
        }
    }

    StoreFaults(Cluster cluster, EventCounts counts) {
        this.cluster = cluster;
        this.environment = cluster.environment();
        this.counts = counts;
        this.schedule = new FaultSchedule(environment);
    }

    void begin(RunPlan plan) {
        plan.plannedFaults().stream()
                .filter(planned -> planned.fault().isOfStore())
                .forEach(planned -> environment.runtime().after(planned.at().toNanos(), () -> inject(planned)));
    }

    /** Call it before {@code FaultInjector#end}, which starts the servers again. */
    void end() {
        schedule.end();
        ambushes.clear();
        cluster.servers().forEach(server -> server.disk().reportRoom(Long.MAX_VALUE));
    }

    private void inject(PlannedFault planned) {
        SplittableRandom random = new SplittableRandom(planned.seed());
        List<ClusterServer> running =
                cluster.servers().stream().filter(ClusterServer::isUp).toList();
        if (schedule.isOver() || running.isEmpty()) {
            return;
        }
        ClusterServer victim = running.get(random.nextInt(running.size()));
        counts.add(planned.fault().name(), 1);
        note("fault " + planned.number());
        switch (planned.fault()) {
            case STORE_DAMAGE -> damage(damaged.orElse(victim), random);
            case STORE_FULL -> fill(victim, random);
            default -> ambush(victim, Moment.values()[random.nextInt(Moment.values().length)], random);
        }
    }

    private void ambush(ClusterServer server, Moment moment, SplittableRandom random) {
        note(server.id() + " will go down in its next " + moment);
        switch (moment) {
            case START -> {
                server.crashProcess();
                server.boot();
            }
            case TRANSFER -> cluster.members().adminClient().refill(server);
            case CHECKPOINT -> cluster.members().adminClient().snapshot(server);
            case FLUSH -> {}
        }
        ambushes.put(server.id(), new Ambush(moment, random));
    }

    /** A server is about to open, link, rename or delete a file. */
    void beforeUse(ClusterServer server, String name) {
        Ambush ambush = ambushes.get(server.id());
        if (ambush == null || !ambush.moment.uses(name) || ambush.uses-- > 0) {
            return;
        }
        ambushes.remove(server.id());
        counts.add(ambush.moment.count, 1);
        if (ambush.random.nextBoolean()) {
            server.crashPower(ambush.random);
        } else {
            server.crashProcess();
        }
        schedule.later(ambush.random, 1, 700, () -> restart(server));
    }

    /** Damages a file of the store, or deletes it, whether the server runs or not. */
    private void damage(ClusterServer server, SplittableRandom random) {
        SimDisk disk = server.disk();
        List<String> names = disk.names().stream()
                .filter(name -> name.startsWith("store/") && disk.bytes(name).length > 0)
                .toList();
        if (names.isEmpty()) {
            return;
        }
        damaged = Optional.of(server);
        server.damage().expectDamagedStore();
        if (random.nextInt(4) == 0) {
            String name = names.get(random.nextInt(names.size()));
            note(server.id() + " loses " + name);
            disk.remove(name);
        } else {
            FileDamage how = FileDamage.drawn(random);
            counts.add(how.count(), 1);
            note("on " + server.id() + " " + how.apply(disk, names, random));
        }
        if (random.nextInt(3) == 0) {
            server.crashProcess();
            schedule.later(random, 1, 500, () -> restart(server));
        }
    }

    /** The disk says that it is nearly full, or is full and says so. {@code FaultKind#FULL_DISK} gives no warning. */
    private void fill(ClusterServer server, SplittableRandom random) {
        SimDisk disk = server.disk();
        boolean completely = random.nextBoolean();
        note(server.id() + (completely ? " has a full disk" : " is short of room"));
        disk.reportRoom(completely ? 0 : StoreRun.MEMORY_BYTES / 4);
        disk.full(completely || disk.isFull());
        if (random.nextInt(3) == 0) {
            server.crashProcess();
            server.boot();
        }
        schedule.later(random, 200, 2500, () -> {
            boolean stopped = server.stoppedForLackOfRoom();
            disk.reportRoom(Long.MAX_VALUE);
            disk.full(false);
            if (stopped) {
                restart(server);
            }
        });
    }

    private static void restart(ClusterServer server) {
        if (!server.isUp()) {
            server.boot();
        }
    }

    private void note(String what) {
        environment.trace().note(() -> what);
    }
}
