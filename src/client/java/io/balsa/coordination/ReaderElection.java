package io.balsa.coordination;

import io.balsa.client.KeptSession;
import io.balsa.lock.LockProtocol;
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
    private volatile CompletionStage<?> campaign = CompletableFuture.completedFuture(null);
    private volatile Optional<Held> term = Optional.empty();

    ReaderElection(TypedClient client, String reader, Consumer<String> onLost) {
        String name = LockProtocol.OF_READERS
                + client.set().map(set -> set + ":").orElse("")
                + client.machineName().map(machine -> machine + "/").orElse("")
                + reader;
        this.context = new Context(client.connection(), Coordination.TIME_TO_LIVE, Coordination.TIME_TO_LIVE);
        this.wanted = Wanted.of(name, 1, 1, context.environment().processName());
        this.onLost = onLost;
        context.session().logNoLoss();
    }

    /** Returns whether this instance may begin to handle an event. */
    boolean isActive() {
        return term.filter(Held::isHeld).isPresent();
    }

    /** Completes when a term begins. Fails as the requests of a connection do. */
    CompletionStage<Void> campaign() {
        return resign().thenCompose(done -> acquire());
    }

    private CompletionStage<Void> acquire() {
        CompletionStage<Optional<Held>> waiting = Acquisition.within(
                        Acquisition.FOREVER, context, wanted, Acquisition.Patience.FOR_PERMITS)
                .start();
        campaign = waiting;
        return waiting.thenAccept(held -> term = held.map(own -> own.onLost(onLost)));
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
