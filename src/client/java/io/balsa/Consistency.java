package io.balsa;

/** How up to date the answer to a query must be. Stronger guarantees cost more. */
public enum Consistency {
    /**
     * The answer includes every write that was acknowledged before the query was sent. Costs one round of messages
     * between the leader and a majority (§8).
     */
    LINEARIZABLE,
    /**
     * The same guarantee without the round of messages, while the leader holds a lease (thesis §6.4.1). It holds only
     * as long as no server's clock gains or loses more than {@code raft.read.clock-drift-percent}.
     */
    LEASE,
    /**
     * Any node answers immediately from the state it has applied. The answer may be arbitrarily old, unless a maximum
     * age is given.
     */
    STALE
}
