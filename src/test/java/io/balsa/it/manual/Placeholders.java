package io.balsa.it.manual;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The hosts, ports and files that a page names, and those that a test uses in their place. */
public final class Placeholders {
    private final Map<String, String> forTest = new HashMap<>();
    private final Map<String, String> forPage = new HashMap<>();

    public Placeholders put(String onPage, Object inTest) {
        forTest.put(onPage, inTest.toString());
        forPage.put(inTest.toString(), onPage);
        return this;
    }

    /** Makes these relative paths absolute, because a client in the test's JVM has another working directory. */
    public Placeholders files(Path folder, String... files) {
        for (String file : files) {
            put(file, folder.resolve(file));
        }
        return this;
    }

    public String inTest(String text) {
        return replace(text, forTest);
    }

    public String onPage(String text) {
        return replace(text, forPage);
    }

    /** Replaces whole words in one pass, the longest first: a free port such as 17052 contains another one. */
    private static String replace(String text, Map<String, String> words) {
        String any = words.keySet().stream()
                .sorted(Comparator.comparingInt(String::length).reversed())
                .map(Pattern::quote)
                .collect(Collectors.joining("|", "(?<![\\w-])(?:", ")(?!\\w)"));
        return Pattern.compile(any)
                .matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(words.get(found.group())));
    }
}
