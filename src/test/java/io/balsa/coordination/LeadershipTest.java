package io.balsa.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.KeptSession;
import io.balsa.threads.ClientEnvironment;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/** When a term of an election ends, and when the next one begins. */
final class LeadershipTest extends TwoPrograms {
    /** A clock that the test sets. Its timers never fire, so the session is neither renewed nor ended. */
    private static final class StoppedTimers implements ClientEnvironment {
        private volatile long nanos;

        @Override
        public long nanos() {
            return nanos;
        }

        @Override
        public Future<?> after(Duration delay, Runnable action) {
            return new CompletableFuture<Void>();
        }

        void leave(KeptSession session, Duration left) {
            nanos = nanos() + session.timeLeft().minus(left).toNanos();
        }
    }

    @Test
    void aTermEndsHalfASecondBeforeItsSession() {
        Duration timeToLive = Duration.ofMinutes(1);
        StoppedTimers timers = new StoppedTimers();
        KeptSession session = KeptSession.open(cluster.connectionIn(timers), timeToLive)
                .toCompletableFuture()
                .join();
        Context context = new Context(client, timeToLive, timeToLive);
        Held held = new Held(context, new OwnClaim(session, Wanted.of("jobs", 1, 1, "one"), 1), 1);
        CompletableFuture<Election.Term> elected = new CompletableFuture<>();
        CompletableFuture<String> lost = new CompletableFuture<>();
        Leadership leadership = new Leadership(context, held, new Candidacy.Program(elected::complete, lost::complete));
        timers.leave(session, Duration.ofMillis(510));
        new Thread(leadership::lead).start();
        try {
            assertThat(elected).succeedsWithin(LONG);
            assertThat(lost).isNotDone();

            timers.leave(session, Duration.ofMillis(490));

            assertThat(lost).succeedsWithin(LONG).isEqualTo("it could not be renewed in time");
            assertThat(session.isAlive()).isTrue();
        } finally {
            leadership.end("the test is over");
        }
    }

    @Test
    void thePauseDoublesWhileElectedThrows() {
        List<Long> begins = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> works = new CompletableFuture<>();
        one.election("jobs")
                .join(
                        "one",
                        term -> {
                            begins.add(System.nanoTime());
                            if (begins.size() <= 3) {
                                throw new IllegalStateException("a mistake of the program");
                            }
                            works.complete(null);
                        },
                        reason -> {});

        assertThat(works).succeedsWithin(LONG);

        for (int failure = 0; failure < 3; failure++) {
            assertThat(Duration.ofNanos(begins.get(failure + 1) - begins.get(failure)))
                    .isGreaterThanOrEqualTo(Duration.ofMillis(200L << failure));
        }
    }
}
