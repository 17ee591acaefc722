package io.balsa.persistence.projection;

import java.util.Optional;

/**
 * The key-value store, as the handler of one envelope sees it. Keys are whole keys: {@code sales/tea} is the key {@code
 * tea} of the map {@code sales}. The handler reads its own writes. All of them are stored together with the offset, and
 * only if no key that it has read has changed meanwhile.
 *
 * <p>A handler may read 999 keys and write 999, and all must fit into {@code raft.max-command-size}. The view serves
 * only until the handler returns.
 */
public interface View {
    /** Returns a value, or empty when the key has none. It may wait for the cluster. */
    Optional<String> get(String key);

    /** Stores a value. */
    void put(String key, String value);

    /** Removes a value, if there is one. */
    void remove(String key);

    /**
     * Turns one envelope into changes of the view. It runs on a virtual thread, for one envelope at a time. It runs
     * again if its changes could not be stored, so it must have no other effect, and no state.
     *
     * @param <E> the type of the envelopes
     */
    @FunctionalInterface
    interface Handler<E> {
        /** Handles an envelope. If it throws, its changes are discarded, and the strategy of recovery applies. */
        void process(View view, E envelope);
    }
}
