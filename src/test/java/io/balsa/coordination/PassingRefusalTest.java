package io.balsa.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.KeptSession;
import io.balsa.client.RefusedException;
import io.balsa.client.delivery.Outcome.Refusal;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A proxy or a node refuses the client for a while. What is meant to last goes on, or the program is told. */
@Tag("long")
final class PassingRefusalTest extends TwoPrograms {
    @ParameterizedTest
    @EnumSource(names = {"DENIED", "FOREIGN"})
    void aReleaseGoesOn(Refusal refusal) throws InterruptedException {
        Held held = one.lock("l").acquire(LONG);
        cluster.refuse(refusal);

        CompletionStage<Void> released = held.closeAsync();
        cluster.serveAfterRefusals(1);

        assertThat(released).succeedsWithin(LONG);
        assertThat(other.lock("l").tryAcquire()).isPresent();
    }

    @Test
    void theRemovalOfARegistrationGoesOn() throws InterruptedException {
        Registration registration = one.map("m").register("k", "up");
        assertThat(cluster.isAsked(1)).isTrue();
        cluster.refuse(Refusal.DENIED);

        CompletionStage<Void> removed = registration.closeAsync();
        cluster.serveAfterRefusals(2);

        assertThat(removed).succeedsWithin(LONG);
        assertThat(other.map("m").entries()).isEmpty();
    }

    @Test
    void aRegistrationStillComesBack() throws InterruptedException {
        one.map("m").register("k", "up");
        assertThat(cluster.isAsked(1)).isTrue();
        cluster.refuse(Refusal.DENIED);
        cluster.serveAfterRefusals(2);
        BlockingQueue<Optional<String>> seen = new LinkedBlockingQueue<>();
        other.map("m").watch("k", change -> seen.add(change.value()));

        other.map("m").remove("k");

        assertThat(seen.poll()).contains("up");
        assertThat(seen.poll(30, TimeUnit.SECONDS)).isEmpty();
        assertThat(seen.poll(30, TimeUnit.SECONDS)).contains("up");
    }

    @ParameterizedTest
    @EnumSource(names = {"DENIED", "FOREIGN", "TOO_LARGE"})
    void aWatchGoesOn(Refusal refusal) throws InterruptedException {
        CompletableFuture<Optional<String>> seen = new CompletableFuture<>();
        one.map("m").watch("k", change -> seen.complete(change.value()));
        assertThat(cluster.isAsked(2)).isTrue();
        cluster.refuse(refusal);
        cluster.serveAfterRefusals(1);

        other.map("m").put("k", "v");

        assertThat(seen).succeedsWithin(LONG).isEqualTo(Optional.of("v"));
    }

    @Test
    void aWaiterKeepsItsPlace() throws InterruptedException {
        Held held = other.lock("l").acquire(LONG);
        CompletionStage<Held> waiter = one.lock("l").acquireAsync(LONG);
        assertThat(cluster.isAsked(1)).isTrue();
        cluster.refuse(Refusal.DENIED);
        cluster.serveAfterRefusals(1);

        held.close();

        assertThat(waiter).succeedsWithin(LONG);
    }

    @Test
    void aCandidateIsElectedAfterwards() throws InterruptedException {
        CompletableFuture<Election.Term> elected = new CompletableFuture<>();
        cluster.refuse(Refusal.DENIED);

        one.election("e").join("one", elected::complete, reason -> {});
        cluster.serveAfterRefusals(1);

        assertThat(elected).succeedsWithin(LONG);
    }

    @Test
    void theEndOfACoordinationGoesOn() throws InterruptedException {
        one.lock("l").acquire(LONG);
        cluster.refuse(Refusal.DENIED);

        one.closeAsync();
        cluster.serveAfterRefusals(1);

        assertThat(other.lock("l").acquire(LONG).isHeld()).isTrue();
    }

    @Test
    void theEndOfASessionGoesOn() throws InterruptedException {
        KeptSession session =
                KeptSession.open(client, LONG).toCompletableFuture().join();
        cluster.refuse(Refusal.DENIED);

        CompletionStage<Long> closed = session.closeWithoutWaiting();
        cluster.serveAfterRefusals(1);

        assertThat(closed).succeedsWithin(LONG);
    }

    @Test
    void aNewRequestIsToldAtOnce() {
        one.lock("first").acquire(LONG);
        cluster.refuse(Refusal.DENIED);

        assertThatThrownBy(() -> one.lock("l").acquire(LONG)).isInstanceOf(RefusedException.class);
        cluster.serve();

        assertThat(one.lock("l").tryAcquire()).isPresent();
    }

    /** Each release would be repeated as long as the refusal lasts, and a program may ask in a loop. */
    @Test
    void aRefusedRequestForALockLeavesNoReleaseBehind() {
        one.lock("first").acquire(LONG);
        cluster.refuse(Refusal.DENIED);

        assertThatThrownBy(() -> one.lock("l").tryAcquire()).isInstanceOf(RefusedException.class);
        assertThatThrownBy(() -> one.lock("l").tryAcquire()).isInstanceOf(RefusedException.class);
        cluster.serve();

        assertThat(cluster.refusals()).isEqualTo(2);
    }

    /** A late removal could hit the equal value of the next attempt. */
    @Test
    void aRefusedRegistrationLeavesNoRemovalBehind() {
        one.lock("first").acquire(LONG);
        cluster.refuse(Refusal.DENIED);

        assertThatThrownBy(() -> one.map("m").register("k", "up")).isInstanceOf(RefusedException.class);
        assertThatThrownBy(() -> one.map("m").register("k", "up")).isInstanceOf(RefusedException.class);
        cluster.serve();

        assertThat(cluster.refusals()).isEqualTo(2);
    }

    @Test
    void aRefusalThatLastsIsNamedInTheLossOfTheSession() {
        CompletableFuture<String> lost = new CompletableFuture<>();
        try (Coordination brief = Coordination.of(client, Duration.ofSeconds(2))) {
            brief.lock("l").acquire(LONG).onLost(lost::complete);

            cluster.refuse(Refusal.DENIED);

            assertThat(lost).succeedsWithin(LONG).isEqualTo("it could not be renewed in time: the test refuses it");
        }
        cluster.serve();
    }
}
