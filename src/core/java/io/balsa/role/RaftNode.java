package io.balsa.role;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.dispatch.ActorLog;
import io.balsa.dispatch.SharingExecutor;
import io.balsa.journal.FolderWatch;
import io.balsa.journal.Journal;
import io.balsa.journal.LogReader;
import io.balsa.journal.SnapshotReceiver;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.Stored;
import io.balsa.machine.apply.Applier;
import io.balsa.machine.context.ApplierMessage;
import io.balsa.machine.context.ApplierParts;
import io.balsa.machine.context.DiskParts;
import io.balsa.machine.context.SnapshotParts;
import io.balsa.machine.context.UnansweredQueries;
import io.balsa.machine.session.Sessions;
import io.balsa.machine.snapshot.SnapshotWriter;
import io.balsa.measure.Stopwatch;
import io.balsa.protocol.LogRead;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.link.ArteryLink;
import io.balsa.role.state.Workers;
import io.balsa.role.time.Clock;
import io.balsa.storage.ReplicaFiles;
import io.balsa.storage.SnapshotFile;
import io.balsa.storage.SnapshotStore;
import io.balsa.storage.Storage;
import io.balsa.storage.StorageOptions;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.slf4j.Logger;

/**
 * A Raft server as an actor. It recovers from its disk and then becomes a {@link Follower}.
 *
 * <p>Spawn it as {@code /user/raft}, the path that {@code raft.peers} names, on the dispatcher
 * {@code raft.node-dispatcher}. The actor fails when its disk fails, is damaged or belongs to another server, and when
 * an invariant is violated. The parent must watch it and end the process.
 */
public final class RaftNode {
    /** The name under which peers and clients look for the actor. */
    public static final String NAME = "raft";

    /** The dispatcher of this actor. No other actor may run on it. */
    public static final String DISPATCHER = "raft.node-dispatcher";

    private static final String SYNC_OFF_WARNING =
            "{}: raft.storage.sync = off: a power failure loses acknowledged commands. For measurements only";

    private RaftNode() {}

    /**
     * Creates the server's behavior. The actor fails when the server cannot start.
     *
     * <p>The failure is a {@link io.balsa.config.BadConfigException} when the actor system's configuration would leave
     * the server unable to receive messages, or open to other processes.
     * {@link io.balsa.config.NodeConfig#actorSystemConfig} provides a suitable one.
     */
    public static Behavior<RaftMessage> create(Environment environment) {
        return create(environment, Hosting.ALONE);
    }

