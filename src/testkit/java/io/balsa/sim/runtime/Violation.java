package io.balsa.sim.runtime;

import io.balsa.InternalApi;

/** A check has failed in a run. */
@InternalApi
public final class Violation extends AssertionError {
    private static final long serialVersionUID = 1L;

    private final long nanos;
    private final long events;

    public Violation(String rule, String seen) {
        this(rule + ": " + seen, null, "");
    }

    public Violation(String rule, Throwable cause) {
        this(rule + ": " + cause, cause, "");
    }

    /** @param lastEvents follows {@code seen} in the message */
    public Violation(String seen, Throwable cause, String lastEvents) {
        super(seen + lastEvents, cause);
        this.nanos = SimRuntime.current().nanos();
        this.events = SimRuntime.current().events();
    }

    /** When the check failed, in nanoseconds of virtual time since the run began. */
    public long nanos() {
        return nanos;
    }

    /** How many events had happened before. */
    public long events() {
        return events;
    }

    /** The name of the check that failed. */
    public String rule() {
        return innermost().split(":", 2)[0];
    }

    /** The check that failed and the original cause, in one line. */
    public String innermost() {
        Throwable first = this;
        String check = "";
        while (first.getCause() != null) {
            first = first.getCause();
            check = first instanceof Violation && first.getCause() != null ? line(first.getMessage()) : check;
        }
        String seen = first instanceof Violation ? "" : first.getClass().getSimpleName() + ": ";
        return (check.isEmpty() ? "" : check.split(":", 2)[0] + ": ") + seen + line(first.getMessage());
    }

    private static String line(String message) {
        return String.valueOf(message).lines().findFirst().orElse("");
    }
}
