package io.balsa.config.file;

import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigUtil;
import io.balsa.InternalApi;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Detects paths that name another file than the user intended. Some contain a variable that a shell would replace:
 * {@code "${DATA}/x"} in quotes, {@code $DATA/x}, {@code %DATA%/x} or {@code ~/x}. Others are in quotes that HOCON does
 * not know, such as {@code '/srv/x'}. HOCON uses all of them literally, so they name a folder with these characters.
 */
@InternalApi
public final class UnexpandedPath {
    private static final String STEP = "(?<![^/])";
    private static final Pattern MEANT = Pattern.compile(
            "\\$\\{(\\??[^}]+)}|" + STEP + "\\$([A-Za-z_]\\w*)|" + STEP + "%([A-Za-z_]\\w+)%|^(~)(?=/|$)");

    private static final String QUOTED = "['\u201C-\u201F\u2018-\u201B].*";

    /** The character that replaces invalid bytes. */
    private static final char REPLACED = '\uFFFD';

    /**
     * Expressions that HOCON has no replacement for: the home of another user, the output of a program, a template, a
     * URL.
     */
    private static final Pattern FOREIGN = Pattern.compile("^~\\w[^/]*(/|$)|\\$\\(|`|\\{\\{|^file:");

    private UnexpandedPath() {}

    /**
     * Returns what is wrong with a path and what to write instead, if it looks like a mistake. The text completes "PATH
     * …".
     */
    public static Optional<String> hint(String key, String path, Optional<ConfigOrigin> origin) {
        if (path.indexOf(REPLACED) >= 0) {
            return Optional.of("has letters that are not in UTF-8. Save the file in that encoding");
        } else if (path.matches(QUOTED)) {
            return Optional.of("has quotation marks that HOCON reads as a part of it. Use straight double ones");
        } else if (!path.equals(path.strip())) {
            return Optional.of("begins or ends with a blank. Remove it");
        }
        boolean found = MEANT.matcher(path).find();
        if (!found && !FOREIGN.matcher(path).find()) {
            return Optional.empty();
        }
        boolean file = origin.map(ConfigOrigin::filename).isPresent();
        return Optional.of(
                found && file
                        ? "is used literally: HOCON replaces nothing within quotes, and never ~. Write " + key + " = "
                                + hocon(path)
                        : "is used literally: nothing in it is replaced. Write the whole path");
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

    /** Returns the path in HOCON: variables outside quotes, the rest within. */
    private static String hocon(String path) {
        List<String> parts = new ArrayList<>();
        Matcher meant = MEANT.matcher(path);
        int end = 0;
        while (meant.find()) {
            parts.add(quoted(path.substring(end, meant.start())));
            parts.add("${" + name(meant) + "}");
            end = meant.end();
        }
        parts.add(quoted(path.substring(end)));
        return String.join("", parts);
    }

    private static String quoted(String text) {
        return text.isEmpty() ? "" : ConfigUtil.quoteString(text);
    }

    private static String name(Matcher meant) {
        if (meant.group(4) != null) {
            return "HOME";
        }
        return Optional.ofNullable(meant.group(1))
                .or(() -> Optional.ofNullable(meant.group(2)))
                .orElseGet(() -> meant.group(3));
    }
}
