package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.client.delivery.Outcome;
import io.balsa.config.ClientSettings;
import io.balsa.it.fixture.Waiting;
import io.balsa.model.EntryId;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.AdminReply.Begun;
import io.balsa.threads.ClientEnvironment;
import io.balsa.typed.EncodedClient;
import io.balsa.typed.TypedClient;
import io.balsa.typed.protocol.StashReply;
import io.balsa.typed.protocol.Ticket;
import io.balsa.typed.protocol.WaitingQuery;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A client pauses between its waiting queries. Its stages have still ended when {@code close} returns. */
final class CloseWhileWaitingTest {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final Applied STASHED = new Applied(7, new StashReply(new Ticket(7, 1), LONG.toMillis()).encode());

    private static final String ADDRESS = "n1:7051";

    private final Queue<Consumer<? super Outcome<Applied>>> queries = new ConcurrentLinkedQueue<>();
    private final Queue<Runnable> atNextClockReading = new ConcurrentLinkedQueue<>();
    private CompletableFuture<Void> serversAreKnown = CompletableFuture.completedFuture(null);
    private final Connection connection = ConnectionRuntime.owning(
            new Silent(),
            new RequestQueue(new ClientSettings(LONG, 8, 1 << 20, 1 << 20, 100, false), new WithoutTimer()));
    private final EncodedClient client = new EncodedClient(connection);

    /** No pause can end by itself during a test, however slow the host is. */
    private final class WithoutTimer implements ClientEnvironment {
        @Override
        public long nanos() {
            Optional.ofNullable(atNextClockReading.poll()).ifPresent(Runnable::run);
            return System.nanoTime();
        }

        @Override
        public Future<?> after(Duration delay, Runnable task) {
            return new CompletableFuture<Void>();
        }
    }

    /** Like the real transports, it fails its open queries before the connection counts as closed. */
    private final class Silent extends UnusedTransport {
        @Override
        public void await(
                byte[] query, Consistency consistency, Duration wait, Consumer<? super Outcome<Applied>> answer) {
            queries.add(answer);
        }

        @Override
        public void listServers(Consumer<? super Outcome<List<String>>> answer) {
            Future<?> _ = serversAreKnown.thenRun(() -> answer.accept(new Outcome.Done<>(List.of(ADDRESS))));
        }

        /** The only member is being refilled, and is not ready for anything else. */
        @Override
        public void ask(String address, AdminQuestion question, Consumer<? super Outcome<AdminReply>> answer) {
            Optional<Begun.Refusal> refusal =
                    Optional.of(Begun.Refusal.NOT_READY).filter(any -> question != AdminQuestion.Plain.REFILL);
            answer.accept(new Outcome.Done<>(
                    question == AdminQuestion.Plain.STATUS ? refillingLeader() : new Begun(1, 20, refusal, "")));
        }

        @Override
        public void stop() {
            while (!queries.isEmpty()) {
                queries.remove().accept(new Outcome.Unavailable<>("the client is closed"));
            }
        }
    }

    @Test
    void aWaiterWhoseQueryIsOpen() {
        var waiter = client.replyTo(CompletableFuture.completedFuture(STASHED), false);

        closeFails(waiter, OutcomeUnknownException.class);
    }

    @Test
    void aWaiterBetweenTwoQueries() {
        var waiter = client.replyTo(CompletableFuture.completedFuture(STASHED), false);
        queries.remove().accept(new Outcome.Done<>(STASHED));

        closeFails(waiter, OutcomeUnknownException.class);
    }

    @Test
    void aConditionBetweenTwoQueries() {
        var condition = client.await(new byte[] {1}, LONG, Applied::reply);
        queries.remove().accept(new Outcome.Done<>(new Applied(7, WaitingQuery.notReady())));
        awaitCallbacks();

        closeFails(condition, UnavailableException.class);
    }

    @Test
    void anAdminRequestThatIsNotAcceptedYet() {
        closeFails(connection.admin().verify(LONG), UnavailableException.class);
    }

    @Test
    void anAdminRequestThatWaitsForItsResult() {
        closeFails(connection.admin().refill("n1", LONG), OutcomeUnknownException.class);
    }

    @Test
    void aSetThatIsNotPlacedYet() {
        closeFails(connection.shards("orders"), UnavailableException.class);
    }

    /** The client's thread is between an answer and the next timer, so neither of them is open. */
    @Test
    void aSetOfAShareWhoseSurveyIsJustBeingAnswered() {
        Connection share = connection.share();
        serversAreKnown = new CompletableFuture<>();
        CompletableFuture<Shards> set = share.shards("orders").toCompletableFuture();
        CompletableFuture<Void> isPreempted = new CompletableFuture<>();
        atNextClockReading.add(() -> {
            isPreempted.complete(null);
            Waiting.join(new CompletableFuture<Void>().completeOnTimeout(null, 150, TimeUnit.MILLISECONDS));
        });
        CompletableFuture<Void> answered = CompletableFuture.runAsync(() -> serversAreKnown.complete(null));
        Waiting.join(isPreempted);

        share.close();

        assertThat(set).isCompletedExceptionally();
        Waiting.join(answered);
        connection.close();
    }

    @Test
    void eventsOfAShareWhoseReaderIsBeingAdded() {
        record Shipped(String order) {}
        Connection share = connection.share();
        var events = TypedClient.of(share).events("mail", Shipped.class).next(LONG);

        share.close();

        assertThat(events).isCompletedExceptionally();
        connection.close();
    }

    @Test
    void aWaiterDoesNotTakeTheBeginningOfCloseForAnOutage() {
        var waiter = client.replyTo(CompletableFuture.completedFuture(STASHED), false);

        connection.runtime().requestQueue().beginOrderlyClose();
        queries.remove().accept(new Outcome.Unavailable<>("the client is closed"));
        awaitCallbacks();

        assertThat(waiter).isCompletedExceptionally();
        connection.close();
    }

    @Test
    void aPauseThatBeginsAfterTheEndNeedsNoFurtherCallback() {
        connection.close();

        var inCallback = connection
                .timers()
                .completeAfter(new CompletableFuture<>(), null, LONG)
                .thenApply(over -> connection.callbacks().isCurrentThread());

        assertThat(inCallback).isCompletedWithValue(false);
    }

    private static AdminReply.Status refillingLeader() {
        EntryId last = new EntryId(20, 1);
        Optional<String> self = Optional.of("n1");
        List<AdminReply.Peer> peers = List.of(new AdminReply.Peer("n1", ADDRESS, true, false, 0, 0, 0, 0, "connected"));
        return new AdminReply.Status(
                1,
                "c",
                "main",
                "n1",
                "Leader",
                1,
                self,
                self,
                true,
                last,
                last,
                20,
                20,
                1,
                0,
                "id",
                peers,
                Optional.empty(),
                Optional.of(ScriptedMembers.refilling()));
    }

    private void awaitCallbacks() {
        Waiting.join(connection.callbacks().completing(CompletableFuture.completedFuture("callbacks have run")));
    }

    private void closeFails(CompletionStage<?> stage, Class<? extends Exception> expected) {
        assertThat(stage).isNotDone();

        connection.close();

        assertThat(stage).isDone();
        assertThatThrownBy(stage.toCompletableFuture()::join).hasCauseInstanceOf(expected);
    }
}
