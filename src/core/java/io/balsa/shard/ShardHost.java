package io.balsa.shard;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.dispatch.ActorLog;
import io.balsa.journal.RedoFolder;
import io.balsa.journal.RedoWriter;
import io.balsa.journal.SharedSync;
import io.balsa.model.RemovedSet;
import io.balsa.model.ShardLayout;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Hello;
import io.balsa.protocol.Local;
import io.balsa.protocol.PreVote;
import io.balsa.protocol.Pulse;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.Rpc;
import io.balsa.role.RaftNode;
import io.balsa.role.time.ElectionTimeout;
import io.balsa.storage.FolderRefusedException;
import io.balsa.threads.QueuedLogger;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Scheduler;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;

/**
 * The actor {@code /user/raft} of a node with shards. It starts the server of each group, and passes each message to
 * the server that it is meant for. It exchanges the {@link Pulses} for all shards. It uses no disk while it runs,
 * because all groups would wait for that.
 */
@InternalApi
public final class ShardHost extends AbstractBehavior<Object> {
    /** A server that finds no successor never answers a request to resign. */
    private static final Duration LONGEST_RESIGNATION = Duration.ofMinutes(1);

    /** How many resting shards are checked for news at each hello interval. With 256, each is checked every 1.2 s. */
    private static final int SHARDS_PER_ROUND = 64;

    private final GroupServers servers;
    private final ActorRef<RaftMessage> main;
    private final SharedSync redo;
    private final Set<String> declared;
    private final Map<String, RunningShard> running = new LinkedHashMap<>();
    private final Map<String, ActorRef<ShardSupervisor.Command>> supervisors = new LinkedHashMap<>();

    private final Set<String> removed = new HashSet<>();
    private final ShardStarts starts = new ShardStarts(this::start);
    private final NodeDepartures outages = new NodeDepartures(running);
    private final Rotation newsRounds = new Rotation(SHARDS_PER_ROUND);
    private final Pulses pulses;
    private long ticks;

    /** The last map of which all supervisors have been told. */
    private ShardMap followed = ShardMap.EMPTY;

    private Map<String, ShardLayout.Shard> places = Map.of();

    /** False while every shard that runs here is known to be in its place. */
    private boolean mayBeChanging;

    private ShardHost(ActorContext<Object> context, ActorContext<RaftMessage> ofLinks, GroupServers servers) {
        super(context);
        this.pulses = new Pulses(servers.node(), ofLinks, outages::onRow);
        this.servers = servers;
        this.declared = Set.copyOf(servers.shards().declared().groups());
        this.main = context.spawn(
                servers.main(context.getSelf()::tell, context.getSelf()::tell),
                "main",
                servers.dispatcherOf(servers.node().settings().group()));
        context.watch(main);
        RedoFolder folder = servers.redoFolder();
        this.redo = new SharedSync(
                context.spawn(RedoWriter.create(folder), "redo-log", servers.dispatcherOfRedoLog()), folder);
        context.watch(redo.writer());
    }

    /** Returns the behavior to spawn in place of {@link RaftNode#create}. It fails when a server fails for good. */
    public static Behavior<RaftMessage> create(GroupServers servers) {
        return Behaviors.setup(context -> {
            servers.node().links().requireSystem(servers.node().settings(), context);
            servers.node().links().watchConnections(context);
            context.watch(RaftNode.largeMessageReceiver(context));
            return Behaviors.withTimers(timers -> {
                timers.startTimerWithFixedDelay(
                        Local.Tick.HEARTBEAT, servers.node().settings().timing().heartbeat());
                return Behaviors.<Object>setup(own -> new ShardHost(own, context, servers))
                        .narrow();
            });
        });
    }

