package io.balsa.persistence.projection;

import io.balsa.coordination.Transaction;
import io.balsa.persistence.projection.ProjectionRecord.Reached;
import java.util.Optional;
import java.util.function.Consumer;

/** The right of one attempt of an instance to write its projection. It ends with any change that others make. */
final class Ownership<O> {
    private final OffsetStore<O> store;
    private final Runnable onSaved;
    private ProjectionRecord progress;
    private String json;

    Ownership(OffsetStore<O> store, String json, Runnable onSaved) {
        this.onSaved = onSaved;
        this.store = store;
        this.progress = ProjectionRecord.of(store.key(), json);
        this.json = json;
    }

    synchronized ProjectionRecord progress() {
        return progress;
    }

    /**
     * Stores an offset in one transaction with other changes.
     *
     * @return false if one of their conditions does not hold
     * @throws IllegalStateException when the claim has ended
     */
    synchronized boolean advance(Reached reached, Consumer<Transaction> changes) {
        ProjectionRecord next = new ProjectionRecord(Optional.of(reached), progress.paused(), progress.owner());
        String nextJson = next.json();
        Transaction all = store.transaction().ifEquals(store.key(), json).put(store.key(), nextJson);
        changes.accept(all);
        if (all.commit()) {
            progress = next;
            json = nextJson;
            onSaved.run();
            return true;
        } else if (store.json().equals(Optional.of(json))) {
            return false;
        }
        throw replaced(store);
    }

    static IllegalStateException replaced(OffsetStore<?> store) {
        return new IllegalStateException("another instance has taken over the projection "
                + store.id().id() + ", or its offset was changed. Run each ProjectionId only once");
    }
}
