package io.balsa.sim;

/** A check has failed in a run. */
final class Violation extends AssertionError {
    private static final long serialVersionUID = 1L;

    private final long nanos;
    private final long events;

    Violation(String rule, String seen) {
        this(rule + ": " + seen, null, "");
    }

    Violation(String rule, Throwable cause) {
        this(rule + ": " + cause, cause, "");
    }

    private Violation(String seen, Throwable cause, String lastEvents) {
        super(seen + lastEvents, cause);
        this.nanos = SimRuntime.current().nanos();
        this.events = SimRuntime.current().events();
    }

    /** The failure of a whole run, with its plan and its last events. */
    static Violation of(RunPlan plan, ReadableTrace trace, Throwable failure) {
        return new Violation(plan + "\n", failure, trace.toString());
    }

    /** When the check failed, in nanoseconds of virtual time since the run began. */
    long nanos() {
        return nanos;
    }

    /** How many events had happened before. */
    long events() {
        return events;
    }

    /** The name of the check that failed. */
    String rule() {
        return innermost().split(":", 2)[0];
    }

    /** The check that failed and the original cause, in one line. */
    String innermost() {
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
