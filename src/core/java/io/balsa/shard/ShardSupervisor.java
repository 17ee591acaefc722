package io.balsa.shard;

import io.balsa.dispatch.ActorLog;
import io.balsa.journal.SharedSync;
import io.balsa.machine.replica.PoisonCommandException;
import io.balsa.model.NodeId;
import io.balsa.model.RemovedSet;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.ShardReport;
import io.balsa.shard.FormerReplica.Fate;
import io.balsa.storage.StorageException;
import io.balsa.storage.StorageFullException;
import io.balsa.threads.QueuedLogger;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.ActorInitializationException;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.slf4j.Logger;

/**
 * The parent of one shard's server, and the only actor that creates or deletes its folder. When the state
 * machine fails on a command, it starts only this server again, with a new machine; otherwise one command would
 * end three nodes with all their shards. It does the same while the disk has no room for the folder. Any other
 * failure ends the node.
 *
 * <p>It reports by messages, because Pekko keeps no order among more than four watched actors, and the
 * simulator's runs would then not be repeatable.
 */
final class ShardSupervisor extends AbstractBehavior<ShardSupervisor.Command> {
    private static final Duration PAUSE = Duration.ofSeconds(2);
    private static final int ROUNDS_BEFORE_WARNING = 100;

    private final TimerScheduler<Command> timers;
    private final GroupServers servers;
    private final String group;
    private final SharedSync redo;
    private final ActorRef<Report> host;
    private final Logger log;
    private Assignment newest;
    private Optional<ActorRef<RaftMessage>> server = Optional.empty();
    private Fate fate = Fate.STAY;
    private int roundsKept;

    /** Whether the folder may still be deleted when its server has stopped. */
    private BooleanSupplier mayDelete = () -> true;

    sealed interface Command {}

    /** A committed layout says this about the shard. */
    record Assign(Assignment shard) implements Command {}

    /** The layout has a newer order or other nodes for the shard, and its leader says this. */
    record LeaderHeard(ShardReport leader) implements Command {}

    /** A committed entry has removed the set. */
    record Discard(RemovedSet set) implements Command {}

    enum Step implements Command {
        START,
        SAVE,
        REMOVE
    }

    /** What has become of a shard's server. */
    sealed interface Report {}

    record Started(String group, ActorRef<RaftMessage> server, LocalShard local) implements Report {}

    record Paused(String group) implements Report {}

    /** The supervisor has deleted the folder or set it aside, and ends. */
    record Left(String group) implements Report {}

    record Failed(ShardFailure cause) implements Report {}

    private ShardSupervisor(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            GroupServers servers,
            Assignment shard,
            SharedSync redo,
            ActorRef<Report> host) {
        super(context);
        this.timers = timers;
        this.servers = servers;
        this.group = shard.group();
        this.newest = shard;
        this.redo = redo;
        this.host = host;
        this.log = ActorLog.unlessOff(context.getLog(), context);
    }

    /** Returns a supervisor that waits for {@link Step#START}. */
    static Behavior<Command> create(GroupServers servers, Assignment shard, SharedSync redo, ActorRef<Report> host) {
        return Behaviors.setup(context ->
                Behaviors.withTimers(timers -> new ShardSupervisor(context, timers, servers, shard, redo, host)));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessageEquals(Step.REMOVE, this::removeFolder)
                .onMessage(Command.class, any -> fate != Fate.STAY, any -> this)
                .onMessageEquals(Step.START, this::start)
                .onMessageEquals(Step.SAVE, this::save)
                .onMessage(Discard.class, discard -> onDiscard(discard.set()))
                .onMessage(Assign.class, this::onAssign)
                .onMessage(
                        LeaderHeard.class,
                        heard -> local().map(own -> onLeaderHeard(heard.leader(), own))
                                .orElse(this))
                .onSignal(Terminated.class, ended -> fate != Fate.STAY, ended -> removeFolder())
                .onSignal(ChildFailed.class, failed -> onFailed(failed.getCause()))
                .build();
    }

    private Optional<LocalShard> local() {
        return Optional.ofNullable(servers.shards().running().get(group));
    }

    private Behavior<Command> start() {
        try {
            ShardFolder.Claim claim = servers.setUp(newest);
            LocalShard local = new LocalShard(servers.shards(), claim.assignment());
            server = Optional.of(
                    getContext().spawn(servers.shard(claim, local, redo), "server", servers.dispatcherOf(group)));
            getContext().watch(server.get());
            servers.shards().running().put(group, local);
            host.tell(new Started(group, server.get(), local));
            return save();
        } catch (IOException failed) {
            return onFailed(new StorageException("cannot set up the folder", failed));
        } catch (RuntimeException failed) {
            return onFailed(failed);
        }
    }

