package io.balsa.sim.faults;

import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.fixture.FileDamage;
import io.balsa.sim.plan.FaultKind;
import io.balsa.sim.runtime.EventCounts;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Crashes servers and breaks their disks, and starts them again after a while. */
final class ServerFaults {
    private final FaultContext context;
    private final Cluster cluster;

    ServerFaults(FaultContext context) {
        this.context = context;
        this.cluster = context.cluster();
    }

    void fillDisk(ClusterServer server) {
        context.note(server.id() + " has a full disk");
        server.disk().copyOnWrite(!server.disk().isCopyOnWrite());
        server.disk().full(true);
        context.later(200, 3000, () -> {
            boolean stopped = server.stoppedForLackOfRoom();
            server.disk().full(false);
            if (stopped) {
                restart(server);
            }
        });
    }

    void breakDisk(ClusterServer server, String what, Runnable fault) {
        context.note("the next " + what + " of " + server.id() + " fails");
        fault.run();
        context.later(500, 3000, () -> restart(server));
    }

    void hangNextSync(ClusterServer server) {
        long millis = context.random().nextLong(300, 1800);
        context.note("the next sync of " + server.id() + " takes " + millis + " ms longer");
        server.diskFaults().hang(Duration.ofMillis(millis).toNanos());
    }

    /**
     * Stops a server and damages a file on its disk, on a minority of the servers. The server must notice that before
     * another one does.
     */
    void damageFile(ClusterServer server, EventCounts counts) {
        long damaged = cluster.servers().stream()
                .filter(each -> each.damage().hasDamagedFile())
                .count();
        if (2 * (damaged + 1) < cluster.servers().size() && !server.damage().hasDamagedFile()) {
            server.crashProcess();
            FileDamage how = FileDamage.drawn(context.random());
            counts.add(how.count(), 1);
            context.note("on " + server.id() + " " + server.damage().damageAnyFile(how, context.random()));
            context.later(1, 1500, () -> restart(server));
        }
    }

    /** Kills one server, sometimes several or all of them at once. */
    void crash(ClusterServer victim, boolean power) {
        int how = context.random().nextInt(8);
        Stream<ClusterServer> some =
                cluster.servers().stream().filter(server -> context.random().nextBoolean());
        for (ClusterServer server : how == 0 ? cluster.servers() : how == 1 ? some.toList() : List.of(victim)) {
            crashOne(server, power);
        }
    }

    private void crashOne(ClusterServer server, boolean power) {
        if (!server.isUp() || context.random().nextBoolean()) {
            takeDown(server, power);
            return;
        }
        SplittableRandom ownRandom = context.random().split();
        Runnable crash = () -> {
            if (!context.schedule().isOver()) {
                context.useRandom(ownRandom);
                takeDown(server, power);
            }
        };
        switch (context.random().nextInt(8)) {
            case 0 -> {
                context.note(server.id() + " will go down while it overwrites something");
                server.diskFaults().crashAfterOverwrite(crash);
            }
            case 1, 2, 3 -> {
                context.note(server.id() + " will go down between two syncs");
                server.diskFaults().crashAtSync(1 + context.random().nextInt(6), crash);
            }
            default -> {
                context.note(server.id() + " will go down in the middle of a sync");
                server.diskFaults().interruptNextSync(crash);
            }
        }
    }

    private void takeDown(ClusterServer server, boolean power) {
        boolean losesPowerToo = context.random().nextInt(4) == 0
                && context.conditions().faults().contains(FaultKind.POWER_CUT);
        if (!power) {
            server.crashProcess();
        }
        if (power || losesPowerToo) {
            server.crashPower(context.random());
        }
        context.later(1, 1500, () -> restart(server));
    }

    private void restart(ClusterServer server) {
        if (!server.isUp()) {
            server.boot();
        }
    }
}
