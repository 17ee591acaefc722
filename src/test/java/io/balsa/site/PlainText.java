package io.balsa.site;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns comments and help texts, which have no markup, into the Markdown of the generated pages. */
public final class PlainText {
    private static final String SETTING = "raft(?:\\.[a-z]+(?:-[a-z]+)*)+";
    private static final String PAGE = "[a-z-]+\\.md";

    /** Words that a user types as they are, and signs that Markdown would take for its own. */
    private static final Pattern LITERAL = Pattern.compile("(?<![\\w./-])(?:"
            + String.join(
                    "|",
                    SETTING,
                    PAGE,
                    "(?:name = |use-lease = )?\\[?\"[^\"]+\"]?",
                    "(?:io|pekko|remote)\\.[\\w.-]*\\w",
                    "(?:[a-z]+:/|bin|conf)?/[\\w/][\\w/.:@?=-]*\\w",
                    "--[a-z][a-z-]*",
                    "(?<=[Ww]ith |[Ww]ithout |back as |under )(?:after|wait|generation|next|ttl)\\b",
                    "[a-z]+=\\w+(?::[\\w.]*\\w)?",
                    "client\\.sh (?:-o json [a-z ]*[a-z]|log show --entry INDEX|(?:member|backup) \\w+|diagnose)",
                    "-o (?:json|text)",
                    "[A-Z]+_[A-Z_]+",
                    "source <\\(.*?\\)",
                    "\\{\\w*}",
                    "\\*")
            + ")");

    private PlainText() {}

    /** Returns the text on one line, with links to the settings and pages that it names. */
    public static String toMarkdown(String text) {
        return LITERAL.matcher(text.strip().replaceAll("\\s+", " "))
                .replaceAll(found -> Matcher.quoteReplacement(marked(found.group())));
    }

    private static String marked(String literal) {
        if (literal.matches(SETTING)) {
            return "[`%s`](configuration.md#%s)".formatted(literal, literal.replace(".", ""));
        }
        return literal.matches(PAGE) ? "[%s](%s)".formatted(literal, literal) : "`" + literal + "`";
    }
}
