package io.balsa.testkit;

import com.typesafe.config.Config;
import io.balsa.Raft;
import io.balsa.dispatch.ActorLog;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.StateMachine;
import io.balsa.machine.context.ApplierMessage;
import io.balsa.machine.context.Task;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ShardStatus;
import io.balsa.role.NodeView;
import io.balsa.role.RaftNode;
import io.balsa.shard.LocalShards;
import io.balsa.startup.ActorSystemStarter;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;

/**
 * A {@link TestNode} from one start to its end, like one process. Requests go straight to its actors, so they work in a
 * partition, and whatever the test does with the node's client.
 */
final class RunningNode {
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(5);

    private final StateMachine machine;
    private final Raft raft;
    private final ActorSystem<?> system;
    private final Target target;
    private final CompletableFuture<Throwable> failure;
    private volatile boolean crashed;

    /** Starts the node, and returns when it has recovered from its folder. */
    RunningNode(
            Config config,
            StateMachine machine,
            Map<String, Supplier<? extends StateMachine>> shards,
            LongSupplier wallMillis) {
        this.machine = machine;
        this.raft = Raft.startWithClock(config, machine, shards, wallMillis);
        this.system = raft.internals().system();
        this.failure = raft.internals().failure().toCompletableFuture();
        Config complete = system.settings().config();
        this.target = new Target(complete.getString("raft.cluster-id"), complete.getString("raft.group"));
    }

    Raft raft() {
        return raft;
    }

    boolean hosts(StateMachine other) {
        return machine == other;
    }

    boolean isRunning() {
        return !crashed && !failure.isDone() && !system.whenTerminated().isCompleted();
    }

    CompletableFuture<Throwable> failure() {
        return failure;
    }

    CompletableFuture<Throwable> failureOfShard() {
        return raft.internals().shards().firstPoison();
    }

    /** Whether the state machines that keep a date have reached this one, in each group that this node leads. */
    boolean hasAppliedAsLeader(long date) {
        Stream<NodeView> groups = Stream.concat(
                Stream.of(raft.internals().view()), raft.internals().shards().views());
        return !isRunning() || groups.filter(NodeView::isLeader).allMatch(group -> group.hasAppliedDate(date));
    }

    void dropMessages(Address other, boolean drop) {
        MessageFilter.set(system, other, drop);
    }

    /** Returns the status of the server of a shard, or else of the main group; empty when none answers. */
    Optional<AdminReply.Status> status(Optional<String> shard) {
        Target group = new Target(target.cluster(), shard.orElse(target.group()));
        return ask(replyTo -> new AdminRequest.GetStatus(group, 1, replyTo))
                .filter(AdminReply.Status.class::isInstance)
                .map(AdminReply.Status.class::cast)
                .filter(status ->
                        status.group().equals(group.group()) && !status.role().equals(ShardStatus.ABSENT));
    }

    LocalShards shards() {
        return raft.internals().shards();
    }

    /** Asks this server to hand its leadership over, and waits until the attempt has ended. */
    void transfer(String to) {
        ask(replyTo -> new AdminRequest.Transfer(target, 1, replyTo, Optional.of(to)));
    }

    private Optional<AdminReply> ask(Function<ActorRef<AdminReply>, AdminRequest> request) {
        if (!isRunning()) {
            return Optional.empty();
        }
        try {
            ActorRef<AdminRequest> server = actor(RaftNode.NAME);
            CompletionStage<AdminReply> reply =
                    AskPattern.ask(server, request::apply, ANSWER_TIMEOUT, system.scheduler());
            CompletableFuture<Optional<AdminReply>> answer = new CompletableFuture<>();
            reply.whenCompleteAsync((value, silent) -> answer.complete(Optional.ofNullable(value)), Runnable::run);
            Waits.uninterruptibly(answer, ANSWER_TIMEOUT);
            return answer.getNow(Optional.empty());
        } catch (IllegalStateException schedulerHasEnded) {
            return Optional.empty();
        }
    }

    /** Runs an action on the thread of the state machine. The action must not throw. */
    void betweenCommands(Optional<String> shard, Runnable action) {
        boolean hasShards = !raft.internals().shards().declared().sets().isEmpty();
        String server =
                shard.map(group -> "/" + ActorLog.SHARD + group + "/server").orElse(hasShards ? "/main" : "");
        ActorRef<ApplierMessage> applier = actor(RaftNode.NAME + server + "/applier");
        applier.tell(new Task(action));
    }

    private <T> ActorRef<T> actor(String path) {
        return ActorRefResolver.get(system).resolveActorRef(system.address() + "/user/" + path);
    }

    /** Returns the main machine if it has this class, and otherwise the only named one that has. */
    <M> M machine(Optional<String> shard, Class<M> type) {
        HostedMachines machines = HostedMachines.of(shard.map(group -> shards().machineOf(group)
                        .orElseThrow(() -> new IllegalArgumentException("the node has no replica of " + group
                                + ": ask the node from TestCluster.leader(shard)")))
                .orElse(machine));
        List<M> found = HostedMachine.as(machines.main().code(), type)
                .map(List::of)
                .orElseGet(() -> machines.all(each -> HostedMachine.as(each.code(), type)));
        if (found.size() != 1) {
            throw new IllegalArgumentException("the node has " + found.size() + " machines of " + type
                    + ": name the class of exactly one of "
                    + machines.all().stream()
                            .map(each -> each.code().getClass().getName())
                            .toList());
        }
        return found.get(0);
    }

    /** Begins to end all actors, and asks none of them to hand anything over. */
    void terminate() {
        crashed = true;
        system.terminate();
    }

    /** Does {@link #terminate}, and tells the requests of the node's client why. */
    void abort(String reason) {
        raft.connection().runtime().abort(reason);
        terminate();
    }

    /** Waits for the end of the actors, also on an interrupted thread, and returns whether they have ended. */
    boolean awaitEnd(Duration limit) {
        boolean ended = Waits.uninterruptibly(ActorSystemStarter.whenEnded(system), limit);
        if (ended) {
            raft.close();
        }
        return ended;
    }
}
