package io.balsa.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.InMemoryMachines;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The callbacks of an election: a program ends its work before another one begins it. */
final class CandidacyTest {
    private static final ActorTestKit KIT = ActorTestKit.create();

    private final InMemoryMachines cluster = new InMemoryMachines(KIT);
    private final Coordination one = Coordination.of(cluster.connection(), Duration.ofMinutes(1));
    private final Coordination other = Coordination.of(cluster.connection(), Duration.ofMinutes(1));
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @AfterEach
    void close() {
        one.close();
        other.close();
    }

    @Test
    void aLostLeadershipIsEndedBeforeTheNextBegins() throws InterruptedException {
        BlockingQueue<Long> fences = new LinkedBlockingQueue<>();
        Candidacy candidacy = one.election("jobs")
                .join(
                        "one",
                        term -> {
                            fences.add(term.fence());
                            events.add("elected");
                        },
                        events::add);
        assertThat(next()).isEqualTo("elected");

        SessionLoss.cause(cluster, one);

        assertThat(next()).contains("the cluster has ended it");
        assertThat(next()).isEqualTo("elected");
        assertThat(fences.poll()).isLessThan(fences.poll());
        candidacy.close();
        assertThat(events).containsExactly("this program has left the election");
    }

    @Test
    void othersFollowOnlyWhenTheWorkHasEnded() throws InterruptedException {
        Candidacy first = one.election("jobs").join("one", elected("one"), this::recordLeader);
        assertThat(next()).isEqualTo("one");
        other.election("jobs").join("other", elected("other"), events::add);
        assertThat(cluster.isAsked(1)).as("it waits").isTrue();

        first.close();

        assertThat(next()).isEqualTo("one still leads");
        assertThat(next()).isEqualTo("other");
    }

    @Test
    void closingEverythingEndsTheWorkFirstToo() throws InterruptedException {
        one.election("jobs").join("one", elected("one"), this::recordLeader);
        assertThat(next()).isEqualTo("one");

        one.close();

        assertThat(events).containsExactly("one still leads");
        assertThat(other.election("jobs").leader()).isEmpty();
    }

    /** Otherwise nothing would be done until the process ends. */
    @Test
    void aProgramThatFailsLetsAnotherLead() throws InterruptedException {
        one.election("jobs")
                .join(
                        "one",
                        term -> {
                            events.add("one");
                            throw new NoClassDefFoundError("the program is not complete");
                        },
                        events::add);
        assertThat(next()).isEqualTo("one");
        assertThat(next()).isEqualTo("the program has failed to begin its work");

        other.election("jobs").join("other", elected("other"), events::add);

        assertThat(nextExceptOf("one", "the program has failed to begin its work"))
                .isEqualTo("other");
    }

    @Test
    void aProgramThatStillBeginsIsInterruptedWhenItLosesTheLeadership() throws InterruptedException {
        one.election("jobs")
                .join(
                        "one",
                        term -> {
                            events.add("begins");
                            try {
                                new CountDownLatch(1).await();
                            } catch (InterruptedException interrupted) {
                                events.add("interrupted");
                            }
                        },
                        lost -> events.add("lost"));
        assertThat(next()).isEqualTo("begins");

        SessionLoss.cause(cluster, one);

        assertThat(next()).isEqualTo("interrupted");
        assertThat(next()).isEqualTo("lost");
    }

    /** A socket's accept ignores interrupts, and only lost closes the socket. */
    @Test
    void aLeaderWhoseWorkIgnoresTheInterruptIsToldBesideIt() throws InterruptedException {
        CompletableFuture<Void> socketClosed = new CompletableFuture<>();
        Candidacy candidacy = one.election("jobs")
                .join(
                        "one",
                        term -> {
                            events.add("serves");
                            socketClosed.join();
                        },
                        lost -> {
                            events.add("lost");
                            socketClosed.complete(null);
                        });
        assertThat(next()).isEqualTo("serves");

        SessionLoss.cause(cluster, one);

        assertThat(next()).isEqualTo("lost");
        assertThat(next()).as("for work that was begun after the first call").isEqualTo("lost");
        assertThat(next()).as("it is a candidate again").isEqualTo("serves");
        candidacy.close();
    }

    @Test
    void leavingEndsWorkThatIgnoresTheInterruptBeforeOthersFollow() throws InterruptedException {
        CompletableFuture<Void> socketClosed = new CompletableFuture<>();
        Candidacy candidacy = one.election("jobs")
                .join(
                        "one",
                        term -> {
                            events.add("serves");
                            socketClosed.join();
                        },
                        lost -> {
                            recordLeader(lost);
                            socketClosed.complete(null);
                        });
        assertThat(next()).isEqualTo("serves");

        assertThat(candidacy.closeAsync()).succeedsWithin(Duration.ofSeconds(30));

        assertThat(next()).isEqualTo("one still leads");
        assertThat(other.lock("jobs").acquire(Duration.ofSeconds(30)).isHeld()).isTrue();
    }

    @Test
    void aCallbackMayLeaveTheElection() throws InterruptedException {
        BlockingQueue<Candidacy> joined = new LinkedBlockingQueue<>();
        joined.add(one.election("jobs").join("one", term -> leave(joined), events::add));

        assertThat(next()).isEqualTo("this program has left the election");
        assertThat(other.lock("jobs").acquire(Duration.ofSeconds(30)).isHeld()).isTrue();
    }

    @Test
    void badInputIsRefusedWhereItIsGiven() {
        assertThatThrownBy(() -> one.election("").join("one", term -> {}, events::add))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> one.election("jobs").join("x".repeat(10_000), term -> {}, events::add))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> one.election("jobs").join("one", null, events::add))
                .isInstanceOf(NullPointerException.class);
    }

    private Consumer<Election.Term> elected(String candidate) {
        return term -> events.add(candidate);
    }

    private void recordLeader(String reason) {
        events.add(other.election("jobs").leader().orElseThrow().candidate() + " still leads");
    }

    private static void leave(BlockingQueue<Candidacy> joined) {
        try {
            joined.take().close();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private String next() throws InterruptedException {
        return events.poll(30, TimeUnit.SECONDS);
    }

    private String nextExceptOf(String... expected) throws InterruptedException {
        String next = next();
        while (Arrays.asList(expected).contains(next)) {
            next = next();
        }
        return next;
    }
}
