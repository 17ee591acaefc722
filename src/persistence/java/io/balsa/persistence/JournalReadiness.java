package io.balsa.persistence;

import io.balsa.persistence.machine.HistoryRequests.ReadHighest;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;

/**
 * A readiness check for Pekko Management, which holds while entities can recover. Name this class under {@code
 * pekko.management.health-checks.readiness-checks}.
 */
public final class JournalReadiness implements Supplier<CompletionStage<Boolean>> {
    private final JournalClient client;

    /** Pekko Management calls this constructor. */
    public JournalReadiness(ActorSystem system) {
        this.client = JournalClient.of(system);
    }

    /** Reads through the leader. Without one, the stage completes with false after {@code raft.client.timeout}. */
    @Override
    public CompletionStage<Boolean> get() {
        return client.read(new ReadHighest("")).handle((highest, failure) -> failure == null);
    }
}
