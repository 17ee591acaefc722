package io.balsa.sim.server;

import io.balsa.InternalApi;
import io.balsa.model.NodeId;
import io.balsa.sim.runtime.SimRuntime;
import io.balsa.sim.runtime.Violation;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The checks that every run has, also that of a user: no process ends by itself, and traffic is limited. */
@InternalApi
public final class BasicChecks {
    /**
     * Events in a second of virtual time. Usually there are some 3,000; with more than this, servers keep each other
     * busy for nothing.
     */
    private static final long MAX_EVENTS_PER_SECOND = 50_000;

    private static final long EVENTS_AT_THE_START = 200_000;

    private Optional<Violation> firstViolation = Optional.empty();

    /** Keeps a violation that was found inside an actor, to be thrown after the event, where no actor can catch it. */
    public void report(Violation violation) {
        if (firstViolation.isEmpty()) {
            firstViolation = Optional.of(violation);
        }
    }

    /** Reports that a process has ended, although no fault has made it. */
    public void reportEnd(NodeId server, Optional<Throwable> cause) {
        Throwable why = cause.orElseGet(() -> new IllegalStateException("without a cause"));
        report(new Violation(server + " ended by itself", why));
    }

    /** Must run after every event. Throws the first violation that was reported. */
    public void check() {
        firstViolation.ifPresent(violation -> {
            throw violation;
        });
        long seconds = TimeUnit.NANOSECONDS.toSeconds(SimRuntime.current().nanos());
        long events = SimRuntime.current().events();
        if (events > EVENTS_AT_THE_START + seconds * MAX_EVENTS_PER_SECOND) {
            throw new Violation("Traffic is limited", events + " events in " + seconds + " s");
        }
    }
}
