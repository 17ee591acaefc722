package io.balsa.typed;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.InternalApi;
import io.balsa.client.BalsaClient;
import io.balsa.client.KeptSession;
import io.balsa.client.MachineClient;
import io.balsa.client.RefusedException;
import io.balsa.client.Timers;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.typed.protocol.Explanation;
import io.balsa.typed.protocol.StashReply;
import io.balsa.typed.protocol.WaitingQuery;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Function;

/**
 * The client of a typed machine, for requests that are bytes already. {@link TypedClient} encodes records for it, and
 * the command line and HTTP give it JSON. Keep one for each machine: it frees the answers to stashed commands in
 * batches.
 */
@InternalApi
public final class EncodedClient {
    private final BalsaClient client;
    private final Function<byte[], CompletionStage<Applied>> commands;
    private final Releases releases;

    public EncodedClient(BalsaClient client) {
        this(client, client::submit, new Releases(client));
    }

    private EncodedClient(BalsaClient client, Function<byte[], CompletionStage<Applied>> commands, Releases releases) {
        this.client = client;
        this.commands = commands;
        this.releases = releases;
    }

    /** Returns a client of the same machine whose commands belong to a session. */
    public EncodedClient in(KeptSession session) {

        if (client instanceof MachineClient named) {
            BalsaClient inSession = session.machine(named.name());
            return new EncodedClient(client, inSession::submit, releases);
        }
        return new EncodedClient(client, session::submit, releases);
    }

    /**
     * Applies a command, and waits for its reply also if the machine stashes it. When the program cancels or completes
     * the result before, the command is taken from the stash. The reply may be marked as {@link
     * io.balsa.typed.protocol.CutShort}.
     */
    public <R> CompletableFuture<R> submit(byte[] command, Function<Applied, R> decode) {
        return replyTo(commands.apply(command), false, first -> unlessWrongShard(true, command, first), decode);
    }

    /**
     * Does {@link #submit} for a command that the caller has sent.
     *
     * @param mayBeRepeated whether another client may send the same session and sequence. The cluster then keeps the
     *     answer to a stashed command for a minute, unless it has arrived here and its room is needed
     */
    public CompletableFuture<Applied> replyTo(CompletionStage<Applied> sent, boolean mayBeRepeated) {
        return replyTo(sent, mayBeRepeated, CompletableFuture::completedFuture, applied -> applied);
    }

    private <R> CompletableFuture<R> replyTo(
            CompletionStage<Applied> sent,
            boolean keepsAnswer,
            Function<Applied, CompletionStage<Applied>> check,
            Function<Applied, R> decode) {
        CompletableFuture<R> result = client.connection().callbacks().newStage();
        sent.thenCompose(first -> StashReply.in(first.reply())
                        .map(stashed -> follow(stashed, result, keepsAnswer))
                        .orElseGet(() -> check.apply(first)))
                .thenApply(decode)
                .handle((reply, failure) ->
                        failure == null ? result.complete(reply) : result.completeExceptionally(failure));
        return result;
    }

    private CompletionStage<Applied> follow(StashReply stashed, CompletableFuture<?> result, boolean keepsAnswer) {
        CompletableFuture<Applied> answer =
                StashedCommand.answerTo(client, stashed, result).toCompletableFuture();
        Future<?> _ = result.whenComplete((reply, failure) -> {
            if (!answer.isDone() || answer.isCompletedExceptionally()) {
                releases.withdraw(stashed.ticket(), keepsAnswer);
            }
        });
        // The release goes out before the program gets the answer, because the program may close its client next.
        return answer.thenApply(applied -> {
            if (!result.isDone()) {
                releases.answered(stashed.ticket(), applied.reply().length, keepsAnswer);
            }
            return applied;
        });
    }

    /**
     * Passes an answer on, but fails with a {@link RefusedException} if a shard has refused the request for its routing
     * key. That refusal has the bytes of any other, so the shard is asked for the reason.
     */
    CompletionStage<Applied> unlessWrongShard(boolean isCommand, byte[] request, Applied answer) {
        if (!isRefusal(answer.reply()) || client.connection().runtime().shard().isEmpty()) {
            return CompletableFuture.completedFuture(answer);
        }
        Consistency consistency = isCommand ? Consistency.LINEARIZABLE : Consistency.STALE; // needs no leader
        return client.read(new Explanation(isCommand, request).encode(), consistency)
                .handle((why, failure) -> {
                    Optional<String> reason = Optional.ofNullable(why)
                            .flatMap(known -> Explanation.reasonIn(known.reply()))
                            .filter(Explanation::isOfWrongShard);
                    if (reason.isPresent()) {
                        throw new RefusedException(Refusal.UNSUPPORTED, "not applied: " + reason.get());
                    }
                    return answer;
                });
    }

    /** Returns whether a reply says that the machine cannot read the request, or that it is for another shard. */
    public static boolean isRefusal(byte[] reply) {
        return RequestFormat.refusedBy(reply).isPresent();
    }

    /** Returns what the codec has written of a handler's reply, which is no byte for {@link Void}; empty for others. */
    public static Optional<byte[]> valueIn(byte[] reply) {
        return RequestFormat.valueIn(reply);
    }

    /**
     * Does {@link TypedClient#await}. A leader lets a query wait for five minutes at most, and not at all while too
     * many do, so it is repeated.
     */
    public <R> CompletionStage<R> await(byte[] query, Duration wait, Function<Applied, R> decode) {
        CompletableFuture<R> result = client.connection().callbacks().newStage();
        Timers timers = Polling.timersOf(client);
        long end = timers.deadline(wait);
        Future<?> _ = timers.repeat(
                        Polling.PAUSE,
                        () -> awaitOnce(query, timers.left(end)),
                        last -> last.failure() == null
                                && WaitingQuery.isNotReady(last.value().reply())
                                && !result.isDone())
                .thenAccept(applied -> {
                    if (!result.isDone()) {
                        result.complete(decode.apply(withCondition(query, applied)));
                    }
                })
                .exceptionally(failure -> {
                    result.completeExceptionally(failure);
                    return null;
                });
        return result;
    }

    private CompletionStage<Applied> awaitOnce(byte[] query, Duration left) {
        return client.await(left.isZero() ? WaitingQuery.of(query) : WaitingQuery.onlyIfReady(query), left)
                .thenCompose(applied -> unlessWrongShard(false, query, applied));
    }

    private static Applied withCondition(byte[] query, Applied answer) {
        if (WaitingQuery.isNoCondition(answer.reply())) {
            throw new RefusedException(
                    Refusal.UNSUPPORTED,
                    "the machine does not say what " + RequestFormat.nameIn(query)
                            + " waits for: add readyWhen to its handlers, or read without waiting");
        }
        return answer;
    }
}
