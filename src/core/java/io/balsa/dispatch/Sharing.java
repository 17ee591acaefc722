package io.balsa.dispatch;

/** How a pool takes part. The threads of every kind borrow tasks. */
enum Sharing {
    /** Its tasks are short, so threads of other pools may run them. */
    LENDS,
    /** Its tasks may block, so only its own threads run them. */
    KEEPS_TASKS,
    /**
     * The same, and its tasks run the user's state machine. Its thread is never replaced, and borrows only after {@link
     * SharingExecutor#userCodeHasEnded}. It lends only for {@link SharingExecutor#sendBriefWork}.
     */
    RUNS_USER_CODE
}
