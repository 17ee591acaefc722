package io.balsa.spring;

import java.util.regex.Pattern;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Says why the node or the client cannot start, with the names that its settings have in Spring. */
final class StartFailure extends RuntimeException {
    private static final Pattern SETTING = Pattern.compile("(?<![\\w./-])raft\\.(?=[a-z])");
    private static final String ACTION = "Correct the properties or the cause named above. Each property balsa.* is the"
            + " setting raft.* of Balsa's configuration.md, and spring.md has examples.";

    /** @param problem what is wrong, and the next step */
    StartFailure(String problem) {
        super(problem);
    }

    /** @param what the node, or the client */
    StartFailure(String what, RuntimeException cause) {
        super("Balsa cannot start " + what + ":\n\n" + inTermsOfSpring(cause), cause);
    }

    private static String inTermsOfSpring(RuntimeException cause) {
        return SETTING.matcher(cause.getMessage() == null ? cause.toString() : cause.getMessage())
                .replaceAll("balsa.");
    }

    /** Lets Spring Boot print a report instead of a stack trace. Named in {@code spring.factories}. */
    static final class Analyzer extends AbstractFailureAnalyzer<StartFailure> {
        @Override
        protected FailureAnalysis analyze(Throwable root, StartFailure failure) {
            return new FailureAnalysis(failure.getMessage(), ACTION, failure);
        }
    }
}
