package io.balsa.client;

import io.balsa.InternalApi;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.reply.AdminReply.Begun;
import io.balsa.protocol.reply.AdminReply.Replica;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Verifies replicas, refills one, and skips a command, in one group for the {@link Administration}. A node answers
 * these requests when the work has begun. The status of the members then shows when it is done.
 *
 * <p>No step needs a session or a query, so all of them work while the state machine is blocked.
 */
@InternalApi
public final class ReplicaAdmin {
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final Members members;
    private final Duration timeout;
    private final Timers timers;

    /** The way to the members. Its stages fail within a bounded time when there is no answer. */
    public interface Members {
        /** Returns the status of each node that answers; at least one. */
        CompletionStage<Collection<Status>> survey();

        CompletionStage<Begun> ask(String address, AdminQuestion request);
    }

    /**
     * @param timeout how long to look for a node that accepts a request
     */
    public ReplicaAdmin(Members members, Duration timeout, Timers timers) {
        this.timers = timers;
        this.members = members;
        this.timeout = timeout;
    }

    /** The proof that a node has accepted a request: its term at that time, and {@link Begun#index}. */
    private record Accepted(long term, long index) {}

    /**
     * The node that must get a request.
     *
     * @param among finds that node among the answers to a survey
     * @param silence the message for the caller if it is not among them
     */
    private record Receiver(Function<Collection<Status>, Optional<Status>> among, String silence) {}

    /** See {@link Admin#verify}. */
    public CompletionStage<Verification> verify(Duration wait) {
        return verify(timers.deadline(wait));
    }

    /**
     * Asks for a comparison, and waits for its result. The request is repeated while the leader is still digesting its
     * state for an earlier comparison. It is also repeated after an election, because the new leader may have removed
     * the old leader's entry.
     */
    private CompletionStage<Verification> verify(long end) {
        return toLeader(AdminQuestion.Plain.VERIFY, end).thenCompose(accepted -> {
            Predicate<Collection<Status>> complete = answers ->
                    !Verification.of(answers, accepted.index()).omitted().containsValue(Verification.Omission.LATE);
            return afterAcceptance(poll(
                            complete.or(answers -> Survey.newest(answers).term() > accepted.term()), end)
                    .thenCompose(answers -> complete.test(answers) || timers.hasPassed(end)
                            ? repeatedIfBusy(meaningful(Verification.of(answers, accepted.index())), end)
                            : verify(end)));
        });
    }

    /**
     * Repeats a comparison that has left out a machine, because a machine may give no digest while its snapshot is
     * being written.
     */
    private CompletionStage<Verification> repeatedIfBusy(Verification result, long end) {
        return result.isWorthRepeating() && !timers.hasPassed(end)
                ? timers.pause(PAUSE).thenCompose(later -> verify(end))
                : CompletableFuture.completedFuture(result);
    }

    /**
     * Returns the result, unless only one of several members was compared. That member agrees with itself, which proves
     * nothing.
     */
    private static Verification meaningful(Verification result) {
        if (result.isSound() && result.digests().size() < 2 && !result.omitted().isEmpty()) {
            throw new UnavailableException("nothing was compared: "
                    + String.join(", ", result.omitted().keySet()) + " reported no digests for index " + result.index()
                    + " in time");
        }
        return result;
    }

    /** See {@link Admin#refill}. */
    public CompletionStage<Long> refill(String id, Duration wait) {
        long end = timers.deadline(wait);
        Receiver member = new Receiver(answers -> member(answers, id), id + " does not answer");
        return send(member, AdminQuestion.Plain.REFILL, timers.deadline(timeout), timers.nanos())
                .thenCompose(accepted -> awaitRefill(id, accepted.index(), end));
    }

    /**
     * Waits until the member has applied the leader's snapshot. The end of its refill is not enough: that comes when
     * the snapshot is on disk, and the machine reads the snapshot afterwards.
     */
    private CompletionStage<Long> awaitRefill(String id, long before, long end) {
        Function<Collection<Status>, Optional<Status>> ended = answers -> status(answers, id)
                .filter(status -> !status.replica().map(Replica::refilling).orElse(true))
                .filter(status -> status.applied() > before || hasGivenUp(status, before));
        return poll(answers -> ended.apply(answers).isPresent(), end).thenApply(answers -> {
            Status status = ended.apply(answers).orElseThrow(() -> unknown(id + " has not been refilled in time"));
            if (hasGivenUp(status, before)) {
                throw unknown(id + " has given up the refill, because it lost its leader or was restarted");
            }
            return status.applied();
        });
    }

    private static boolean hasGivenUp(Status status, long before) {
        return status.snapshotIndex() <= before
                || Verification.isSuspended(status.replica().orElseThrow());
    }

    /** See {@link Admin#skip}. */
    public CompletionStage<Long> skip(long index, Duration wait) {
        long end = timers.deadline(wait);
        return toLeader(new AdminQuestion.Skip(index), timers.nanos())
                .thenCompose(accepted -> poll(
                                answers -> notSkipped(index, answers).isEmpty(), end)
                        .thenApply(answers -> {
                            notSkipped(index, answers).ifPresent(why -> {
                                throw unknown(why);
                            });
                            return accepted.index();
                        }));
    }

