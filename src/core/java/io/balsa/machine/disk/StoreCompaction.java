package io.balsa.machine.disk;

import io.balsa.machine.context.ApplierContext;
import io.balsa.machine.context.Task;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.StorageException;
import io.balsa.storage.StorageFullException;
import io.balsa.store.Engine;
import io.balsa.store.Engine.Progress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;

/**
 * Drives the engine's compaction for a purge to its end, in the background. It gives up with an obstacle when the
 * compaction stands still for too long, even if the engine's call never returns.
 */
final class StoreCompaction {
    /** Other shards get their turn in this pause. */
    private static final Duration PAUSE = Duration.ofMillis(50);

    /** How long one step may take, besides the wait for the longest query. */
    private static final Duration LONGEST_STEP = Duration.ofMinutes(10);

    private static final String SLOW_DISK = "its disk is too slow or hangs; check the disk, and restart the node";

    private final ApplierContext context;
    private final Engine.Compaction compaction;
    private final Consumer<Optional<String>> then;
    private final Duration limit;
    private final Task attempt = new Task(this::attempt);
    private final Task giveUp = new Task(this::giveUp);
    private Progress last = Progress.ADVANCED;
    private boolean hasEnded;

    /** @param then gets the obstacle, if there was one, once and on the applier's thread */
    StoreCompaction(ApplierContext context, Engine.Compaction compaction, Consumer<Optional<String>> then) {
        this.context = context;
        this.compaction = compaction;
        this.then = then;
        this.limit = LONGEST_STEP.plus(context.parts().disk().settings().maxQueryTime());
    }

    void start() {
        context.timers().startSingleTimer(giveUp, limit);
        attempt();
    }

    private void attempt() {
        context.inBackground(() -> {
            try {
                Progress progress = compaction.attempt();
                return () -> onProgress(progress);
            } catch (StorageFullException | CorruptionException | StorageException | CancellationException e) {
                return () -> end(Optional.of(e.getMessage())); // the host deals with a failure of the engine
            }
        });
    }

    private void onProgress(Progress progress) {
        last = progress;
        if (hasEnded || progress == Progress.DONE) {
            end(Optional.empty());
            return;
        }
        if (progress == Progress.ADVANCED) {
            context.timers().startSingleTimer(giveUp, limit);
        }
        context.timers().startSingleTimer(attempt, PAUSE);
    }

    private void giveUp() {
        String cause = switch (last) {
            case DONE, ADVANCED, AWAITS_WRITES -> SLOW_DISK;
            case AWAITS_READER ->
                "a query still reads the old state; restart the node, and fix a query that never returns";
            case AWAITS_TURN -> "another shard is still rewriting its files; if none ends, " + SLOW_DISK;
            case AWAITS_DELETION -> "the engine keeps its old files; restart the node, which deletes them";
        };
        end(Optional.of("rewriting the state on disk has stood still for " + limit.toMinutes() + " minutes: " + cause));
    }

    private void end(Optional<String> obstacle) {
        if (!hasEnded) {
            hasEnded = true;
            context.timers().cancel(giveUp);
            context.timers().cancel(attempt);
            then.accept(obstacle);
        }
    }
}
