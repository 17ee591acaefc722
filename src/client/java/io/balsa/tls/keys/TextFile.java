package io.balsa.tls.keys;

import io.balsa.InternalApi;
import io.balsa.model.ByteOrderMark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads short text files that people write, in UTF-8. */
@InternalApi
public final class TextFile {
    private TextFile() {}

    /** The file has another encoding. */
    public static final class NotUtf8 extends CharacterCodingException {
        private static final long serialVersionUID = 1;

        private final long line;

        private NotUtf8(long line) {
            this.line = line;
        }

        /** Returns the first line that is not UTF-8, counted from 1. */
        public long line() {
            return line;
        }
    }

    /**
     * Reads all lines.
     *
     * @throws NotUtf8 when the file has another encoding
     */
    public static List<String> lines(Path file) throws IOException {
        return lines(Files.readAllBytes(file));
    }

    public static List<String> lines(byte... bytes) throws NotUtf8 {
        CharBuffer text = CharBuffer.allocate(bytes.length);
        if (StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(ByteOrderMark.strip(bytes)), text, true)
                .isError()) {
            throw new NotUtf8(
                    1 + text.flip().chars().filter(letter -> letter == '\n').count());
        }
        return text.flip().toString().lines().toList();
    }
}
