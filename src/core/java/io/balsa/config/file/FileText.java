package io.balsa.config.file;

import io.balsa.InternalApi;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** The text of a configuration file as it was saved, to find mistakes that editors make. */
@InternalApi
public final class FileText {
    private static final Pattern TYPOGRAPHIC = Pattern.compile("[\u201C-\u201F\u2018-\u201B]");

    /** A text in quotes. It is a key if the group matches. */
    private static final Pattern QUOTED = Pattern.compile("\"(?:[^\"\\\\\\n]++|\\\\.)*+\"(\\s*[=:])?");

    private final byte[] bytes;

    private FileText(byte[] bytes) {
        this.bytes = bytes;
    }

    public static FileText of(Path file) {
        try {
            return new FileText(Files.readAllBytes(file));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Returns the lines. Bytes that are not UTF-8 are replaced. */
    List<String> lines() {
        return new String(bytes, StandardCharsets.UTF_8).lines().toList();
    }

    /** Returns whether the file begins with the byte order mark of UTF-16, as Notepad and PowerShell write it. */
    public boolean isUtf16() {
        String first = new String(bytes, 0, Math.min(2, bytes.length), StandardCharsets.ISO_8859_1);
        return first.equals("\u00FE\u00FF") || first.equals("\u00FF\u00FE");
    }

    /** Returns whether a line, counted from 1, has the curved quotation marks of word processors. */
    public boolean hasTypographicQuotes(int line) {
        return TYPOGRAPHIC.matcher(line(line)).find();
    }

    /** Returns whether a line, counted from 1, has a backslash. */
    public boolean hasBackslash(int line) {
        return line(line).contains("\\");
    }

    /** Returns whether a comment follows a value without quotes directly, so that it may be the rest of that value. */
    public boolean isCutOff(int line, String value) {
        String text = line(line);
        return (text.contains(value + "#") || text.contains(value + "//"))
                && Pattern.compile("[=:]\\s*" + Pattern.quote(value) + "(#|//)\\S")
                        .matcher(text)
                        .find()
                && !value.isEmpty();
    }

    /** Returns how often the file gives a value to a key with the same last part as this one, in any section. */
    public long assignments(String key) {
        return assignments(new String(bytes, StandardCharsets.UTF_8), key);
    }

    static long assignments(String text, String key) {
        String name = key.substring(key.lastIndexOf('.') + 1);
        String withoutValues = QUOTED.matcher(text).replaceAll(quoted -> quoted.group(1) == null ? "\"\"" : "$0");
        return Pattern.compile(Pattern.quote(name) + "\"?\\s*[=:]")
                .matcher(withoutValues)
                .results()
                .count();
    }

    private String line(int number) {
        List<String> lines = lines();
        return number > 0 && number <= lines.size() ? lines.get(number - 1) : "";
    }
}
