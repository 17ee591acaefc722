package io.balsa.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.Applied;
import io.balsa.client.delivery.Outcome;
import io.balsa.config.ClientSettings;
import io.balsa.model.MachineAddress;
import io.balsa.protocol.reply.ClientReply.SessionOpened;
import io.balsa.threads.ClientEnvironment;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/**
 * A session that a process keeps alive, with a probe as the client actor. An answer proves that the session lives on
 * from the moment at which its command was sent, and nothing else does.
 */
final class KeptSessionTest {
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final long SESSION = 4711;
    private static final long LONG = 3_600_000;

    /** So short that the session must be renewed, or is lost, within the test. */
    private static final long SHORT = 300;

    private final TestProbe<Object> client = KIT.createTestProbe();
    private final Connection connection = connection(ClientEnvironment.REAL);

    private Connection connection(ClientEnvironment environment) {
        ClientSettings settings = new ClientSettings(Duration.ofSeconds(5), 8, 1 << 20, 1 << 20, 100, false);
        return ReadableTransport.open(client.getRef(), new RequestQueue(settings, environment));
    }

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Test
    void aCommandIsRepeatedWithItsSequenceUntilItIsAnswered() {
        KeptSession session = open(LONG);
        CompletionStage<Applied> applied = session.submit(bytes("a"));
        ReadableTransport.SubmitKept first = submitted();
        assertThat(first.session()).isEqualTo(SESSION);
        first.answer().accept(new Outcome.Unavailable<>("no leader"));
        submitted(first).answer().accept(new Outcome.Unknown<>("it was sent"));
        assertThat(applied.toCompletableFuture()).isNotDone();
        submitted(first).answer().accept(new Outcome.Done<>(new Applied(9, bytes("done"))));

        assertThat(applied.toCompletableFuture())
                .succeedsWithin(LIMIT)
                .satisfies(reply -> assertThat(reply.index()).isEqualTo(9));
    }

    @Test
    void theClusterKeepsTheRepliesThatMayBeAskedForAgain() {
        KeptSession session = open(LONG);
        session.submit(bytes("a"));
        session.submit(bytes("b"));
        ReadableTransport.SubmitKept first = submitted();
        submitted().answer().accept(new Outcome.Done<>(new Applied(2, bytes("b"))));

        session.submit(bytes("c"));
        assertThat(submitted().firstUnacknowledged()).isEqualTo(first.sequence());

        first.answer().accept(new Outcome.Done<>(new Applied(1, bytes("a"))));
        session.submit(bytes("d"));
        assertThat(submitted().firstUnacknowledged()).isEqualTo(3);
    }

    @Test
    void commandsAreSentAgainInTheirOrderAndNewOnesWaitBehindThem() {
        ManualTimers timers = new ManualTimers();
        KeptSession session = opened(KeptSession.open(connection(timers), Duration.ofSeconds(1)), LONG);
        session.submit(bytes("a"));
        session.submit(bytes("b"));
        ReadableTransport.SubmitKept first = submitted();
        ReadableTransport.SubmitKept second = submitted();

        second.answer().accept(new Outcome.Unavailable<>("no leader"));
        first.answer().accept(new Outcome.Unavailable<>("no leader"));
        session.submit(bytes("c"));
        timers.passMillis(100);

        submitted(first);
        submitted(second);
        assertThat(submitted().command()).isEqualTo(bytes("c"));
    }

    @Test
    void itIsRenewedAsLongAsTheClusterAnswers() {
        ManualTimers timers = new ManualTimers();
        KeptSession session = opened(KeptSession.open(connection(timers), Duration.ofSeconds(1)), 1000);
        for (int i = 0; i < 5; i++) {
            timers.passMillis(334);
            ReadableTransport.SubmitKept renewal = submitted();
            assertThat(renewal.command()).isEqualTo(MachineAddress.renewal());
            renewal.answer().accept(new Outcome.Done<>(new Applied(i, MachineAddress.unknown())));
        }

        assertThat(session.id()).isEqualTo(SESSION);
        assertThat(session.isAlive()).isTrue();
    }

