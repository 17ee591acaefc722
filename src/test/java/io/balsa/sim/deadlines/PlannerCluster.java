package io.balsa.sim.deadlines;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.client.ActorTransport;
import io.balsa.client.RaftClient;
import io.balsa.client.delivery.Outcome;
import io.balsa.config.ClientSettings;
import io.balsa.config.Settings;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.machine.StateMachine;
import io.balsa.machine.replica.PoisonCommandException;
import io.balsa.model.FormatLevel;
import io.balsa.model.NodeId;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.Alarm;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.runtime.SimProcess;
import io.balsa.sim.server.BasicChecks;
import io.balsa.sim.server.SimConnection;
import io.balsa.sim.server.SimDialer;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.sim.server.SimServer;
import io.balsa.sim.server.SimSettings;
import io.balsa.sim.server.Tuning;
import io.balsa.storage.StorageOptions;
import io.balsa.storage.offline.Backup;
import io.balsa.storage.offline.FolderCheck;
import io.balsa.storage.offline.ForcedConfiguration;
import io.balsa.storage.offline.StoredBackup;
import io.balsa.typed.Typed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Three servers of a {@link Planner} with one client. An operator restarts those that fail, and skips what blocks them.
 */
final class PlannerCluster {
    static final long QUOTA = 1 << 20;

    private static final List<NodeId> IDS = List.of(NodeId.of("S1"), NodeId.of("S2"), NodeId.of("S3"));
    private static final ClientSettings CLIENT =
            new ClientSettings(Duration.ofSeconds(5), 4, 1 << 20, SimEnvironment.LARGEST_COMMAND, 16, false);

    final SimEnvironment environment;
    final List<Server> servers;
    final Supplier<Typed> machines;

    private final BasicChecks checks = new BasicChecks();
    private final SimSettings settings;
    private SimProcess process = SimProcess.NONE;
    private Optional<ActorRef<RaftClient.Command>> client = Optional.empty();
    private int restores;
    private int programs;
    private boolean isOutage;

    final class Server extends SimServer {
        long clockError;

        Server(NodeId id) {
            super(environment, id, other -> servers().get(IDS.indexOf(other)));
        }

        @Override
        public Settings settings() {
            return settings.of(id(), SimEnvironment.configuration(IDS));
        }

        @Override
        protected StateMachine newMachine(SimProcess started) {
            return CoordinationMachines.beside(machines.get());
        }

        @Override
        protected long wallMillis() {
            return super.wallMillis() + clockError;
        }

        @Override
        protected void endedByItself(Optional<Throwable> cause) {
            if (Stream.iterate(cause.orElse(null), Objects::nonNull, Throwable::getCause)
                    .noneMatch(PoisonCommandException.class::isInstance)) {
                checks.reportEnd(id(), cause);
            }
        }

        List<String> alarms() {
            return inspection().orElseThrow().replicaStatus().alarms().stream()
                    .map(Alarm::name)
                    .toList();
        }

        private void restore(StoredBackup backup) {
            useDisk(new SimDisk());
            ForcedConfiguration.restore(
                    backup, disk(), options(SimEnvironment.CLUSTER, id()), SimEnvironment.configuration(IDS));
        }
    }

    PlannerCluster(long seed) {
        environment = new SimEnvironment(seed);
        machines = seed % 2 == 0 ? Planner.OnHeap::new : Planner.OnDisk::new;
        settings = drawSettings();
        servers = IDS.stream().map(Server::new).toList();
        environment.network().passObjects();
        environment.runtime().silenceDeadProcesses();
        environment.runtime().afterEvery(checks::check);
        operate();
        until(
                () -> servers.stream()
                        .allMatch(server -> server.inspection()
                                .filter(now -> now.configuration().formatLevel() == FormatLevel.NEWEST)
                                .isPresent()),
                "the newest formats");
        connect();
    }

    private SimSettings drawSettings() {
        Settings.Snapshots snapshots = new Settings.Snapshots(
                1 << 20,
                2,
                1 << 20,
                environment.random().nextInt(40, 120),
                0,
                1,
                2,
                64 * 1024,
                4,
                Duration.ofMillis(200),
                Long.MAX_VALUE);
        SimSettings usual =
                SimSettings.usual(Tuning.ORDINARY.withSnapshots(snapshots).withSessions(400));
        return new SimSettings(
                usual.tuning(),
                usual.timing(),
                usual.membership(),
                new Settings.Replica(QUOTA, Duration.ofSeconds(2), false),
                new Settings.Store(false, 1 << 20, 1 << 16, QUOTA, 2, Duration.ZERO, Duration.ofMinutes(1)));
    }

