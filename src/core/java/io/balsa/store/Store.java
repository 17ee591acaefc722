package io.balsa.store;

/**
 * The keys and values of one state machine, for a command. The command reads its own writes. No query and no snapshot
 * sees only some of them, however many there are.
 *
 * <p>A stream has the entries of the moment at which it was created, so a command may write while it reads one.
 */
public interface Store extends StoreView {

    /** Stores a value, and replaces an existing one. Both arrays may be empty, and are copied. */
    void put(byte[] key, byte[] value);

    /**
     * Stores the value of a key that has none, such as one with a new number. That spares the read which {@link #put}
     * needs to count the bytes. A node trusts the caller, and would count a replaced value for ever.
     *
     * @throws IllegalStateException in a unit test, when the key has a value
     */
    default void putNew(byte[] key, byte[] value) {
        put(key, value);
    }

    /** Removes a key. Returns whether it had a value. */
    boolean delete(byte[] key);
}
