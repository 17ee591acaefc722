package io.balsa.typed.protocol;

import io.balsa.InternalApi;

/**
 * Names a stashed command.
 *
 * @param index of the command in the log
 * @param time the log time of its entry. A restored cluster uses an index again, but hardly in the same millisecond
 */
@InternalApi
public record Ticket(long index, long time) {}
