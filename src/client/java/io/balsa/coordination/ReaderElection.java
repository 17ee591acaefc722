package io.balsa.coordination;

import io.balsa.client.KeptSession;
import io.balsa.client.RefusedException;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.lock.protocol.LockProtocol;
import io.balsa.threads.Waits;
import io.balsa.typed.TypedClient;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * The {@link Election} among the instances of one reader, without a thread that waits. It takes place in the group of
 * the events, so it is available whenever they are. For a set it takes place in the main group.
 */
final class ReaderElection {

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
        return resign().thenCompose(done -> acquire().exceptionally(this::readUnelected));
    }

    private CompletionStage<Void> acquire() {
        CompletionStage<Optional<Held>> waiting = Acquisition.within(
                        Acquisition.FOREVER, context, wanted, Acquisition.Patience.FOR_PERMITS)
                .start();
        campaign = waiting;
        return waiting.thenAccept(held -> term = held.map(own -> own.onLost(onLost)));
    }

    /** A node in the actor system of a program may have no locks. Nothing is lost if several instances read then. */
    private Void readUnelected(Throwable failure) {
        if (Waits.causeOf(failure) instanceof RefusedException refused && refused.refusal() == Refusal.UNSUPPORTED) {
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
