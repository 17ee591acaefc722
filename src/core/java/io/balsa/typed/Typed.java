package io.balsa.typed;

import io.balsa.InternalApi;
import io.balsa.machine.SchemaMachine;
import java.util.Optional;

/** A {@link TypedMachine} or a {@link TypedDiskMachine}, for code that turns their requests into bytes and back. */
@InternalApi
public interface Typed extends SchemaMachine {

    /** See {@link TypedMachine#encode(Command)}. */
    byte[] encode(Command<?> command);

    /** See {@link TypedMachine#encode(Query)}. */
    byte[] encode(Query<?> query);

    /** See {@link TypedMachine#decode}. */
    Optional<Command<?>> decode(byte[] command);

    /** Only the thread that applies commands may use the result. */
    TypedInspection inspectForTestKit();
}
