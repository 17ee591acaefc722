package io.balsa.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.Applied;
import io.balsa.client.InMemoryMachines;
import io.balsa.client.delivery.Outcome;
import io.balsa.coordination.Coordination;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.coordination.lease.LeaseException;
import org.apache.pekko.coordination.lease.LeaseSettings;
import org.apache.pekko.coordination.lease.LeaseTimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Leases when answers are late or lost. {@code LeaseContractIT} has the contract, with real nodes. */
@Tag("long")
final class BalsaLeaseTest {
    private static final ActorTestKit KIT = ActorTestKit.create(
            "shop",
            ConfigFactory.parseString(LeaseChecksTest.ONE_PEER
                    + "pekko.cluster.split-brain-resolver.lease-majority.release-after = 1 h"));
    private static final String OF_RESOLVER = "shop-pekko-sbr";
    private static final String OF_SINGLETON = "shop-singleton-pekko://shop/system/manager";
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final String IMPATIENT = "lease-operation-timeout = 200 ms";
    private static final String OFTEN = "heartbeat-interval = 100 ms";

    private final InMemoryMachines cluster = new InMemoryMachines(KIT);
    private final Leases process = newProcess();
    private final Leases otherProcess = newProcess();
    private final CompletableFuture<Optional<Throwable>> lost = new CompletableFuture<>();

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @AfterEach
    void close() {
        process.close();
        otherProcess.close();
    }

    @Test
    void aLeaseIsNotHeldBeforeItsGrantIsConfirmed() {
        BalsaLease lease = lease(process, "a", "");
        cluster.holdAnswersBack();
        CompletionStage<Boolean> acquired = lease.acquire();
        await(() -> isTaken("a"));
        assertThat(acquired).isNotDone();
        assertThat(lease.checkLease()).isFalse();

        cluster.deliverAnswers();

        expect(acquired, true);
        assertThat(lease.checkLease()).isTrue();
    }

    @Test
    void aGrantAfterTheTimeoutIsGivenBack() {
        BalsaLease lease = lease(process, "a", IMPATIENT);
        cluster.holdAnswersBack();
        assertThat(lease.acquire())
                .failsWithin(LONG)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(LeaseTimeoutException.class);
        await(() -> isTaken("a"));

        cluster.deliverAnswers();

        await(() -> !isTaken("a"));
        assertThat(lease.checkLease()).isFalse();
    }

    @Test
    void operationsThatOverlapTakeEffectInTheirOrder() {
        BalsaLease lease = lease(process, "a", "");
        cluster.holdAnswersBack();
        List<CompletionStage<Boolean>> answers =
                List.of(lease.acquire(), lease.acquire(), lease.release(), lease.acquire(), lease.release());

        cluster.deliverAnswers();

        answers.forEach(answer -> expect(answer, true));
        assertThat(isTaken("a")).isFalse();
    }

    @Test
    void callsDoNotPileUpWithoutLimit() {
        BalsaLease lease = lease(process, "a", "");
        cluster.holdAnswersBack();
        List<CompletionStage<Boolean>> accepted =
                IntStream.rangeClosed(0, 1000).mapToObj(call -> lease.acquire()).toList();

        assertThat(lease.acquire())
                .failsWithin(LONG)
                .withThrowableThat()
                .havingCause()
                .isExactlyInstanceOf(LeaseException.class);

        cluster.deliverAnswers();
        accepted.forEach(answer -> expect(answer, true));
    }

    @Test
    void failedRenewalsAreNoLoss() {
        survives(new Outcome.Unavailable<>("no leader"));
    }

    @Test
    void aRenewalThatWasAppliedButTimedOutDoesNotConflictWithItself() {
        survives(new Outcome.Unknown<>("no answer"));
    }

    private void survives(Outcome<Applied> failure) {
        BalsaLease lease = lease(process, "a", OFTEN);
        expect(lease.acquire(lost::complete), true);
        OptionalLong fence = lease.fence();

        cluster.failRenewals(2, failure);
        awaitRenewals(4);

        assertThat(lease.fence()).isPresent().isEqualTo(fence);
        assertThat(lost).isNotDone();
    }

    @Test
    void aRestartedProcessIsAnotherOwner() {
        BalsaLease before = lease(process, "a", "");
        BalsaLease restarted = lease(otherProcess, "a", "");
        expect(before.acquire(), true);
        long fence = before.fence().orElseThrow();
        expect(restarted.acquire(), false);
        assertThat(restarted.checkLease()).isFalse();

        cluster.endSessions();

        expect(restarted.acquire(), true);
        assertThat(restarted.fence().orElseThrow()).isGreaterThan(fence);
    }