    /** The cluster may have applied the renewal right after it was sent. */
    @Test
    void aSlowAnswerRenewsItFromWhenTheRenewalWasSent() {
        ManualTimers timers = new ManualTimers();
        KeptSession session = opened(KeptSession.open(connection(timers), Duration.ofSeconds(10)), 10_000);
        timers.passMillis(2800);
        ReadableTransport.SubmitKept renewal = submitted();
        timers.passMillis(1000);
        renewal.answer().accept(new Outcome.Done<>(new Applied(1, MachineAddress.unknown())));

        assertThat(session.lifetime().minus(session.timeLeft()).toMillis()).isBetween(1000L, 1200L);
    }

    @Test
    void afterALongOutageARecentCopyOfTheRenewalCounts() {
        ManualTimers timers = new ManualTimers();
        KeptSession session = opened(KeptSession.open(connection(timers), Duration.ofSeconds(10)), 10_000);
        timers.passMillis(2800);
        ReadableTransport.SubmitKept copy = submitted();
        for (int i = 0; i < 3; i++) {
            timers.passMillis(1400);
            copy = submitted(copy);
        }

        copy.answer().accept(new Outcome.Done<>(new Applied(1, MachineAddress.unknown())));

        assertThat(session.timeLeft()).isGreaterThan(Duration.ofSeconds(7));
    }

    /** The client repeats a lost message after a second, which is too late for a short session. */
    @Test
    void aRenewalWithoutAnAnswerIsSentAgainInTime() {
        ManualTimers timers = new ManualTimers();
        KeptSession session = opened(KeptSession.open(connection(timers), Duration.ofSeconds(1)), 1000);
        timers.passMillis(400);
        ReadableTransport.SubmitKept lost = submitted();

        timers.passMillis(200);
        submitted(lost).answer().accept(new Outcome.Done<>(new Applied(1, MachineAddress.unknown())));
        timers.passMillis(500);

        assertThat(session.isAlive()).isTrue();
    }

    /** The cluster may end the session after its time to live, and give to others what it held. */
    @Test
    void itsProgramLearnsTheLossBeforeTheClusterCanEndTheSession() {
        KeptSession session = open(SHORT);
        long opened = System.nanoTime();
        CompletionStage<Applied> unanswered = session.submit(bytes("a"));
        long lastAlive = opened;
        for (long now = opened; session.isAlive(); now = System.nanoTime()) {
            lastAlive = now;
        }

        assertThat(lastAlive - opened).isLessThan(TimeUnit.MILLISECONDS.toNanos(SHORT));
        assertThat(session.ended().toCompletableFuture()).succeedsWithin(LIMIT);
        assertLost(unanswered);
    }

    @Test
    void aLateAnswerDoesNotReviveIt() {
        ManualTimers timers = new ManualTimers();
        KeptSession session = opened(KeptSession.open(connection(timers), Duration.ofSeconds(1)), SHORT);
        timers.passMillis(SHORT);
        ReadableTransport.SubmitKept renewal = submitted();
        assertThat(session.ended().toCompletableFuture()).succeedsWithin(LIMIT);

        renewal.answer().accept(new Outcome.Done<>(new Applied(1, MachineAddress.unknown())));

        assertThat(session.isAlive()).isFalse();
        assertLost(session.submit(bytes("a")));
    }

    @Test
    void aSessionThatTheClusterHasEndedIsLostWithAllItsCommands() {
        KeptSession session = open(LONG);
        CompletionStage<Applied> one = session.submit(bytes("a"));
        CompletionStage<Applied> other = session.submit(bytes("b"));
        submitted().answer().accept(new Outcome.Refused<>(Outcome.Refusal.SESSION_EXPIRED, "it has expired"));

        assertLost(one);
        assertLost(other);
        assertThat(session.isAlive()).isFalse();
    }

    @Test
    void aCommandThatIsRefusedLeavesTheSessionAlone() {
        KeptSession session = open(LONG);
        CompletionStage<Applied> large = session.submit(bytes("a"));
        submitted().answer().accept(new Outcome.Refused<>(Outcome.Refusal.TOO_LARGE, "too large"));

        assertThat(large.toCompletableFuture())
                .failsWithin(LIMIT)
                .withThrowableOfType(ExecutionException.class)
                .withCauseInstanceOf(RefusedException.class);
        assertThat(session.isAlive()).isTrue();
    }

