package io.balsa.shard;

import io.balsa.machine.replica.PoisonCommandException;
import io.balsa.protocol.RaftMessage;
import io.balsa.storage.StorageException;
import io.balsa.storage.StorageFullException;
import io.balsa.threads.ActorLog;
import java.time.Duration;
import org.apache.pekko.actor.ActorInitializationException;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.slf4j.Logger;

/**
 * The parent of one shard's server. When the state machine fails on a command, it starts only this server again, with a
 * new machine; otherwise one command would end three nodes with all their shards. It does the same while the disk has
 * no room for the folder. Any other failure ends the node.
 *
 * <p>It reports by messages, because Pekko keeps no order among more than four watched actors, and the simulator's runs
 * would then not be repeatable.
 */
final class ShardSupervisor extends AbstractBehavior<ShardSupervisor.Start> {
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private final TimerScheduler<Start> timers;
    private final GroupServers servers;
    private final Assignment shard;
    private final ActorRef<Report> host;
    private final Logger log;

    record Start() {}

    /** What has become of a shard's server. */
    sealed interface Report {}

    record Started(String group, ActorRef<RaftMessage> server) implements Report {}

    record Paused(String group) implements Report {}

    record Failed(Throwable cause) implements Report {}

    private ShardSupervisor(
            ActorContext<Start> context,
            TimerScheduler<Start> timers,
            GroupServers servers,
            Assignment shard,
            ActorRef<Report> host) {
        super(context);
        this.timers = timers;
        this.servers = servers;
        this.shard = shard;
        this.host = host;
        this.log = ActorLog.unlessOff(context.getLog(), context);
    }

    static Behavior<Start> create(GroupServers servers, Assignment shard, ActorRef<Report> host) {
        return Behaviors.setup(context ->
                Behaviors.withTimers(timers -> new ShardSupervisor(context, timers, servers, shard, host).start()));
    }

    @Override
    public Receive<Start> createReceive() {
        return newReceiveBuilder()
                .onMessage(Start.class, again -> start())
                .onSignal(ChildFailed.class, this::onFailed)
                .build();
    }

    private Behavior<Start> start() {
        ActorRef<RaftMessage> server =
                getContext().spawn(servers.shard(shard), "server", servers.dispatcherOf(shard.group()));
        getContext().watch(server);
        host.tell(new Started(shard.group(), server));
        return this;
    }

    private Behavior<Start> onFailed(ChildFailed failure) {
        Throwable cause = failure.getCause();
        Throwable own = cause instanceof ActorInitializationException ? cause.getCause() : cause;
        if (own instanceof PoisonCommandException poison) {
            startLater(poison.problem());
        } else if (own instanceof StorageException && own.getCause() instanceof StorageFullException) {
            startLater(own.getMessage());
        } else {
            log.error("The shard has failed, and ends the node: {}", own.toString());
            host.tell(new Failed(own));
        }
        return this;
    }

    private void startLater(String reason) {
        log.warn("The shard starts again in {} s: {}", PAUSE.toSeconds(), reason);
        host.tell(new Paused(shard.group()));
        timers.startSingleTimer(new Start(), PAUSE);
    }
}
