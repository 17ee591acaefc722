package io.balsa.config.file;

import io.balsa.InternalApi;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Detects paths that name another file than the user intended. Some contain a variable that a shell would replace:
 * {@code "${DATA}/x"} in quotes, {@code $DATA/x}, {@code %DATA%/x} or {@code ~/x}. Others are in quotes that HOCON does
 * not know, such as {@code '/srv/x'}. HOCON uses all of them literally, so they name a folder with these characters.
 */
@InternalApi
public final class UnexpandedPath {
    /** A variable, a home folder, the output of a program, a template, or a URL. */
    private static final Pattern EXPRESSION = Pattern.compile(
            "\\$\\{[^}]+}|(?<![^/])(\\$[A-Za-z_]|%[A-Za-z_]\\w+%)|^~(\\w[^/]*)?(/|$)|\\$\\(|`|\\{\\{|^file:");

    private static final String QUOTED = "['\u201C-\u201F\u2018-\u201B].*";

    /** The character that replaces invalid bytes. */
    private static final char REPLACED = '\uFFFD';

    private UnexpandedPath() {}

    /**
     * Returns what is wrong with a path and what to write instead, if it looks like a mistake. The text completes "PATH
     * …".
     */
    public static Optional<String> hint(String path) {
        if (path.indexOf(REPLACED) >= 0) {
            return Optional.of("has letters that are not in UTF-8. Save the file in that encoding");
        } else if (path.matches(QUOTED)) {
            return Optional.of("has quotation marks that HOCON reads as a part of it. Use straight double ones");
        } else if (!path.equals(path.strip())) {
            return Optional.of("begins or ends with a blank. Remove it");
        }
        return Optional.of("is used literally: nothing in it is replaced. Write the whole path, or in a file put a"
                        + " variable outside the quotes, as in ${HOME}\"/data\"")
                .filter(hint -> EXPRESSION.matcher(path).find());
    }

    /**
     * Returns why a path seems to contain a part of the line that was not meant for it. The text completes "PATH …".
     */
    public static Optional<String> leftover(String path) {
        if (path.chars().anyMatch(Character::isISOControl)) {
            return Optional.of("has a control character: in quotes, \\t and \\n are a tab and a line feed. Write / for"
                    + " each backslash");
        } else if (path.matches(".*\\s(#|//|;).*|.*;")) {
            return Optional.of("has a semicolon or a comment as a part of it. Remove that");
        }
        return path.matches("\".*\"")
                ? Optional.of("has quotation marks as a part of it. Remove them")
                : Optional.empty();
    }
}
