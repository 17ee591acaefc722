package io.balsa.typed;

import io.balsa.Applied;
import io.balsa.client.BalsaClient;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.Timers;
import io.balsa.threads.Waits;
import io.balsa.typed.protocol.EffectRequest;
import io.balsa.typed.protocol.StashReply;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Waits for the answer to a command that the machine has stashed. It asks with a query that waits in the cluster, as a
 * waiter for a lock does, so waiting writes nothing to the log. The leader ends the wait of a client that stops
 * asking.
 */
final class StashedCommand {
    /** The shorter a query waits, the sooner the leader learns that this process has died. */
    private static final long SHORTEST_QUERY_MILLIS = 3000;

    private static final String FORGOTTEN =
            "the cluster no longer has its reply: this client was away for too long, or the cluster was restored";

    private StashedCommand() {}

    /**
     * Returns the reply of the handler, with the index of the command.
     *
     * @param wanted the stage of the program; nothing is asked once it is done
     */
    static CompletionStage<Applied> answerTo(BalsaClient client, StashReply stashed, CompletableFuture<?> wanted) {
        BalsaClient direct = client.bypassingCallbacks();
        Timers timers = Polling.timersOf(direct);
        // From then on a cluster that does not answer ends the wait. Log time stands still without a leader.
        long patientUntil = timers.deadline(Duration.ofMillis(stashed.waitMillis()));
        CompletableFuture<Applied> answer = timers.repeat(
                Polling.PAUSE,
                () -> wanted.isDone() ? new CompletableFuture<Applied>() : ask(direct, stashed),
                last -> last.failure() == null
                        ? StashReply.in(last.value().reply()).isPresent()
                        : Polling.mayPass(direct, last.failure()) && last.askedAt() - patientUntil < 0);
        return client.connection().callbacks().completing(answer.handle((last, failure) -> {
            if (failure != null) {
                throw unknown(
                        stashed,
                        "its reply could not be fetched: "
                                + Waits.causeOf(failure).getMessage());
            } else if (StashReply.isForgotten(last.reply())) {
                throw unknown(stashed, FORGOTTEN);
            }
            return new Applied(stashed.ticket().index(), last.reply());
        }));
    }

    /** Each command that waits adds a millisecond, so that those of a client ask 1,000 times a second at most. */
    private static CompletionStage<Applied> ask(BalsaClient client, StashReply stashed) {
        AtomicInteger waiting = client.connection().runtime().stashedCommands();
        Duration wait = Duration.ofMillis(SHORTEST_QUERY_MILLIS + waiting.incrementAndGet());
        return client.await(new EffectRequest.ReadAnswer(stashed.ticket(), true).encode(), wait)
                .whenComplete((applied, failure) -> waiting.decrementAndGet());
    }

    private static OutcomeUnknownException unknown(StashReply stashed, String why) {
        return new OutcomeUnknownException(
                "the command was stashed at index " + stashed.ticket().index() + ", and " + why);
    }
}
