package io.balsa.persistence.projection;

import io.balsa.coordination.Transaction;
import io.balsa.persistence.projection.ProjectionRecord.Reached;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs the handler of a view, and stores the changes of several envelopes with their offset in one transaction.
 *
 * <p>Reads come from the values that the last transactions have seen. Each is a condition of the next transaction. If
 * one does not hold, because another projection or a program has written that key, the envelopes are handled again.
 */
final class ViewWriter<O, E> {
    /** The most characters of the values that are remembered. */
    private static final int MOST_KNOWN = 1024 * 1024;

    private static final int MOST_CONFLICTS = 1000;

    private final OffsetStore<O> store;
    private final Ownership<O> claim;
    private final View.Handler<E> handler;
    private final Function<E, Reached> offsets;
    private final long commandBytes;

    /** The envelopes whose changes are pending. */
    private final List<E> handled = new ArrayList<>();

    private Changes pending = new Changes();
    private Changes known = new Changes();

    /** The last envelope, if its handler has thrown. The strategy of recovery may skip it. */
    private E failed;

    /** A failure of the store ends the attempt, so that no strategy of recovery skips an envelope because of it. */
    private Throwable broken;

    /** @param commandBytes the most that a transaction may have */
    ViewWriter(
            OffsetStore<O> store,
            Ownership<O> claim,
            View.Handler<E> handler,
            Function<E, Reached> offsets,
            long commandBytes) {
        this.store = store;
        this.claim = claim;
        this.handler = handler;
        this.offsets = offsets;
        this.commandBytes = commandBytes;
    }

    synchronized void process(E envelope) {
        failed = envelope;
        Changes changes = handleOnCurrentValues(envelope);
        if (!handled.isEmpty() && !pending.fitWith(changes, commandBytes)) {
            commit(handled.getLast());
            changes = handleOnCurrentValues(envelope);
        }
        pending.addAll(changes);
        handled.add(envelope);
        failed = null;
    }

    /** A handler may throw because a remembered value is stale. Its failure counts only on current values. */
    private Changes handleOnCurrentValues(E envelope) {
        Optional<Changes> changes = tryToHandle(envelope);
        for (int conflicts = 0; changes.isEmpty(); conflicts++) {
            forgetValues(conflicts);
            changes = tryToHandle(envelope);
        }
        return changes.get();
    }

    private Optional<Changes> tryToHandle(E envelope) {
        Changes changes = new Changes();
        try {
            return Optional.of(handle(envelope, changes));
        } catch (Throwable failure) { // a handler in Scala may throw any
            if (wereCurrent(changes)) {
                throw failure;
            }
            return Optional.empty();
        }
    }

    private boolean wereCurrent(Changes changes) {
        Transaction check = store.transaction();
        changes.requireReads(check);
        return (handled.isEmpty() || commit(handled.getLast()) == 0) && ofStore(check::commit);
    }

    /**
     * Stores all that is pending. Pekko calls this for an envelope that it has finished, by which time later ones may
     * be handled too.
     */
    synchronized void finish(E finished) {
        requireIntact();
        if (finished == failed) {
            commit(finished);
        } else if (!handled.isEmpty()) {
            commit(handled.getLast());
        }
    }

    /** Returns how often the pending envelopes had to be handled again. */
    private int commit(E last) {
        return ofStore(() -> {
            int conflicts = 0;
            for (; !claim.advance(offsets.apply(last), pending::addTo); conflicts++) {
                forgetValues(conflicts);
                pending = new Changes();
                handled.forEach(envelope -> pending.addAll(handle(envelope, new Changes())));
            }
            if (known.characters() > MOST_KNOWN) {
                known = new Changes();
            }
            pending.tell(known);
            pending = new Changes();
            handled.clear();
            return conflicts;
        });
    }

    private void forgetValues(int conflicts) {
        known = new Changes();
        if (conflicts == MOST_CONFLICTS) {
            broken = new IllegalStateException("others keep changing the keys that the projection "
                    + store.id().id() + " reads: give each of its instances keys of its own");
        }
        requireIntact();
    }

    private Changes handle(E envelope, Changes changes) {
        requireIntact();
        EnvelopeView view = new EnvelopeView(changes);
        try {
            handler.process(view, envelope);
        } finally {
            view.isOver = true;
        }
        requireIntact();
        changes.requireWithin(commandBytes);
        return changes;
    }

    private <T> T ofStore(Supplier<T> request) {
        requireIntact();
        try {
            return request.get();
        } catch (Throwable failure) {
            broken = failure;
            throw failure;
        }
    }

    private void requireIntact() {
        if (broken != null) {
            throw new IllegalStateException("the view cannot be stored, so the projection restarts: " + broken, broken);
        }
    }

    private final class EnvelopeView implements View {
        private final Changes own;
        private volatile boolean isOver;

        EnvelopeView(Changes own) {
            this.own = own;
        }

        @Override
        public Optional<String> get(String key) {
            return own.find(checked(key)).or(() -> pending.find(key)).orElseGet(() -> {
                own.requireRoomFor(key, false);
                Optional<String> value = known.find(key).orElseGet(() -> ofStore(() -> store.get(key)));
                own.read(key, value);
                return value;
            });
        }

        @Override
        public void put(String key, String value) {
            write(key, Optional.of(Objects.requireNonNull(value, "a value must not be null; use remove")));
        }

        @Override
        public void remove(String key) {
            write(key, Optional.empty());
        }

        private void write(String key, Optional<String> value) {
            own.requireRoomFor(checked(key), true);
            own.write(key, value);
        }

        private String checked(String key) {
            if (isOver) {
                throw new IllegalStateException("a view serves only until its handler returns: keep it nowhere");
            } else if (key.indexOf('/') < 1
                    || key.startsWith(OffsetStore.PROGRESS + "/")
                    || key.startsWith(OffsetStore.INSTANCES + "/")) {
                throw new IllegalArgumentException("a view cannot have the key " + key
                        + ": begin it with the name of one of your maps and a slash, as in sales/tea");
            }
            return key;
        }
    }
}