    @Test
    void aThousandLeasesShareOneRenewal() {
        long begin = System.nanoTime();
        IntStream.range(0, 1000)
                .forEach(shard -> expect(lease(process, "shard-" + shard, OFTEN).acquire(), true));

        awaitRenewals(5);

        assertThat((long) cluster.renewals())
                .isLessThanOrEqualTo(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin) / 100);
    }

    @Test
    void theLastCallbackLearnsOfTheLoss() {
        BalsaLease lease = lease(process, "a", OFTEN);
        CompletableFuture<Optional<Throwable>> replaced = new CompletableFuture<>();
        expect(lease.acquire(replaced::complete), true);
        expect(lease.acquire(lost::complete), true);
        expect(lease.acquire(), true);

        cluster.endSessions();

        assertThat(lost).succeedsWithin(LONG);
        assertThat(lost.join()).containsInstanceOf(LeaseException.class);
        assertThat(replaced).isNotDone();
        expect(lease.release(), true);
        expect(lease.acquire(), true);
    }

    @Test
    void aReleaseIsTrueWheneverTheLeaseIsNotHeldAfterwards() {
        BalsaLease lease = lease(process, OF_RESOLVER, OFTEN);
        expect(lease.release(), true);
        expect(lease.acquire(lost::complete), true);
        cluster.endSessions();
        assertThat(lost).succeedsWithin(LONG);

        expect(lease.release(), true);
        expect(lease.release(), true);
    }

    @Test
    void aReleaseThatEndsWithTheSessionIsTrue() {
        BalsaLease lease = lease(process, "a", "");
        expect(lease.acquire(), true);
        cluster.endSessions();

        expect(lease.release(), true);
    }

    @Test
    void aReleaseThatHasTimedOutFreesNoLaterAcquisition() {
        BalsaLease lease = lease(process, "a", "lease-operation-timeout = 1 s");
        await(() -> lease.acquire()
                .exceptionally(late -> false)
                .toCompletableFuture()
                .join());
        cluster.holdAnswersBack();
        List.of(lease.release(), lease.release())
                .forEach(release -> assertThat(release).failsWithin(LONG));

        cluster.deliverAnswers();

        await(() -> lease.acquire()
                .exceptionally(late -> false)
                .toCompletableFuture()
                .join());
        expect(lease(otherProcess, "a", "").acquire(), false);
    }

    /** The resolver does both in one tick, when a split is decided just as the time for the last one is over. */
    @Test
    void theResolverDoesNotReleaseWhatItHasJustAcquired() {
        BalsaLease lease = lease(process, OF_RESOLVER, "");

        CompletionStage<Boolean> acquired = lease.acquire();
        expect(lease.release(), false);

        expect(acquired, true);
        expect(lease(otherProcess, OF_RESOLVER, "").acquire(), false);
    }

    @Test
    void theResolverDecidesEachSplitWithAnAnswerOfTheCluster() {
        BalsaLease lease = lease(process, OF_RESOLVER, "");
        expect(lease.acquire(), true);
        OptionalLong fence = lease.fence();
        assertThat(lease.checkLease()).isFalse();
        expect(lease.acquire(), true);
        assertThat(lease.fence()).isPresent().isEqualTo(fence);

        cluster.endSessions();
        expect(lease(otherProcess, OF_RESOLVER, "").acquire(), true);

        expect(lease.acquire(), false);
    }

    /** The manager makes these calls when it loses the lease of a singleton that has stopped by itself. */
    @Test
    void aSingletonIsNotGrantedWhatItsNextCallReleases() {
        BalsaLease lease = lease(process, OF_SINGLETON, OFTEN);
        expect(lease.acquire(lost::complete), true);
        cluster.endSessions();
        assertThat(lost).succeedsWithin(LONG);

        CompletionStage<Boolean> acquired = lease.acquire();
        expect(lease.release(), true);

        expect(acquired, false);
        expect(lease.acquire(), true);
    }

    /** The manager ignores a loss until its dispatcher has passed the grant on, however long that takes. */
    @Test
    void aSingletonIsToldOfALossUntilItReleases() {
        AtomicInteger calls = new AtomicInteger();
        BalsaLease lease = lease(process, OF_SINGLETON, OFTEN);
        expect(lease.acquire(why -> calls.incrementAndGet()), true);
        await(() -> process.timers().running() == 0);

        cluster.endSessions();

        await(() -> calls.get() > 1);
        expect(lease.release(), true);
        await(() -> process.timers().running() == 0);
    }

    @Test
    void aClassicSingletonGetsAWarningAboutItsProxies() {
        assertThat(process.callerOf("shop-singleton-pekko://shop/user/reports").warning())
                .hasValueSatisfying(text -> assertThat(text).contains("/user/reports", "typed ClusterSingleton"));
        assertThat(process.callerOf("shop-singleton-pekko://shop/system/singletonManagerreports")
                        .warning())
                .isEmpty();
    }

    @Test
    void aLossIsToldAfterTheAnswerAlthoughTheAnswersCallbackBlocks() {
        BalsaLease lease = lease(process, "a", OFTEN);
        CompletableFuture<CompletionStage<Boolean>> acquired = new CompletableFuture<>();
        CompletableFuture<Boolean> wasAnswered = new CompletableFuture<>();
        cluster.holdAnswersBack();
        acquired.complete(lease.acquire(why ->
                wasAnswered.complete(acquired.join().toCompletableFuture().isDone())));
        CompletionStage<Boolean> blocked = acquired.join().thenApply(granted -> wasAnswered.join());
        await(() -> isTaken("a"));

        cluster.deliverAnswers();
        cluster.endSessions();

        expect(blocked, true);
    }

    @Test
    void aCallbackThatThrowsEndsNothing() {
        AtomicInteger calls = new AtomicInteger();
        BalsaLease lease = lease(process, OF_SINGLETON, OFTEN);
        expect(
                lease.acquire(why -> {
                    throw new AssertionError("call " + calls.incrementAndGet());
                }),
                true);

        cluster.endSessions();

        await(() -> calls.get() > 1);
        expect(lease.release(), true);
        expect(lease.acquire(), true);
    }

    @Test
    void aCallTimesOutWhileTheDelayThreadOfTheJdkIsBlocked() {
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        CompletableFuture<Void> goOn = new CompletableFuture<>();
        CompletableFuture.delayedExecutor(1, TimeUnit.MILLISECONDS, Runnable::run)
                .execute(() -> {
                    blocked.complete(null);
                    goOn.join();
                });
        try {
            assertThat(blocked).succeedsWithin(LONG);
            cluster.holdAnswersBack();
            assertThat(lease(process, "a", IMPATIENT).acquire())
                    .failsWithin(LONG)
                    .withThrowableThat()
                    .withCauseInstanceOf(LeaseTimeoutException.class);
        } finally {
            goOn.complete(null);
        }
    }

    @Test
    void noTimerOutlastsItsCallOrItsActorSystem() {
        BalsaLease lease = lease(process, "a", "");
        expect(lease.acquire(), true);
        expect(lease.release(), true);
        await(() -> process.timers().running() == 0);
        cluster.holdAnswersBack();
        CompletionStage<Boolean> underWay = lease.acquire();

        assertThat(process.close()).succeedsWithin(LONG);

        assertThat(underWay).failsWithin(LONG).withThrowableThat().withCauseInstanceOf(LeaseException.class);
        await(() -> process.timers().running() == 0);
    }

    /** An actor may ignore a loss that reaches it before the grant does. */
    @Test
    void aLossRightAfterTheGrantIsRepeated() {
        AtomicInteger calls = new AtomicInteger();
        cluster.holdAnswersBack();
        lease(process, "a", "").acquire(why -> calls.incrementAndGet());
        await(() -> isTaken("a"));

        cluster.deliverAnswers();
        process.locks(lease(process, "a", "").getSettings().timeoutSettings()).abandon();

        await(() -> calls.get() > 1);
    }

    @Test
    void aCallbackThatBlocksDelaysNoOtherLease() {
        cluster.holdAnswersBack();
        CompletionStage<Boolean> both = lease(process, "a", "")
                .acquire()
                .thenApply(first ->
                        lease(process, "b", "").acquire().toCompletableFuture().join());

        cluster.deliverAnswers();

        expect(both, true);
    }

    /** The split brain resolver of the other half must not get it. */
    @Test
    void aLeaseThatWasNotReleasedStaysTakenAfterAShutdown() {
        BalsaLease lease = lease(process, "a", "");
        expect(lease.acquire(lost::complete), true);

        process.close();

        assertThat(lost).succeedsWithin(LONG);
        expect(lease(otherProcess, "a", "").acquire(), false);
        assertThat(lease.acquire()).failsWithin(LONG).withThrowableThat().withMessageContaining("closed");
    }

    @Test
    void aBadNameFailsAtOnce() {
        assertThat(lease(process, "", "").acquire())
                .failsWithin(LONG)
                .withThrowableThat()
                .havingCause()
                .isExactlyInstanceOf(LeaseException.class);
    }

    private Leases newProcess() {
        return new Leases((ExtendedActorSystem) KIT.system().classicSystem(), cluster.connection());
    }

    private static BalsaLease lease(Leases leases, String name, String setting) {
        Config config = ConfigFactory.parseString(
                "heartbeat-timeout = 2 m, heartbeat-interval = 30 s, lease-operation-timeout = 1 m\n" + setting);
        return new BalsaLease(LeaseSettings.apply(config, name, "host:7355"), leases);
    }

    private boolean isTaken(String name) {
        try (Coordination shared = Coordination.of(cluster.connection())) {
            return shared.election(name).leader().isPresent();
        }
    }

    private void awaitRenewals(int more) {
        int expected = cluster.renewals() + more;
        await(() -> cluster.renewals() >= expected);
    }

    private static void await(BooleanSupplier condition) {
        KIT.createTestProbe()
                .awaitAssert(LONG, () -> assertThat(condition.getAsBoolean()).isTrue());
    }

    private static void expect(CompletionStage<Boolean> answer, boolean expected) {
        assertThat(answer).succeedsWithin(LONG).isEqualTo(expected);
    }
}
