package io.balsa;

/**
 * The result of a command or a query.
 *
 * @param index index of the command in the log, from 1 on; for a query, the last index that was applied to the
 *     queried state
 * @param reply reply of the state machine. Do not change it: a server in this process may keep the same array to answer
 *     repetitions of the command
 */
public record Applied(long index, byte[] reply) {}