    private List<Server> servers() {
        return servers;
    }

    private void operate() {
        servers.stream().filter(server -> !server.isUp() && !isOutage).forEach(Server::boot);
        ActorRef<AdminReply> nobody = environment.system().actors().ignoreRef();
        servers.stream()
                .flatMap(server -> server.inspection().stream())
                .map(now -> now.replicaStatus().poisonIndex())
                .filter(index -> index > 0)
                .findFirst()
                .ifPresent(index -> servers.forEach(
                        server -> server.receive(new AdminRequest.Skip(SimEnvironment.TARGET, index, nobody, index))));
        environment.runtime().after(Duration.ofMillis(400).toNanos(), this::operate);
    }

    private void connect() {
        String name = "client" + restores;
        client = Optional.empty();
        RaftClient.Setup setup = new RaftClient.Setup(
                SimEnvironment.TARGET,
                IDS.stream().map(SimEnvironment::address).toList(),
                CLIENT,
                environment.runtime()::nanos,
                new SimDialer(NodeId.of(name), environment, servers),
                0);
        process = environment.system().boot(name, itself -> RaftClient.create(setup), ref -> client = Optional.of(ref));
        until(() -> client.isPresent(), "a client");
    }

    /** Starts a process with the production connection. */
    SimConnection startProgram(String kind) {
        String name = kind + ++programs;
        SimDialer dialer = new SimDialer(NodeId.of(name), environment, servers);
        List<String> addresses = IDS.stream().map(SimEnvironment::address).toList();
        SimConnection program = new SimConnection(name, environment, dialer, addresses, CLIENT, any -> {});
        until(() -> program.connection() != null, "a program");
        return program;
    }

    void until(BooleanSupplier condition, String what) {
        assertThat(environment.runtime().runUntil(condition, Duration.ofMinutes(1)))
                .as(() -> what + ": " + SimServer.describe(servers))
                .isTrue();
    }

    /** Runs the cluster until a request has its outcome. */
    <T> Outcome<T> call(BiConsumer<ActorTransport, Consumer<Outcome<T>>> request) {
        List<Outcome<T>> outcomes = new ArrayList<>();
        request.accept(new ActorTransport(client.orElseThrow()), outcomes::add);
        until(() -> !outcomes.isEmpty(), "an outcome");
        return outcomes.get(0);
    }

    Outcome<Applied> submit(byte[] command) {
        return call((transport, answer) -> client.orElseThrow().tell(new RaftClient.Submit(command, answer)));
    }

    Optional<byte[]> await(byte[] query, Duration wait) {
        return reply(call((transport, answer) -> transport.await(query, Consistency.LINEARIZABLE, wait, answer)));
    }

    static Optional<byte[]> reply(Outcome<Applied> outcome) {
        return outcome instanceof Outcome.Done<Applied> done
                ? Optional.of(done.value().reply())
                : Optional.empty();
    }

    static boolean isOverQuota(Outcome<?> outcome) {
        return outcome instanceof Outcome.Refused<?> refused && refused.refusal() == Outcome.Refusal.QUOTA;
    }

    /** A restore needs a new cluster id, and all simulated clusters have the same. So it takes a step in between. */
    StoredBackup backup() {
        until(() -> SimServer.areSettled(servers), "a moment for a backup");
        SimDisk between = new SimDisk();
        ForcedConfiguration.restore(
                backupOf(servers.get(0).disk().syncedCopy()),
                between,
                options("between", IDS.get(0)),
                SimEnvironment.configuration(IDS));
        return backupOf(between);
    }

    private static Backup backupOf(SimDisk disk) {
        Backup backup = new Backup(new SimDisk(), "backup", "backup.tmp");
        try (FolderCheck source = FolderCheck.of(disk)) {
            backup.save(source);
        }
        return backup;
    }

    private StorageOptions options(String cluster, NodeId id) {
        return new StorageOptions(
                cluster, SimEnvironment.GROUP, id, true, 4096, 0, () -> 1 + IDS.indexOf(id) + 3L * restores);
    }

    /** Keeps all servers down for a time, of which only the second is simulated in which their messages arrive. */
    void stopFor(Duration outage) {
        isOutage = true;
        servers.forEach(Server::crashProcess);
        environment.runtime().runFor(Duration.ofSeconds(1));
        environment.setWallMillis(environment.wallMillis() + outage.toMillis());
        isOutage = false;
    }

    void restore(StoredBackup backup) {
        restores++;
        environment.system().kill(process);
        stopFor(Duration.ZERO);
        servers.forEach(server -> server.restore(backup));
        connect();
    }
}
