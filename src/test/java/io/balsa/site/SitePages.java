package io.balsa.site;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Reads the pages of the manual, and writes down what a page should say when it is out of date. */
public final class SitePages {
    private static final Path FOLDER = Path.of("src/site/markdown");
    private static final Path FRESH = Path.of("target/site-pages");

    private SitePages() {}

    /** The text of a page; empty when the page does not exist yet. */
    public static String read(String page) throws IOException {
        Path file = FOLDER.resolve(page);
        return Files.exists(file) ? Files.readString(file) : "";
    }

    /** Writes the expected text of a page to a file, and returns a message with the command that copies it. */
    public static String writeExpected(String page, String text) throws IOException {
        Files.createDirectories(FRESH);
        Files.writeString(FRESH.resolve(page), text);
        return page + " is stale: cp " + FRESH.resolve(page) + " " + FOLDER.resolve(page);
    }

    /** Fails for this reason because the page should have another text. With -Dbalsa.pages=write it writes the page. */
    public static void replace(String page, String text, String reason) throws IOException {
        if (!"write".equals(System.getProperty("balsa.pages"))) {
            throw new AssertionError(reason + "\n" + writeExpected(page, text));
        }
        Files.writeString(FOLDER.resolve(page), text);
    }

    /** Returns a block of code from a file, counted from 0 among those in its language. */
    public static String block(String page, String language, int number) throws IOException {
        return Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of(page)))
                .results()
                .toList()
                .get(number)
                .group(1);
    }
}