    @Override
    public Receive<Object> createReceive() {
        return newReceiveBuilder()
                .onMessage(PreVote.Request.class, this::onPreVote)
                .onMessage(Rpc.class, rpc -> route(rpc.sender().group(), rpc))
                .onMessage(
                        ClientRequest.class, request -> route(request.target().group(), request))
                .onMessage(Pulse.class, this::onPulse)
                .onMessageEquals(Local.Tick.HEARTBEAT, this::onTick)
                .onMessage(Hello.class, hello -> route(hello.sender().group(), hello))
                .onMessage(AdminRequest.class, request -> route(request.target().group(), request))
                .onMessage(Local.Resign.class, this::onResign)
                .onMessage(Local.ConnectionClosed.class, this::onConnectionClosed)
                .onMessage(Assignment.class, this::supervise)
                .onMessage(ShardMap.class, map -> map.committed() ? onCommitted(map) : this)
                .onMessage(ShardSupervisor.Left.class, this::onLeft)
                .onMessage(ShardSupervisor.Started.class, this::onStarted)
                .onMessage(ShardSupervisor.Paused.class, this::onPaused)
                .onMessage(ShardSupervisor.Failed.class, failed -> fail(failed.cause()))
                .onSignal(ChildFailed.class, failed -> fail(failed.getCause()))
                .onSignal(PostStop.class, stop -> onStop())
                .build();
    }

    /** The main group gets all that is for no shard, and refuses what is foreign. */
    private Behavior<Object> route(String group, RaftMessage message) {
        RunningShard shard = running.get(group);
        if (shard != null) {
            shard.tell(message);
        } else if (!declared.contains(group) || (removed.contains(group) && message instanceof ClientRequest)) {
            main.tell(message);
        } else {
            new AbsentShard(servers.shards(), group).answer(message);
        }
        return this;
    }

    private Behavior<Object> onPreVote(PreVote.Request request) {
        outages.tell(request.sender().group());
        return route(request.sender().group(), request);
    }

    private Behavior<Object> onPulse(Pulse pulse) {
        pulses.onPulse(pulse);
        return this;
    }

    private Behavior<Object> onTick() {
        Settings.Timing timing = servers.node().settings().timing();
        long interval = timing.heartbeat().toNanos();
        long patience = ElectionTimeout.forDelay(timing, pulses.majorityDelay())
                        .max()
                        .plus(timing.hello())
                        .toNanos()
                / interval;
        running.forEach((group, shard) -> {
            if (shard.tick(patience)) {
                pulses.show(group, shard.shown());
            }
        });
        pulses.tick();
        outages.tick(patience);
        starts.tick(
                patience,
                group -> running.containsKey(group)
                        && running.get(group).leader().isPresent(),
                pulses::lacksMajority);
        if (++ticks % Math.max(1, timing.hello().toNanos() / interval) == 0) {
            spreadNews();
        }
        return this;
    }

    private void spreadNews() {
        NodeNews news = servers.shards().news();
        news.noteHeard(pulses.clockOffsets());
        newsRounds.next(running.values()).forEach(RunningShard::wakeForNews);
        news.noteLoad(
                pulses.isShortOfCpu(),
                running.values().stream().filter(RunningShard::isAwake).count());
    }

    private Behavior<Object> onConnectionClosed(Local.ConnectionClosed closed) {
        main.tell(closed);
        pulses.onConnectionClosed(closed);
        servers.shards().map().members().forEach((node, address) -> {
            if (closed.concerns(address)) {
                outages.onConnectionClosed(node, closed);
            }
        });
        outages.proceed();
        return this;
    }

    private void discard(RemovedSet set) {
        removed.addAll(set.set().groups());
        set.set().groups().stream()
                .filter(supervisors::containsKey)
                .forEach(group -> supervisors.get(group).tell(new ShardSupervisor.Discard(set)));
    }

    private Behavior<Object> onCommitted(ShardMap map) {
        boolean isNew =
                !map.sharding().equals(followed.sharding()) || !map.members().equals(followed.members());
        followed = map; // even an equal one, because the same objects compare faster
        if (isNew) {
            places = map.sharding().shards();
            map.sharding().removed().forEach(this::discard);
            map.sharding().layouts().forEach(set -> assign(map, set));
        }
        if (isNew || mayBeChanging) {
            tellOfLeaders(map);
        }
        return this;
    }

