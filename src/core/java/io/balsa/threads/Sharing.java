package io.balsa.threads;

/** How a pool takes part. The threads of both kinds borrow tasks. */
enum Sharing {
    /** Its tasks are short, so threads of other pools may run them. */
    LENDS,
    /** Its tasks may block, so only its own threads run them. */
    KEEPS_TASKS
}
