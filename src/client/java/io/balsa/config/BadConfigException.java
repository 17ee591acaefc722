package io.balsa.config;

import com.typesafe.config.ConfigOrigin;
import io.balsa.InternalApi;
import java.util.List;

/**
 * A configuration with which a node cannot start. The node's process then ends with exit code 6. The message lists
 * every problem on a line of its own, with file and line number.
 */
public final class BadConfigException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient List<Problem> problems;

    BadConfigException(List<Problem> found) {
        super(table(found));
        this.problems = found.stream().sorted().toList();
    }

    /** Creates the exception for one problem that was found outside this package. */
    @InternalApi
    public static BadConfigException of(ConfigOrigin origin, String text) {
        return new BadConfigException(List.of(Problem.at(origin, text)));
    }

    /** Returns all problems, sorted by file and line. */
    public List<Problem> problems() {
        return problems;
    }

    /** Formats the problems as two aligned columns: place and text. */
    private static String table(List<Problem> found) {
        int width = found.stream()
                .mapToInt(problem -> problem.place().length())
                .max()
                .orElse(0);
        StringBuilder lines = new StringBuilder();
        for (Problem problem : found.stream().sorted().toList()) {
            String place = problem.place();
            lines.append(lines.isEmpty() ? "" : "\n").append(place);
            lines.append(" ".repeat(width - place.length() + 1)).append(problem.text());
        }
        return lines.toString();
    }
}
