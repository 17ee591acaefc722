package io.balsa.typed;

/**
 * An event that a handler has emitted, as a reader gets it.
 *
 * @param position counts the events of the machine, from 1 on. After a restore or a forced recovery it jumps above the
 *     positions of the lost history, as fences do, so that no position names two events. It stays below 2^53
 * @param index of the log's entry at which it was emitted. Several events may have the same
 * @param time the log time of that entry, in milliseconds
 * @param version of the machine that has emitted it
 * @param value the record that the handler has given to {@code thenEmit}
 * @param <E> the type of the events
 */
public record Event<E>(long position, long index, long time, int version, E value) {}
