package io.balsa.peers.application;

import io.balsa.peers.run.Orders;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.pekko.projection.HandlerRecoveryStrategy;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.StatusObserver;

/** Tells of each envelope when an offset that covers it has been saved. */
final class SavedOffsets<E> extends StatusObserver<E> {
    private final Queue<E> unsaved = new ConcurrentLinkedQueue<>();
    private final Runnable onSaved;

    SavedOffsets(Runnable onSaved) {
        this.onSaved = onSaved;
    }

    @Override
    public void beforeProcess(ProjectionId id, E envelope) {
        unsaved.add(envelope);
    }

    @Override
    public void offsetProgress(ProjectionId id, E envelope) {
        for (E next = null; next != envelope; onSaved.run()) {
            next = unsaved.remove();
        }
    }

    @Override
    public void failed(ProjectionId id, Throwable cause) {
        Orders.fail("a projection has failed", cause);
    }

    @Override
    public void started(ProjectionId id) {}

    @Override
    public void stopped(ProjectionId id) {}

    @Override
    public void afterProcess(ProjectionId id, E envelope) {}

    @Override
    public void error(ProjectionId id, E envelope, Throwable cause, HandlerRecoveryStrategy strategy) {}
}
