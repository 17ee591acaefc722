/**
 * State machines whose commands, queries, replies and state are records of the program. It is a layer over {@link
 * io.balsa.machine.StateMachine}: the log, the sessions and the snapshots see only bytes.
 *
 * <p>A program extends {@link io.balsa.typed.TypedMachine}, names its {@link io.balsa.typed.Handlers}, and asks through
 * a {@link io.balsa.typed.TypedClient}. {@link io.balsa.typed.Codecs} turn the records into bytes. These bytes are in
 * logs and snapshots, so they must not change:
 *
 * <pre>
 * command, query   the simple name of its record, a blank, and the record:  Transfer {"amount":5,"from":"a","to":"b"}
 * reply            "+" and the reply, or "+" alone for Void:                +true
 * refusal          "-", the version that runs, a blank, and a fixed text
 * snapshot         the state, after its timers and events if it has any; see {@link io.balsa.typed.effect}
 * timer, event     as a command
 * </pre>
 *
 * <p>A {@link io.balsa.typed.TypedDiskMachine} has the same requests and replies, and its state in the {@link
 * io.balsa.typed.Table tables} of a {@link io.balsa.store.Store}. There a key is the name of its table, a zero byte and
 * the bytes of {@code KeyFormat}. Both kinds of machines find their handlers in {@code HandlerTables}.
 *
 * <p>A name only chooses among the records that the machine has handlers for. No class is loaded by a name in the
 * bytes.
 */
package io.balsa.typed;
