package io.balsa;

/**
 * The result of a command or a query.
 *
 * @param index index of the command in the log, starting at 1; for a query, the last index that was applied to the
 *     queried state
 * @param reply reply of the state machine. Do not change it: a server in this process may keep the same array to answer
 *     retries of the command
 */
public record Applied(long index, byte[] reply) {}
