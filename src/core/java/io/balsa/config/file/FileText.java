package io.balsa.config.file;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** The text of a configuration file as it was saved, to find mistakes that editors make. */
public final class FileText {
    private static final Pattern TYPOGRAPHIC = Pattern.compile("[\u201C-\u201F\u2018-\u201B]");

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
        List<String> lines = lines();
        return line > 0
                && line <= lines.size()
                && TYPOGRAPHIC.matcher(lines.get(line - 1)).find();
    }
}
