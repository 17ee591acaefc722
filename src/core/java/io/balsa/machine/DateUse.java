package io.balsa.machine;

import io.balsa.InternalApi;
import java.util.Comparator;
import java.util.stream.Stream;

/** How far a state machine depends on the date, in ascending order. */
@InternalApi
public enum DateUse {
    NONE,

    /** It has timers or events, which can do without a date for a while. */
    KEEPS,

    /** A handler takes the date. */
    READS;

    /** Returns the most that any version of these state machines needs. */
    public static DateUse of(StateMachine machines) {
        return most(HostedMachines.of(machines).all(HostedMachine::withSchemas).stream()
                .map(SchemaMachine::useOfDateStamps));
    }

    public static DateUse most(Stream<DateUse> uses) {
        return uses.max(Comparator.naturalOrder()).orElse(NONE);
    }
}
