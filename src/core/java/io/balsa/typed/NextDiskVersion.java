package io.balsa.typed;

import io.balsa.store.Store;
import java.util.Objects;

/**
 * Is for a {@link TypedDiskMachine} what {@link NextVersion} is for a state machine on the heap. It also inherits the
 * tables. Declare one again to use it in a new handler, with the same types, because the inherited handlers use it too.
 * To change those types, see {@link DiskHandlers#after}.
 */
public abstract class NextDiskVersion extends TypedDiskMachine {
    private final TypedDiskMachine previous;

    /**
     * Follows a version.
     *
     * @param previous a new object of the class that the cluster runs now, unchanged
     */
    protected NextDiskVersion(TypedDiskMachine previous) {
        this.previous = Objects.requireNonNull(previous, "previous");
    }

    /** Fills new tables at the upgrade, under the rules of {@link DiskHandlers#after}. By default it does nothing. */
    protected void migrate(Store store) {}

    /** Returns those of the previous version, unless this is overridden. */
    @Override
    protected Codecs codecs() {
        return previous.codecs();
    }

    @Override
    final DiskHandlers allHandlers() {
        DiskHandlers all = handlers().inheriting(previous, this::migrate);
        inheritTables(previous);
        return all;
    }
}
