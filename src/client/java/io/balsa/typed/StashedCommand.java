package io.balsa.typed;

import io.balsa.Applied;
import io.balsa.client.BalsaClient;
import io.balsa.client.OutcomeUnknownException;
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

    /**
     * The commands that wait in this process. Each adds a millisecond, so that they ask 1,000 times a second at most.
     */
    private static final AtomicInteger WAITING = new AtomicInteger();

    private final BalsaClient client;
    private final StashReply stashed;
    private final CompletableFuture<?> wanted;
    private final CompletableFuture<Applied> answer = new CompletableFuture<>();

    /** From then on a cluster that does not answer ends the wait. Log time stands still without a leader. */
    private final long patientUntil;

    private StashedCommand(BalsaClient client, StashReply stashed, CompletableFuture<?> wanted) {
        this.client = client;
        this.stashed = stashed;
        this.wanted = wanted;
        this.patientUntil =
                System.nanoTime() + Duration.ofMillis(stashed.waitMillis()).toNanos();
    }

    /**
     * Returns the reply of the handler, with the index of the command.
     *
     * @param wanted the stage of the program; nothing is asked once it is done
     */
    static CompletionStage<Applied> answerTo(BalsaClient client, StashReply stashed, CompletableFuture<?> wanted) {
        StashedCommand command = new StashedCommand(client.bypassingCallbacks(), stashed, wanted);
        command.ask();
        return client.connection().runtime().stageForProgram(command.answer);
    }

    private void ask() {
        if (!wanted.isDone()) {
            long askedAt = System.nanoTime();
            Duration wait = Duration.ofMillis(SHORTEST_QUERY_MILLIS + WAITING.incrementAndGet());
            Polling.await(client, marked -> new EffectRequest.ReadAnswer(stashed.ticket(), marked).encode(), wait)
                    .whenComplete((applied, failure) -> {
                        WAITING.decrementAndGet();
                        if (failure == null) {
                            onReply(applied.reply(), askedAt);
                        } else {
                            onFailure(Waits.causeOf(failure), askedAt);
                        }
                    });
        }
    }

    private void onReply(byte[] reply, long askedAt) {
        if (StashReply.in(reply).isPresent()) {
            Polling.again(client, askedAt, this::ask);
        } else if (StashReply.isForgotten(reply)) {
            fail("the cluster no longer has its reply: this client was away for too long, or the cluster was restored");
        } else {
            answer.complete(new Applied(stashed.ticket().index(), reply));
        }
    }

    private void onFailure(Throwable failure, long askedAt) {
        if (Polling.mayPass(client, failure) && askedAt - patientUntil < 0) {
            Polling.again(client, askedAt, this::ask);
        } else {
            fail("its reply could not be fetched: " + failure.getMessage());
        }
    }

    private void fail(String why) {
        answer.completeExceptionally(new OutcomeUnknownException(
                "the command was stashed at index " + stashed.ticket().index() + ", and " + why));
    }
}
