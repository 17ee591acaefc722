package io.balsa.config;

import com.typesafe.config.ConfigOrigin;
import java.nio.file.Path;

/**
 * One problem in a configuration.
 *
 * @param file the file as the user has named it, or a description of another source; never empty
 * @param line the line in that file, counted from 1; 0 when the problem has no line
 * @param text the key, what is wrong with it, and how to correct it
 */
public record Problem(String file, int line, String text) implements Comparable<Problem> {

    /** Creates a problem at the origin of a value. */
    public static Problem at(ConfigOrigin origin, String text) {
        return new Problem(source(origin), Math.max(origin.lineNumber(), 0), text);
    }

    /** Returns file and line in the form {@code FILE:LINE}. */
    public String place() {
        return line == 0 ? file : file + ":" + line;
    }

    /** Sorts by file, then by line. */
    @Override
    public int compareTo(Problem other) {
        int byFile = file.compareTo(other.file);
        return byFile != 0 ? byFile : Integer.compare(line, other.line);
    }

    private static String source(ConfigOrigin origin) {
        return origin.filename() == null ? origin.description() : relativePath(Path.of(origin.filename()));
    }

    /** Returns the path relative to the working directory, if the file is below it. */
    private static String relativePath(Path file) {
        Path here = Path.of("").toAbsolutePath();
        Path normal = file.normalize();
        return normal.startsWith(here) ? here.relativize(normal).toString() : normal.toString();
    }
}
