/**
 * Where Balsa's actors run and log. {@code ActorLog} gives an actor a logger that never waits.
 *
 * <p>The rest are thread pools that run each other's short tasks. A lone command passes a dozen actors on each node,
 * and waking a thread for each of them costs more than their work.
 *
 * <p>When a task wakes an actor of an idle <em>lending</em> pool, its own thread runs that actor afterwards. So the
 * thread that has read from a socket also runs Artery and the raft actor, and the thread that has synced the log also
 * sends the acknowledgement. Pools whose tasks may block never lend them: the journal and the selector. The applier
 * is lent only for a query or a few entries of Balsa's own state machines on the heap.
 * An actor still handles one message at a time, in the order of its mailbox.
 *
 * <p>No task may wait for the user's state machine. So the applier's thread borrows only at the end of a task, when it
 * will call no machine but that of the locks: {@code SharingExecutor.userCodeHasEnded}.
 *
 * <p>A thread that is stuck delays the tasks of other pools only for some milliseconds: {@code Borrower} has the
 * limits. {@code startup.SharedThreads} says which dispatchers take part.
 */
package io.balsa.dispatch;
