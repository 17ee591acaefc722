/**
 * What the effects of a typed machine's handlers leave behind beside its state: timers, stashed commands with their
 * answers, watched sessions, and events with their readers. This package sees only bytes.
 *
 * <p>All of it is replicated state, in sorted pairs. A machine on the heap has them in a tree, and writes them before
 * its state in a snapshot. A machine on disk has them among its own keys. So one implementation serves both, and a
 * machine that has never used an effect has no pair, and the snapshots that it always had.
 *
 * <p>{@link io.balsa.typed.effect.EffectState} is the door for the machine and its host. Each entry that concerns the
 * effects is one {@code EffectStep}, which calls the handlers and carries out their {@link
 * io.balsa.typed.effect.Action actions} with {@code MachineTimers}, {@code Stash} and {@code EventLog}.
 *
 * <p>The first byte of a key says what a pair is. Snapshots keep these bytes, so they must not change:
 *
 * <pre>
 * h                         the {@code EffectSummary}: counts, sizes, and when something is due next
 * t  due, kind, key         a timer with its record, or the end of a session whose handler has not run
 * d  date, kind, key        a timer that is due at a date
 * y                         the {@code LogDate}
 * k  key                    when the timer of this key is due
 * c  index                  a stashed command
 * q  key, index             its place in the queue of its key
 * a  index                  the answer to a command that was stashed
 * o  index                  that this answer was handed to its client
 * x  due, index             when that command or answer expires
 * s  session, index         a stashed command of a session; with index 0, that the session is watched
 * e  position               an event
 * r  name                   a reader
 * </pre>
 */
package io.balsa.typed.effect;