    /** Creates the behavior of one of several servers in a process. */
    @InternalApi
    public static Behavior<RaftMessage> create(Environment environment, Hosting hosting) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            environment.links().requireSystem(environment.settings(), context);
            environment.links().watchConnections(context);
            if (!environment.settings().storage().sync()) {
                logger(context).warn(SYNC_OFF_WARNING, environment.settings().nodeId());
            }
            Storage storage = Storage.open(environment.disk(), options(environment.settings(), environment.random()));
            boolean started = false;
            try {
                Behavior<RaftMessage> follower = start(context, timers, environment, hosting, storage);
                started = true;
                return follower;
            } finally {
                if (!started) {
                    storage.close();
                }
            }
        }));
    }

    private static Logger logger(ActorContext<?> context) {
        return ActorLog.unlessOff(context.getLog(), context);
    }

    private static Behavior<RaftMessage> start(
            ActorContext<RaftMessage> context,
            TimerScheduler<RaftMessage> timers,
            Environment environment,
            Hosting hosting,
            Storage storage) {
        storage.warning()
                .ifPresent(cut ->
                        logger(context).warn("{} {}", environment.settings().nodeId(), cut));
        logger(context).info("{} recovered: {}", environment.settings().nodeId(), storage.report());
        Clock clock = new Clock(
                timers,
                environment.settings().timing(),
                environment.nanos(),
                environment.wallMillis(),
                environment.random());
        return new Server(context, environment, hosting, clock, () -> workers(context, environment, hosting, storage))
                .start();
    }

    /** Returns the options with which a server opens its folder. */
    @InternalApi
    public static StorageOptions options(Settings settings, RandomGenerator random) {
        return new StorageOptions(
                settings.clusterId(),
                settings.group(),
                settings.nodeId(),
                settings.storage().sync(),
                settings.storage().segmentBytes(),
                settings.storage().reuseBytes(),
                random::nextLong);
    }

    private static Workers workers(
            ActorContext<RaftMessage> context, Environment environment, Hosting hosting, Storage storage) {
        Settings settings = environment.settings();
        ActorRef<RaftMessage> self = context.getSelf();
        Stopwatch stopwatch =
                new Stopwatch(environment.nanos(), environment.view().measures());
        ActorRef<Journal.Command> journal = context.spawn(
                journal(storage, hosting, self, settings.storage().fullRetry(), stopwatch),
                "journal",
                DispatcherSelector.fromConfig(hosting.dispatchers() + ".journal-dispatcher"));
        context.watch(journal);
        ActorRef<Object> archive = context.spawn(archive(storage, self, settings.snapshots(), hosting), "archive");
        context.watch(archive);
        UnansweredQueries queries = new UnansweredQueries(
                settings.limits().maxPendingReads(), settings.limits().maxPendingBytes());
        ActorRef<ApplierMessage> applier =
                applier(context, hosting, applierParts(environment, storage, self, archive, queries));
        context.watch(largeMessageReceiver(context));
        return new Workers(
                storage,
                journal,
                archive.narrow(),
                applier,
                briefly(applier, environment),
                archive.narrow(),
                archive.narrow(),
                queries,
                stopwatch.measures());
    }

    private static ActorRef<ApplierMessage> applier(ActorContext<?> context, Hosting hosting, ApplierParts parts) {
        ActorRef<ApplierMessage> applier = context.spawn(
                ActorLog.namingShard(ApplierMessage.class, Applier.create(parts)),
                "applier",
                DispatcherSelector.fromConfig(hosting.applierDispatcher()));
        context.watch(applier);
        return applier;
    }

    /** A user's state machine may block, and so may state on disk. Those stay on the applier's thread. */
    private static Consumer<ApplierMessage> briefly(ActorRef<ApplierMessage> applier, Environment environment) {
        boolean mayBlock = !HostedMachines.of(environment.machine()).areAllBuiltIn()
                || Stored.anyOnDisk(
                        environment.machine(), environment.settings().store());
        return mayBlock ? applier::tell : message -> SharingExecutor.sendBriefWork(() -> applier.tell(message));
    }

    private static Behavior<Journal.Command> journal(
            Storage storage, Hosting hosting, ActorRef<RaftMessage> raft, Duration fullRetry, Stopwatch stopwatch) {
        return hosting.shard()
                .map(shard -> Journal.ofShard(storage, shard.redo(), raft, fullRetry, stopwatch))
                .orElseGet(() -> Journal.create(storage.log(), raft, fullRetry, stopwatch));
    }

    private static ApplierParts applierParts(
            Environment environment,
            Storage storage,
            ActorRef<RaftMessage> raft,
            ActorRef<Object> archive,
            UnansweredQueries queries) {
        Settings settings = environment.settings();
        SnapshotParts snapshots = new SnapshotParts(
                storage.snapshots(),
                storage.snapshot().map(SnapshotFile::snapshot),
                archive.narrow(),
                settings.snapshots(),
                new ReplicaFiles(environment.disk()));
        if (Stored.anyOnDisk(environment.machine(), settings.store())) {
            environment.engines().prepare(environment.disk()); // here, so that a missing engine fails the start
        }
        DiskParts disk = DiskParts.of(environment.disk(), environment.engines(), settings);
        return new ApplierParts(
                settings.group(),
                HostedMachine.of(environment.machine()),
                archive,
                raft,
                environment.view().applied(),
                queries,
                settings.subscriptions(),
                snapshots,
                disk,
                storage.log().last(),
                environment.nanos());
    }

    /**
     * The parent of the actors that wait for the disk, except the journal. It fails when one of them fails. They have a
     * parent of their own because Pekko keeps no order among more than four watched actors, and the simulator's runs
     * would then not be repeatable.
     */
    private static Behavior<Object> archive(
            Storage storage, ActorRef<RaftMessage> raft, Settings.Snapshots limits, Hosting hosting) {
        int folders = hosting.shard().map(Hosting.Shard::count).orElse(1);
        SnapshotStore snapshots = storage.snapshots();
        return Behaviors.setup(context -> {
            ActorRef<LogRead> reader =
                    blocking(context, LogReader.create(storage, Sessions::copyWithoutReplies), "log-reader");
            ActorRef<SnapshotWriter.Command> writer = blocking(
                    context,
                    ActorLog.namingShard(
                            SnapshotWriter.Command.class, SnapshotWriter.create(snapshots, raft.narrow(), limits)),
                    "snapshot-writer");
            ActorRef<SnapshotReceiver.Take> receiver = blocking(
                    context, SnapshotReceiver.create(snapshots, raft.narrow(), limits.keep()), "snapshot-receiver");
            storage.guard().ifPresent(folder -> blocking(context, FolderWatch.create(folder, folders), "folder-watch"));
            return Behaviors.receive(Object.class)
                    .onMessage(LogRead.class, read -> forward(reader, read))
                    .onMessage(SnapshotWriter.Command.class, command -> forward(writer, command))
                    .onMessage(SnapshotReceiver.Take.class, chunk -> forward(receiver, chunk))
                    .onSignal(ChildFailed.class, child -> afterFailure(child, storage, logger(context)))
                    .build();
        });
    }

    private static <T> ActorRef<T> blocking(ActorContext<Object> context, Behavior<T> behavior, String name) {
        ActorRef<T> actor = context.spawn(behavior, name, DispatcherSelector.blocking());
        context.watch(actor);
        return actor;
    }

    private static <T> Behavior<Object> forward(ActorRef<T> to, T message) {
        to.tell(message);
        return Behaviors.same();
    }

    /**
     * Fails a parent with the cause of its child's failure. The exception is a child that failed because the data
     * folder is lost: the server then stays up, so that an operator can still take a backup from it.
     */
    static <T> Behavior<T> afterFailure(ChildFailed child, Storage storage, Logger logger) {
        if (storage.isDueToLoss(child.cause())) {
            logger.warn(
                    "The {} has ended because the data folder is lost; the node stays up for a backup",
                    child.getRef().path().name());
            return Behaviors.same();
        }
        throw child.cause() instanceof RuntimeException cause ? cause : new IllegalStateException(child.cause());
    }

    /**
     * Receives large messages and forwards them to the server. It has a path of its own, for which Artery opens a
     * separate connection.
     */
    @InternalApi
    public static ActorRef<RaftMessage> largeMessageReceiver(ActorContext<RaftMessage> context) {
        ActorRef<RaftMessage> self = context.getSelf();
        return context.spawn(
                Behaviors.receive(RaftMessage.class)
                        .onMessage(RaftMessage.class, message -> {
                            self.tell(message);
                            return Behaviors.same();
                        })
                        .build(),
                ArteryLink.BULK);
    }
}
