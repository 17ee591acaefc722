package io.balsa.sim.machine;

import io.balsa.config.Settings;
import io.balsa.machine.StateMachine;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.sim.runtime.SimProcess;
import io.balsa.sim.server.BasicChecks;
import io.balsa.sim.server.SimDialer;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.sim.server.SimServer;
import io.balsa.sim.server.SimSettings;
import io.balsa.sim.server.Tuning;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;

/**
 * Three servers that host a user's machine. Messages are not encoded, and only the {@link BasicChecks} run, so it is
 * faster than the clusters of Balsa's own tests.
 */
final class MachineCluster {
    static final List<NodeId> IDS = List.of(NodeId.of("S1"), NodeId.of("S2"), NodeId.of("S3"));

    /** A session then lasts for 1.5 seconds, so that those of crashed clients expire within a run. */
    private static final int SESSIONS = 6;

    /** Readers and short sessions need room too, and a session that holds something is not removed to make it. */
    private static final int SESSIONS_WITH_EFFECTS = 12;

    private final SimEnvironment environment;
    private final SimSettings settings;
    private final Function<NodeId, StateMachine> machines;
    private final BasicChecks checks = new BasicChecks();
    private final List<SimServer> servers;
    private final SimDialer operator;

    /** @param machines makes the machine for each new process of a server */
    MachineCluster(long seed, boolean hasEffects, Function<NodeId, StateMachine> machines) {
        this.environment = new SimEnvironment(seed);
        this.settings = SimSettings.usual(tuning(seed).withSessions(hasEffects ? SESSIONS_WITH_EFFECTS : SESSIONS));
        this.machines = machines;
        this.servers = IDS.stream().<SimServer>map(Server::new).toList();
        this.operator = new SimDialer(NodeId.of("operator"), environment, servers);
        environment.network().passObjects();
        environment.runtime().silenceDeadProcesses();
        environment.runtime().afterEvery(checks::check);
    }

    /** Snapshots are frequent and the log is kept short, so that a server which was away needs a snapshot. */
    private static Tuning tuning(long seed) {
        int entries = new SplittableRandom(seed).nextInt(10, 40);
        Settings.Snapshots snapshots = new Settings.Snapshots(
                1 << 20, 2, 1 << 20, entries, 0, 1, 2, 16 * 1024, 4, Duration.ofMillis(200), Long.MAX_VALUE);
        return Tuning.LOOSE.withSnapshots(snapshots);
    }

    SimEnvironment environment() {
        return environment;
    }

    List<SimServer> servers() {
        return servers;
    }

    List<SimServer> running() {
        return servers.stream().filter(SimServer::isUp).toList();
    }

    /** Starts all servers that do not run. */
    void boot() {
        servers.stream().filter(server -> !server.isUp()).forEach(SimServer::boot);
        environment.runtime().drain();
    }

    void runFor(Duration span) {
        environment.runtime().runFor(span);
    }

    void triggerSnapshots() {
        servers.forEach(operator::triggerSnapshot);
    }

    boolean isSettled() {
        return SimServer.areSettled(running());
    }

    /** Returns the end of the log of a cluster that {@link #isSettled}. */
    EntryId lastEntry() {
        return servers.get(0).inspection().orElseThrow().last();
    }

    @Override
    public String toString() {
        return SimServer.describe(servers);
    }

    private final class Server extends SimServer {
        Server(NodeId id) {
            super(environment, id, other -> servers().get(IDS.indexOf(other)));
        }

        @Override
        public Settings settings() {
            return settings.of(id(), SimEnvironment.configuration(IDS));
        }

        @Override
        protected StateMachine newMachine(SimProcess process) {
            return machines.apply(id());
        }

        @Override
        protected void endedByItself(Optional<Throwable> cause) {
            checks.reportEnd(id(), cause);
        }
    }
}
