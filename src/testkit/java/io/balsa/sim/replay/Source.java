package io.balsa.sim.replay;

/** What a machine must not read, because it can differ between nodes or runs. Each has the words of its report. */
enum Source {
    CLOCK("the clock", Cause.CLOCK.advice),
    TIME_ZONE("the default time zone", Cause.TIME_ZONE.advice),
    LOCALE("the default locale", Cause.LOCALE.advice),
    CHARSET("the default charset", "Name the charset, such as StandardCharsets.UTF_8."),
    LINE_SEPARATOR("the line separator of the host", "Write \"\\n\"."),
    PROPERTY("the system property", Source.SEND_IT),
    PROPERTIES("the system properties", Source.SEND_IT),
    VARIABLE("the environment variable", Source.SEND_IT),
    VARIABLES("the environment variables", Source.SEND_IT),
    RANDOM("a random number", "Let the client put it into the command, or seed a Random with the index in the Origin."),
    HOST("a fact about its host or process", Source.SEND_IT),
    FILE("the file", "Let a command bring the content, and keep it in the state.");

    private static final String SEND_IT = "Make the value a constant, or let a command put it into the state.";

    final String words;
    final String advice;

    Source(String words, String advice) {
        this.words = words;
        this.advice = advice;
    }

    /** Whether a read is allowed by the name of what is read, and not by the method that reads it. */
    boolean isAllowedBySubject() {
        return this == PROPERTY || this == VARIABLE;
    }

    /** Whether the subject of a read completes the {@link #words}. */
    boolean namesSubject() {
        return isAllowedBySubject() || this == FILE;
    }
}