    private void tellOfLeaders(ShardMap map) {
        mayBeChanging = false;
        places.forEach((group, shard) -> {
            if (supervisors.containsKey(group) && isChangingHere(group, shard)) {
                mayBeChanging = true;
                map.leader(group).map(ShardSupervisor.LeaderHeard::new).ifPresent(supervisors.get(group)::tell);
            }
        });
    }

    private boolean isChangingHere(String group, ShardLayout.Shard shard) {
        RunningShard own = running.get(group);
        return own != null
                && (own.order().revision() < shard.order().revision()
                        || !shard.isOn(servers.node().settings().nodeId()));
    }

    /** A replica that the layout leaves out gets the order too, because it may be the leader. */
    private void assign(ShardMap map, ShardLayout layout) {
        Settings node = servers.node().settings();
        for (int i = 0; i < layout.set().count(); i++) {
            ActorRef<ShardSupervisor.Command> supervisor =
                    supervisors.get(layout.set().group(i));
            if (supervisor != null) {
                supervisor.tell(new ShardSupervisor.Assign(Assignment.of(map, layout, i, node)));
            } else if (layout.shards().get(i).isOn(node.nodeId())) {
                supervise(Assignment.of(map, layout, i, node));
            }
        }
    }

    private Behavior<Object> supervise(Assignment shard) {
        String name = ActorLog.SHARD + shard.group();
        if (getContext().getChild(name).isPresent()) {
            followed = ShardMap.EMPTY; // the one before has left and is about to end, so the next map must try again
        } else {
            supervisors.put(
                    shard.group(),
                    getContext()
                            .spawn(
                                    ShardSupervisor.create(
                                            servers,
                                            shard,
                                            redo,
                                            getContext().getSelf().narrow()),
                                    name,
                                    DispatcherSelector.blocking()));
            starts.add(shard.group());
        }
        return this;
    }

    private void start(String group) {
        Optional.ofNullable(supervisors.get(group))
                .ifPresent(supervisor -> supervisor.tell(ShardSupervisor.Step.START));
    }

    /** The shard may have been sent back here while its folder was being deleted. */
    private Behavior<Object> onLeft(ShardSupervisor.Left left) {
        supervisors.remove(left.group());
        followed = ShardMap.EMPTY;
        return this;
    }

    private Behavior<Object> onStarted(ShardSupervisor.Started started) {
        running.put(started.group(), new RunningShard(started.server(), started.local()));
        mayBeChanging = true;
        pulses.introduce(started.group());
        return this;
    }

    private Behavior<Object> onPaused(ShardSupervisor.Paused paused) {
        running.remove(paused.group());
        pulses.show(paused.group(), Optional.empty());
        return this;
    }

    /** Asks all servers to hand over at the same time, and answers when none of them leads. */
    private Behavior<Object> onResign(Local.Resign request) {
        Scheduler scheduler = getContext().getSystem().scheduler();
        CompletableFuture<?>[] answers = Stream.concat(
                        Stream.of(main), running.values().stream().map(RunningShard::server))
                .map(server -> AskPattern.<RaftMessage, Local.Resigned>ask(
                        server, Local.Resign::new, LONGEST_RESIGNATION, scheduler))
                .map(CompletionStage::toCompletableFuture)
                .toArray(CompletableFuture<?>[]::new);
        Future<?> _ =
                CompletableFuture.allOf(answers).thenRun(() -> request.replyTo().tell(new Local.Resigned()));
        return this;
    }

    /** All servers have stopped by now. */
    private Behavior<Object> onStop() {
        try {
            redo.folder().deleteIfUnused();
        } catch (IOException | FolderRefusedException failed) {
            QueuedLogger.of(ShardHost.class).debug("The next start will delete the redo log: {}", failed.toString());
        }
        return this;
    }

    private static Behavior<Object> fail(Throwable cause) {
        throw cause instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(cause);
    }
}
