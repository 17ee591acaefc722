package io.balsa.machine;

import java.util.function.Supplier;

/**
 * A state machine that says itself whether two replicas have the same state.
 *
 * <p>The members compare the digests of their machines at intervals. A node whose digest differs from that of a
 * majority answers no reads and does not lead, until an operator has refilled it. For any other machine they compare
 * the bytes of its snapshot, and a difference only raises an alarm.
 */
public interface Digestible {

    /**
     * Captures what the digest needs of the current state. Commands wait until this returns, so keep a checksum up to
     * date, or capture an immutable state and leave the work to the function.
     *
     * @return a function that computes the digest; it may be called later and on any thread. Equal states must have
     *     equal digests, in every process and in every version of your program that may run in one cluster
     */
    Supplier<byte[]> digest();
}
