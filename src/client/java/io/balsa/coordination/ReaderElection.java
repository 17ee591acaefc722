package io.balsa.coordination;

import io.balsa.client.KeptSession;
import io.balsa.client.RefusedException;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.lock.LockProtocol;
import io.balsa.threads.Waits;
import io.balsa.typed.TypedClient;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * The {@link Election} among the instances of one reader, without a thread that waits. It takes place in the group of
 * the events, so it is available whenever they are. For a set it takes place in the main group.
 */
final class ReaderElection {
    /** How long an instance waits for the last node of a new cluster, before which there are no locks. */
    private static final Duration BOOTSTRAP = Duration.ofSeconds(30);

    private final long bootstrapUntil;
    private final Context context;
    private final Wanted wanted;
    private final Consumer<String> onLost;
    private final Consumer<RefusedException> onRefused;
    private volatile CompletionStage<?> campaign = CompletableFuture.completedFuture(null);
    private volatile Optional<Held> term = Optional.empty();

    /** Until when this instance reads without an election. */
    private volatile long unelectedUntil;

    /** @param onRefused is told why this instance reads without an election */
    ReaderElection(TypedClient client, String reader, Consumer<String> onLost, Consumer<RefusedException> onRefused) {
        String name = LockProtocol.OF_READERS
                + client.set().map(set -> set + ":").orElse("")
                + client.machineName().map(machine -> machine + "/").orElse("")
                + reader;
        this.context = new Context(client.connection(), Coordination.TIME_TO_LIVE, Coordination.TIME_TO_LIVE);
        this.wanted = Wanted.of(name, 1, 1, context.environment().processName());
        this.bootstrapUntil = context.timers().deadline(BOOTSTRAP);
        this.unelectedUntil = context.timers().nanos();
        this.onLost = onLost;
        this.onRefused = onRefused;
        context.session().logNoLoss();
    }

    /** Returns whether this instance may begin to handle an event. */
    boolean isActive() {
        return term.map(Held::isHeld).orElseGet(() -> !context.timers().hasPassed(unelectedUntil));
    }

    /** Completes when a term begins. Fails as the requests of a connection do. */
    CompletionStage<Void> campaign() {
        CompletionStage<Void> won = resign().thenCompose(
                        done -> context.ofProgram().runtime().requireNamedMachines())
                .thenCompose(known -> acquire().exceptionally(this::readUnelected));
        return context.timers().hasPassed(bootstrapUntil) ? won.exceptionally(this::readUnelected) : won;
    }

    private CompletionStage<Void> acquire() {
        CompletionStage<Optional<Held>> waiting = Acquisition.within(
                        Acquisition.FOREVER, context, wanted, Acquisition.Patience.FOR_PERMITS)
                .start();
        campaign = waiting;
        return waiting.thenAccept(held -> term = held.map(own -> own.onLost(onLost)));
    }

    /**
     * A cluster holds no election if it has no locks, or if it is full below format level 6.
     * Nothing is lost if several instances read then, and only they can free the quota.
     */
    private Void readUnelected(Throwable failure) {
        if (Waits.causeOf(failure) instanceof RefusedException refused
                && (refused.refusal() == Refusal.UNSUPPORTED || refused.refusal() == Refusal.QUOTA)) {
            unelectedUntil = context.timers().deadline(Coordination.TIME_TO_LIVE);
            onRefused.accept(refused);
            return null;
        }
        throw Operation.unchecked(failure);
    }

    /** Ends the term, if there is one. The stage does not fail. */
    CompletionStage<Void> resign() {
        Optional<Held> last = term;
        term = Optional.empty();
        return last.map(Held::closeAsync).orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    /** Stops waiting for a term. One that has begun goes on. */
    void endCampaign() {
        campaign.toCompletableFuture().cancel(false);
    }

    /** Leaves the election for good. */
    CompletionStage<?> leave() {
        return KeptSession.closeInCluster(context.session().abandon(KeptSession.CLOSED));
    }
}
