package io.balsa.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.delivery.Outcome;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Values that end with their program: it is told of their loss, and a registration comes back. */
final class RegistrationTest extends TwoPrograms {
    @Test
    void aProgramIsToldOfEachLossButNotOfItsOwnClose() throws InterruptedException {
        BlockingQueue<String> losses = new LinkedBlockingQueue<>();
        one.onLost(losses::add);
        for (int i = 0; i < 2; i++) {
            one.map("nodes").putWhileAlive("one", "up");
            SessionLoss.cause(cluster, one);
            assertThat(losses.poll(30, TimeUnit.SECONDS)).isEqualTo("the cluster has ended it");
        }
        one.map("nodes").putWhileAlive("one", "up");

        one.close();

        assertThat(losses).isEmpty();
    }

    @Test
    void aRegistrationComesBackAfterAnOutage() throws InterruptedException {
        one.map("nodes").register("one", "up");
        BlockingQueue<Optional<String>> seen = new LinkedBlockingQueue<>();
        other.map("nodes").watch("one", change -> seen.add(change.value()));
        assertThat(seen.poll()).contains("up");

        cluster.leaveOpeningsUnanswered(2);
        SessionLoss.cause(cluster, one);

        assertThat(seen.poll(30, TimeUnit.SECONDS)).isEmpty();
        assertThat(seen.poll(30, TimeUnit.SECONDS)).contains("up");
    }

    @Test
    void closingRemovesItsOwnValueOnly() {
        SharedMap nodes = one.map("nodes");
        Registration own = nodes.register("own", "up");
        Registration replaced =
                nodes.registerAsync("replaced", "up").toCompletableFuture().join();
        nodes.put("replaced", "by another");
        assertThat(own.isRegistered()).isTrue();

        assertThat(own.closeAsync()).succeedsWithin(LONG);
        assertThat(replaced.closeAsync()).succeedsWithin(LONG);

        assertThat(own.isRegistered()).isFalse();
        assertThat(nodes.entries()).isEqualTo(Map.of("replaced", "by another"));
    }

    @Test
    void anUpdatedValueComesBackAfterAnOutageAndIsRemovedByClosing() throws InterruptedException {
        Registration own = one.map("nodes").register("one", "starting");
        own.update("up");
        BlockingQueue<Optional<String>> seen = new LinkedBlockingQueue<>();
        other.map("nodes").watch("one", change -> seen.add(change.value()));
        assertThat(seen.poll()).contains("up");

        SessionLoss.cause(cluster, one);

        assertThat(seen.poll(30, TimeUnit.SECONDS)).isEmpty();
        assertThat(seen.poll(30, TimeUnit.SECONDS)).contains("up");
        assertThat(own.closeAsync()).succeedsWithin(LONG);
        assertThat(other.map("nodes").entries()).isEmpty();
        assertThatThrownBy(() -> own.update("late")).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void closingWaitsForTheUpdatesThatAreUnderWay() throws InterruptedException {
        TypedMap<Integer> loads = one.map("nodes").as(Integer.class);
        Registration own = loads.register("one", 0);
        cluster.forgetApplied();
        cluster.holdAnswersBack();
        loads.updateAsync(own, 1);
        loads.updateAsync(own, 2);
        assertThat(cluster.hasApplied(1)).isTrue();
        assertThat(own.isRegistered()).isTrue();

        CompletableFuture<Void> closed = own.closeAsync().toCompletableFuture();
        cluster.deliverAnswers();

        assertThat(closed).succeedsWithin(LONG);
        assertThat(other.map("nodes").entries()).isEmpty();
    }

    @Test
    void onlySoManyUpdatesWaitAndNoneBeginsAfterClosing() throws InterruptedException {
        Registration own = one.map("nodes").register("one", "0");
        cluster.forgetApplied();
        cluster.holdAnswersBack();
        List<CompletionStage<Void>> updates = IntStream.rangeClosed(1, 101)
                .mapToObj(load -> own.updateAsync("" + load))
                .toList();
        assertThat(cluster.hasApplied(1)).isTrue();

        assertThat(updates.get(100)).failsWithin(LONG).withThrowableThat().withMessageContaining("100 updates");
        CompletionStage<Void> closed = own.closeAsync();
        cluster.deliverAnswers();

        assertThat(closed).succeedsWithin(LONG);
        assertThat(updates.get(1)).failsWithin(LONG).withThrowableThat().withMessageContaining("closed");
        assertThat(other.map("nodes").entries()).isEmpty();
    }

    @Test
    void closingAfterARefusedUpdateRemovesTheValueBeforeIt() {
        Registration own = one.map("nodes").register("one", "up");
        // The first read waits for the client's check of the format level, which a refusing cluster would not answer.
        assertThat(other.map("nodes").get("one")).contains("up");

        cluster.refuse(Outcome.Refusal.DENIED);
        assertThatThrownBy(() -> own.update("draining")).isInstanceOf(RefusedException.class);
        CompletableFuture<Void> closed = own.closeAsync().toCompletableFuture();
        cluster.serve();

        assertThat(closed).succeedsWithin(LONG);
        assertThat(other.map("nodes").entries()).isEmpty();
    }

    /** As in a rolling restart, where the old process ends after the new one has begun. */
    @Test
    void aRegistrationComesBackWhenAnotherWithTheSameValueIsClosed() throws InterruptedException {
        Registration old = one.map("nodes").register("node-1", "up");
        other.map("nodes").register("node-1", "up");
        BlockingQueue<Optional<String>> seen = new LinkedBlockingQueue<>();
        other.map("nodes").watch("node-1", change -> seen.add(change.value()));
        assertThat(seen.poll()).contains("up");

        old.close();

        assertThat(seen.poll(30, TimeUnit.SECONDS)).isEmpty();
        assertThat(seen.poll(30, TimeUnit.SECONDS)).contains("up");
    }

    @Test
    void aRegistrationThatIsInterruptedAfterSendingIsUnknown() throws InterruptedException {
        cluster.holdAnswersBack();
        OtherThread<Registration> caller =
                OtherThread.calls(() -> one.map("nodes").register("one", "up"));
        assertThat(cluster.hasApplied(1)).isTrue();

        caller.thread().interrupt();

        assertThat(caller.result())
                .failsWithin(LONG)
                .withThrowableThat()
                .withCauseInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void aRegistrationThatWasGivenUpDoesNotStay() throws InterruptedException {
        cluster.holdAnswersBack();
        CompletableFuture<Registration> asked =
                one.map("nodes").registerAsync("one", "up").toCompletableFuture();
        assertThat(cluster.hasApplied(1)).isTrue();

        asked.cancel(false);
        cluster.deliverAnswers();

        assertThat(cluster.hasApplied(1)).isTrue();
        assertThat(other.map("nodes").entries()).isEmpty();
    }
}