    private Behavior<Command> onAssign(Assign assign) {
        newest = assign.shard();
        return save();
    }

    /** Saves a new share or new addresses. A newer order waits for the leader's report. */
    private Behavior<Command> save() {
        return local().map(own -> save(own, newest.upTo(own.order()))).orElse(this);
    }

    /** The server learns of an order only when it is on disk, because its greetings promise that. */
    private Behavior<Command> save(LocalShard own, Assignment next) {
        try {
            servers.stored().folder(group).update(next).ifPresent(own::onSaved);
        } catch (StorageFullException full) {
            timers.startSingleTimer(Step.SAVE, PAUSE);
        } catch (IOException failed) {
            fail(new StorageException("cannot save where the shard is to be", failed));
        } catch (RuntimeException failed) {
            fail(failed);
        }
        return this;
    }

    /**
     * Only a voter takes a newer order. Any other folder goes, also if the shard is to come back: as a learner it
     * would be overwritten, whatever it has.
     */
    private Behavior<Command> onLeaderHeard(ShardReport leader, LocalShard own) {
        NodeId self = servers.node().settings().nodeId();
        if (leader.hasLeft(self, own.order())) {
            return leave(leader, own);
        }
        boolean isNewer = newest.order().revision() > own.order().revision();
        return isNewer && leader.countsOn(self, newest.order()) ? save(own, newest) : this;
    }

    private Behavior<Command> leave(ShardReport leader, LocalShard own) {
        fate = own.fate();
        if (fate != Fate.STAY) {
            noteLeaving();
            server.ifPresent(getContext()::stop);
            pause();
        } else if (++roundsKept == ROUNDS_BEFORE_WARNING) {
            log.warn(
                    "The shard is on {}, but its folder here stays: {} has not shown the same log; see"
                            + " shards-operations.md",
                    leader.voters(),
                    leader.node());
        }
        return this;
    }

    /** A set that was removed as empty may have got data since it reported its size. */
    private Behavior<Command> onDiscard(RemovedSet set) {
        Optional<LocalShard> own = local();
        fate = Fate.DELETE;
        mayDelete = () -> set.withData() || own.filter(LocalShard::isEmpty).isPresent();
        noteLeaving();
        if (server.isEmpty()) {
            return removeFolder();
        }
        getContext().stop(server.get());
        pause();
        return this;
    }

    private Behavior<Command> removeFolder() {
        try {
            if (fate == Fate.DELETE && mayDelete.getAsBoolean()) {
                servers.disks().delete(group);
                log.info("The shard has left this node, which has deleted its folder");
            } else {
                servers.disks().setAside(group);
                servers.stored().warnOfKeptFolders(group);
            }
            redo.erase(this::onErased);
            host.tell(new Left(group));
            return Behaviors.stopped();
        } catch (IOException | UncheckedIOException failed) {
            log.warn("The folder cannot be removed yet, so the shard cannot come back here: {}", failed.toString());
            timers.startSingleTimer(Step.REMOVE, Duration.ofMinutes(1));
            return this;
        }
    }

    private void noteLeaving() {
        servers.shards().leftovers().put(group, "it is still removing its replica of " + group + "; try again");
    }

    /** Runs on the thread of the redo log, after this actor has ended, so it uses no state of the actor. */
    private void onErased(Optional<String> obstacle) {
        if (obstacle.isEmpty()) {
            servers.shards().leftovers().remove(group);
        } else {
            String reason = "its redo log keeps entries of " + group + " until the node restarts: " + obstacle.get();
            servers.shards().leftovers().put(group, reason);
            QueuedLogger.of(ShardSupervisor.class).warn("This node still has deleted data, because {}", reason);
        }
    }

    private Behavior<Command> onFailed(Throwable cause) {
        Throwable own = cause instanceof ActorInitializationException ? cause.getCause() : cause;
        pause();
        if (own instanceof PoisonCommandException poison) {
            servers.shards().firstPoison().complete(new ShardFailure(group, poison));
            startLater(poison.problem() + ". If it fails again, client.sh diagnose says what to do");
        } else if (own instanceof StorageException && own.getCause() instanceof StorageFullException) {
            startLater(own.getMessage());
        } else {
            fail(own);
        }
        return this;
    }

    private void fail(Throwable cause) {
        host.tell(new Failed(new ShardFailure(group, cause)));
    }

    private void pause() {
        server = Optional.empty();
        servers.shards().running().remove(group);
        host.tell(new Paused(group));
    }

    private void startLater(String reason) {
        log.warn("The shard starts again in {} s: {}", PAUSE.toSeconds(), reason);
        timers.startSingleTimer(Step.START, PAUSE);
    }
}
