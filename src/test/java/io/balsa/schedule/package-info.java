/**
 * Scenarios for {@code bin/schedules.sh}, which runs real threads under Fray. Fray lets one thread run at a time, and
 * may switch at each lock, atomic operation and volatile field. Time is virtual: a sleep costs nothing, and events
 * within a millisecond or two of each other race.
 *
 * <p>{@link io.balsa.schedule.Scenarios} has the list. A scenario gets a {@link io.balsa.schedule.Run}, takes its
 * choices from that, and must end all threads that it starts. It fails on a broken check, an uncaught exception, an
 * error in the log, a deadlock, or a run without an end. {@code src/test/schedules} has the code that knows Fray.
 */
package io.balsa.schedule;
