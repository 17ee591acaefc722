package io.balsa.threads;

/** How a pool takes part. The threads of every kind borrow tasks. */
enum Sharing {
    /** Its tasks are short, so threads of other pools may run them. */
    LENDS,
    /** Its tasks may block, so only its own threads run them. */
    KEEPS_TASKS,
    /** The same, and its tasks must always run on one thread. So they wait when a borrowed task keeps that thread. */
    KEEPS_THREAD
}
