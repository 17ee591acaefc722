package io.balsa.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads short text files that people write, in UTF-8. */
final class TextFile {
    /** The byte order mark, which Windows programs write before the text. */
    private static final String MARK = "\uFEFF";

    private TextFile() {}

    /**
     * Reads all lines.
     *
     * @throws java.nio.charset.CharacterCodingException when the file has another encoding
     */
    static List<String> lines(Path file) throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(file, StandardCharsets.UTF_8));
        if (!lines.isEmpty() && lines.get(0).startsWith(MARK)) {
            lines.set(0, lines.get(0).substring(MARK.length()));
        }
        return lines;
    }
}
