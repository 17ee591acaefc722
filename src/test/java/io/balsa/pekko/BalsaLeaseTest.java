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
@Tag("slow")
final class BalsaLeaseTest {
    private static final ActorTestKit KIT = ActorTestKit.create(ConfigFactory.parseString(LeaseChecksTest.ONE_PEER));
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
        expect(lease.release(), false);
        expect(lease.acquire(), true);
    }

    /** Pekko's singleton ignores a loss that reaches it before the grant does. */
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