    /**
     * Returns why the command cannot count as skipped yet. It is not enough that no answer shows a blocked member,
     * because the blocked members may not have answered. So one member must have passed the command.
     */
    private static Optional<String> notSkipped(long index, Collection<Status> answers) {
        List<String> blocked = blockedAt(index, answers);
        if (!blocked.isEmpty()) {
            return Optional.of("command " + index + " still blocks " + String.join(", ", blocked));
        }
        return answers.stream().anyMatch(status -> status.applied() >= index)
                ? Optional.empty()
                : Optional.of("no member that answers has passed command " + index);
    }

    private static List<String> blockedAt(long index, Collection<Status> answers) {
        ClusterStatus cluster = ClusterStatus.of(answers);
        return answers.stream()
                .filter(status -> status.replica().map(Replica::poisonIndex).equals(Optional.of(index)))
                .map(Status::node)
                .filter(id -> cluster.member(id).isPresent())
                .sorted()
                .toList();
    }

    private CompletionStage<Accepted> toLeader(AdminQuestion request, long ready) {
        Receiver leader = new Receiver(
                answers -> ClusterStatus.of(answers).leader().flatMap(id -> status(answers, id)),
                "no leader answers; start a majority of the voters");
        return send(leader, request, timers.deadline(timeout), ready);
    }

    /**
     * Repeats a request until a node accepts it or refuses it for good.
     *
     * @param ready a second deadline. Until then the request is repeated even after {@code end}, as long as the
     *     receiver answers
     */
    private CompletionStage<Accepted> send(Receiver receiver, AdminQuestion request, long end, long ready) {
        BiFunction<Boolean, String, CompletionStage<Accepted>> again = (late, reason) -> late
                ? CompletableFuture.failedFuture(new UnavailableException(reason))
                : timers.pause(PAUSE).thenCompose(later -> send(receiver, request, end, ready));
        return members.survey().thenCompose(answers -> {
            Optional<Status> found = receiver.among().apply(answers);
            if (found.isEmpty()) {
                return again.apply(timers.hasPassed(end), receiver.silence());
            }
            Status node = found.get();
            return ask(node, answers, request).thenCompose(answer -> {
                if (answer.refusal().isEmpty()) {
                    return CompletableFuture.completedFuture(new Accepted(node.term(), answer.index()));
                }
                return again.apply(timers.hasPassed(end) && timers.hasPassed(ready), passingReason(node, answer));
            });
        });
    }

    private CompletionStage<Begun> ask(Status node, Collection<Status> answers, AdminQuestion request) {
        String address = ClusterStatus.of(answers)
                .member(node.node())
                .orElseThrow(() -> new UnavailableException(node.node() + " is leaving the cluster"))
                .address();
        return unknownIf(members.ask(address, request), AdminFailure::isSilence);
    }

    /** Returns the reason of a temporary refusal. Throws an exception for a final one. */
    private static String passingReason(Status node, Begun answer) {
        return switch (answer.refusal().orElseThrow()) {
            case REFUSED -> throw Admin.refused(answer.reason());
            case NOT_LEADER -> node.node() + " has just stepped down";
            case NOT_READY -> answer.reason().isEmpty() ? node.node() + " is not ready for it yet" : answer.reason();
        };
    }

    /** Returns the first answers that meet the condition, or the last ones before the deadline. */
    private CompletionStage<Collection<Status>> poll(Predicate<Collection<Status>> done, long end) {
        return afterAcceptance(timers.repeat(
                PAUSE,
                members::survey,
                last -> last.failure() == null && !done.test(last.value()) && !timers.hasPassed(end)));
    }

    private static Optional<Status> member(Collection<Status> answers, String id) {
        if (ClusterStatus.of(answers).member(id).isEmpty()) {
            throw Admin.refused(id + " is not a member");
        }
        return status(answers, id);
    }

    private static Optional<Status> status(Collection<Status> answers, String id) {
        return answers.stream().filter(status -> status.node().equals(id)).findFirst();
    }

    /**
     * Turns a failure of a step into an unknown outcome. A node has already accepted the request, so the caller must
     * not be told that nothing was done.
     */
    private static <T> CompletionStage<T> afterAcceptance(CompletionStage<T> step) {
        return unknownIf(step, cause -> cause instanceof UnavailableException || cause instanceof RefusedException);
    }

    private static RuntimeException unknown(String reason) {
        return new OutcomeUnknownException(reason + ". The request may still take effect; repeating it is safe");
    }

    private static <T> CompletionStage<T> unknownIf(CompletionStage<T> stage, Predicate<Throwable> isDoubtful) {
        return stage.exceptionallyCompose(failure -> {
            Throwable cause = Waits.causeOf(failure);
            return CompletableFuture.failedFuture(isDoubtful.test(cause) ? unknown(cause.getMessage()) : cause);
        });
    }
}
