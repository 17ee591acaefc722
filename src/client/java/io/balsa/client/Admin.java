package io.balsa.client;

import io.balsa.InternalApi;
import io.balsa.LowLevel;
import io.balsa.client.ClusterStatus.Member;
import io.balsa.client.delivery.Outcome;
import io.balsa.model.PeerAddress;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.AdminRequest.Members;
import io.balsa.protocol.reply.AdminReply.Begun;
import io.balsa.protocol.reply.AdminReply.MembersChanged;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.protocol.reply.AdminReply.Transferred;
import io.balsa.threads.TimerThread;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The administration of a cluster, from {@link BalsaClient#admin}. Nodes are named by their ids, and each request finds
 * the leader by itself.
 *
 * <p>Stages fail as those of a {@link BalsaClient} do, and every request is safe to repeat. A request has up to three
 * steps: finding the leader, asking it, and seeing the result. Each may take {@code raft.client.timeout}.
 */
public final class Admin {
    private static final Survey.Timeouts TIMEOUTS = new Survey.Timeouts(Duration.ofMillis(500), Duration.ofSeconds(3));
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final Connection connection;
    private final NodeAdmin direct;

    Admin(Connection connection) {
        this.connection = connection;
        this.direct = new ConnectionNodeAdmin(connection.runtime().direct());
    }

    /** Asks all members for their status. Fails only when none of them answers. */
    public CompletionStage<ClusterStatus> status() {
        return connection.runtime().beginForProgram(this::survey);
    }

    /**
     * Adds a member without a vote (§6). Start its node, and {@link #promote} it.
     *
     * @param address {@code host:port}, or the node's full address
     * @throws IllegalArgumentException when it is not an address
     */
    public CompletionStage<Void> add(String id, String address) {
        return change(Members.adding(Map.of(id, PeerAddress.checked(address))));
    }

    /** Gives members a vote, as soon as they have nearly the whole log. */
    public CompletionStage<Void> promote(String... ids) {
        return change(Members.promoting(ids));
    }

    /** Takes the vote from members. They stay in the cluster. */
    public CompletionStage<Void> demote(String... ids) {
        return change(Members.demoting(ids));
    }

    /** Removes members. Stop their nodes afterwards. A repetition succeeds, as long as the leader remembers them as
     * former members; any other id is refused. */
    public CompletionStage<Void> remove(String... ids) {
        return change(Members.removing(ids));
    }

    /**
     * Makes a voter the leader (thesis §3.10). The stage completes when it leads. A node declines until it has run for
     * {@code raft.election-timeout.min}. A transfer to a suspended member is refused.
     */
    public CompletionStage<Void> transferLeadership(String id) {
        return toLeader(before -> unknownIfUnanswered(direct.transfer(leaderAddress(before), Optional.of(id)))
                .thenCompose(answer -> {
                    answer.reason().map(Admin::refused).ifPresent(Admin::raise);
                    answer.refusal().flatMap(why -> failure(why, id)).ifPresent(Admin::raise);
                    return before.leader().equals(Optional.of(id))
                            ? CompletableFuture.completedFuture(before)
                            : afterAcceptance(awaitLeader(before.term() + 1, deadline()));
                })
                .thenAccept(after -> after.leader()
                        .filter(leader -> !leader.equals(id))
                        .ifPresent(other -> raise(unknown(other + " leads instead of " + id)))));
    }

    /**
     * Makes a member take a snapshot of its own state now (§7).
     *
     * @return the index of the last entry in its newest snapshot
     */
    public CompletionStage<Long> snapshot(String id) {
        return connection.runtime().beginForProgram(() -> survey().thenCompose(status -> {
                    Member member = status.member(id).orElseThrow(() -> refused(id + " is not a member"));
                    return unknownIfUnanswered(direct.snapshot(member.address()));
                })
                .thenApply(taken -> {
                    taken.refusal().map(UnavailableException::new).ifPresent(Admin::raise);
                    return taken.last().index();
                }));
    }

    /**
     * Makes all members digest their state at one index, and compares the digests. Members that do not answer are left
     * out. Fails when fewer than two of several members could be compared. The result is not sound when a machine has
     * given no digest.
     *
     * @param wait how long the members may take; the result names those that took longer
     */
    public CompletionStage<Verification> verify(Duration wait) {
        return connection.runtime().beginForProgram(() -> replicas().verify(wait));
    }

    /**
     * Replaces the state of a follower by the leader's, and ends its suspension. A leader refuses: {@link
     * #transferLeadership} first.
     *
     * @param wait how long to wait for the end. After that the outcome is unknown, and the member goes on
     * @return the last entry that the member has applied to its new state
     */
    public CompletionStage<Long> refill(String id, Duration wait) {
        return connection.runtime().beginForProgram(() -> replicas().refill(id, wait));
    }

    /**
     * Makes all members skip the command that their state machine fails on. This cannot be undone. It is refused unless
     * a majority of the voters is blocked at this index and no member has applied it.
     *
     * @param wait how long the members may take to get past the command. After that the outcome is unknown
     * @return the index of the entry that records the decision
     */
    public CompletionStage<Long> skip(long index, Duration wait) {
        return connection.runtime().beginForProgram(() -> replicas().skip(index, wait));
    }

    /**
     * Returns the requests to verify, refill and skip, for Balsa's own code. Their stages complete on Balsa's threads.
     */
    @InternalApi
    public ReplicaAdmin replicas() {
        return new ReplicaAdmin(new ReplicaRequests(connection.runtime().direct()), connection.timeout());
    }

    private record ReplicaRequests(Connection connection) implements ReplicaAdmin.Members {
        @Override
        public CompletionStage<Collection<Status>> survey() {
            return connection.runtime().survey(TIMEOUTS);
        }

        @Override
        public CompletionStage<Begun> ask(String address, AdminQuestion request) {
            return new ConnectionNodeAdmin(connection).ask(address, request, Begun.class);
        }
    }

    /** Returns the requests to single nodes, with their whole answers. */
    @LowLevel
    public NodeAdmin nodes() {
        return new ConnectionNodeAdmin(connection);
    }

    private CompletionStage<Void> change(Members members) {
        long deadline = deadline();
        return toLeader(status -> change(status, members, deadline));
    }

    /**
     * Asks the leader for a change of members. Asks again while the leader is not ready, because a leader that was just
     * elected becomes ready as soon as it has committed an entry.
     */
    private CompletionStage<Void> change(ClusterStatus before, Members members, long deadline) {
        boolean isRemoval = !members.remove().isEmpty()
                && members.remove().stream().allMatch(id -> before.member(id).isPresent());
        return unknownIfUnanswered(direct.changeMembers(leaderAddress(before), members), silence(members))
                .thenCompose(answer -> {
                    if (answer.refusal().equals(Optional.of(MembersChanged.Refusal.NOT_READY)) && isBefore(deadline)) {
                        return TimerThread.pause(PAUSE).thenCompose(later -> change(before, members, deadline));
                    }
                    answer.refusal()
                            .map(why -> answer.reason().map(Admin::refused).orElseGet(() -> failure(why, isRemoval)))
                            .ifPresent(Admin::raise);
                    return CompletableFuture.completedFuture(null);
                });
    }

    /**
     * Returns how to explain a missing answer. For a promotion the likely cause is a member that has not caught up,
     * because the leader answers only after that.
     */
    private static UnaryOperator<String> silence(Members members) {
        return reason -> members.promote().isEmpty()
                ? reason
                : "the leader has not confirmed the promotion within raft.client.timeout. Start "
                        + String.join(" and ", members.promote())
                        + " with raft.join = on; the leader keeps trying for raft.membership.catch-up-timeout";
    }

    /**
     * Returns the exception for a refused change of members.
     *
     * @param isRemoval whether the request removes nodes that were members just before. A node of an earlier release
     *     may have passed the request on twice, so the refusal may only mean that the first copy has removed them
     */
    private static RuntimeException failure(MembersChanged.Refusal refusal, boolean isRemoval) {
        return switch (refusal) {
            case NOT_LEADER, LEADERSHIP_LOST -> unknown("the leader has stepped down");
            case NOT_CAUGHT_UP -> unknown("a member to promote does not answer or does not keep up; start its node");
            case NOT_READY -> new UnavailableException("the leader was just elected and has committed nothing yet");
            case UNDER_WAY ->
                new UnavailableException(
                        "a change of members is under way, perhaps an earlier promotion that waits for its node:"
                                + " start that node, or wait for up to raft.membership.catch-up-timeout");
            case NO_ROOM -> new UnavailableException("the leader's disk has no room; free some");
            case NO_QUORUM -> new UnavailableException("no majority of the new voters answers; start their nodes");
            case NOT_A_MEMBER ->
                isRemoval
                        ? unknown("one of these nodes has just ceased to be a member")
                        : refused("one of these nodes is not a member; status() lists the members");
            case TAKEN -> refused("that id or address belongs to another member; status() lists the members");
            case SENSELESS -> refused("no voter would be left, or an id or an address is invalid");
        };
    }

    /**
     * Returns the exception for a refused transfer. There is none if the leader stepped down before it got the request,
     * because the caller then checks which node leads next.
     */
    private static Optional<RuntimeException> failure(Transferred.Refusal refusal, String id) {
        return switch (refusal) {
            case NOT_LEADER -> Optional.empty();
            case NOT_A_VOTER, NOBODY_ELSE -> Optional.of(refused(id + " is not a voter; status() lists the members"));
            case UNDER_WAY -> Optional.of(new UnavailableException("another transfer is under way; wait for its end"));
            case IN_VAIN -> Optional.of(unknown(id + " has not taken over within an election timeout"));
        };
    }

    private <T> CompletionStage<T> toLeader(Function<ClusterStatus, CompletionStage<T>> request) {
        return connection.runtime().beginForProgram(() -> awaitLeader(0, deadline())
                .thenCompose(request));
    }

    /** Returns the status as soon as it has a leader in this term or a later one. */
    private CompletionStage<ClusterStatus> awaitLeader(long term, long deadline) {
        return survey().thenCompose(status -> {
            if (status.term() >= term && status.leader().flatMap(status::member).isPresent()) {
                return CompletableFuture.completedFuture(status);
            }
            if (!isBefore(deadline)) {
                throw new UnavailableException("the cluster has no leader; start a majority of its voters");
            }
            return TimerThread.pause(PAUSE).thenCompose(later -> awaitLeader(term, deadline));
        });
    }

    private CompletionStage<ClusterStatus> survey() {
        return connection.runtime().survey(TIMEOUTS).thenApply(ClusterStatus::of);
    }

    private static String leaderAddress(ClusterStatus status) {
        return status.leader().flatMap(status::member).orElseThrow().address();
    }

    private long deadline() {
        return System.nanoTime() + connection.timeout().toNanos();
    }

    private static boolean isBefore(long deadline) {
        return System.nanoTime() - deadline < 0;
    }

    /** Turns a missing answer into an unknown outcome, because the node may have received the request. */
    static <T> CompletionStage<T> unknownIfUnanswered(CompletionStage<T> sent) {
        return unknownIfUnanswered(sent, UnaryOperator.identity());
    }

    private static <T> CompletionStage<T> unknownIfUnanswered(CompletionStage<T> sent, UnaryOperator<String> explain) {
        return unknownIf(
                sent,
                cause -> cause instanceof UnavailableException || cause instanceof OutcomeUnknownException,
                explain);
    }

    /**
     * Turns an unavailable repetition into an unknown outcome, because a node may have accepted the earlier attempt.
     */
    static <T> CompletionStage<T> unknownIfUnavailable(CompletionStage<T> next) {
        return unknownIf(next, UnavailableException.class::isInstance, UnaryOperator.identity());
    }

    /**
     * Turns a failure of a step into an unknown outcome. A node has already accepted the request, so the caller must
     * not be told that nothing was done.
     */
    static <T> CompletionStage<T> afterAcceptance(CompletionStage<T> step) {
        return unknownIf(
                step,
                cause -> cause instanceof UnavailableException || cause instanceof RefusedException,
                UnaryOperator.identity());
    }

    private static <T> CompletionStage<T> unknownIf(
            CompletionStage<T> stage, Predicate<Throwable> isDoubtful, UnaryOperator<String> explain) {
        return stage.exceptionallyCompose(failure -> {
            Throwable cause = Waits.causeOf(failure);
            return CompletableFuture.failedFuture(
                    isDoubtful.test(cause) ? unknown(explain.apply(cause.getMessage())) : cause);
        });
    }

    static RuntimeException unknown(String reason) {
        return new OutcomeUnknownException(reason + ". The request may still take effect; repeating it is safe");
    }

    static RuntimeException refused(String reason) {
        return new RefusedException(Outcome.Refusal.UNSUPPORTED, reason);
    }

    private static void raise(RuntimeException failure) {
        throw failure;
    }
}