    @Test
    void aCommandThatMayHaveBeenAppliedOutlastsARefusalOfTheClient() {
        CompletionStage<Applied> applied = open(LONG).submit(bytes("a"));
        ReadableTransport.SubmitKept first = submitted();
        first.answer().accept(new Outcome.Unknown<>("it was sent"));

        submitted(first).answer().accept(new Outcome.Refused<>(Outcome.Refusal.DENIED, "403"));

        assertThat(applied.toCompletableFuture()).isNotDone();
        submitted(first).answer().accept(new Outcome.Done<>(new Applied(9, bytes("done"))));
        assertThat(applied.toCompletableFuture()).succeedsWithin(LIMIT);
    }

    @Test
    void renewalsOutlastARefusalOfTheClient() {
        ManualTimers timers = new ManualTimers();
        KeptSession session = opened(KeptSession.open(connection(timers), Duration.ofSeconds(1)), 1000);
        timers.passMillis(334);
        submitted().answer().accept(new Outcome.Refused<>(Outcome.Refusal.DENIED, "403"));

        timers.passMillis(100);
        submitted().answer().accept(new Outcome.Done<>(new Applied(1, MachineAddress.unknown())));
        timers.passMillis(600);

        assertThat(session.isAlive()).isTrue();
    }

    @Test
    void closingWaitsUntilTheClusterHasEndedIt() {
        KeptSession session = open(LONG);
        CompletableFuture<Void> closing = CompletableFuture.runAsync(session::close);
        ReadableTransport.CloseSession close = client.expectMessageClass(ReadableTransport.CloseSession.class);
        assertThat(close.session()).isEqualTo(SESSION);
        assertThat(session.isAlive()).as("before others can get what it held").isFalse();
        close.answer().accept(new Outcome.Done<>(SESSION));

        assertThat(closing).succeedsWithin(LIMIT);
    }

    @Test
    void theLogWarnsOfATimeToLiveThatTheClusterHasShortened() {
        Logger logger = (Logger) LoggerFactory.getLogger(KeptSession.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        try {
            opened(KeptSession.open(connection(new ManualTimers()), Duration.ofMinutes(1)), 60_000);
            assertThat(lines.list).isEmpty();

            opened(KeptSession.open(connection(new ManualTimers()), Duration.ofMinutes(2)), 60_000);
        } finally {
            logger.detachAppender(lines);
        }

        assertThat(lines.list)
                .singleElement()
                .asString()
                .contains("WARN", "from PT2M to PT1M", "raft.session.expire-after");
    }

    private KeptSession open(long expireAfterMillis) {
        return opened(KeptSession.open(connection, Duration.ofSeconds(1)), expireAfterMillis);
    }

    private KeptSession opened(CompletionStage<KeptSession> opening, long expireAfterMillis) {
        client.expectMessageClass(ReadableTransport.OpenKept.class)
                .answer()
                .accept(new Outcome.Done<>(new SessionOpened(1, SESSION, Optional.of(expireAfterMillis))));
        return opening.toCompletableFuture().join();
    }

    private ReadableTransport.SubmitKept submitted() {
        return client.expectMessageClass(ReadableTransport.SubmitKept.class, LIMIT);
    }

    /** Returns the next attempt, which must be the same command. */
    private ReadableTransport.SubmitKept submitted(ReadableTransport.SubmitKept before) {
        ReadableTransport.SubmitKept next = submitted();
        assertThat(next.sequence()).isEqualTo(before.sequence());
        assertThat(next.command()).isEqualTo(before.command());
        return next;
    }

    private static void assertLost(CompletionStage<Applied> stage) {
        assertThat(stage.toCompletableFuture())
                .failsWithin(LIMIT)
                .withThrowableOfType(ExecutionException.class)
                .withCauseInstanceOf(SessionLostException.class);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
