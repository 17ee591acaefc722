package io.balsa.tls.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.InternalApi;
import io.balsa.model.ByteOrderMark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads short text files that people write. Another encoding than UTF-8 is a {@link CharacterCodingException}. */
@InternalApi
public final class TextFile {
    private TextFile() {}

    public static List<String> lines(Path file) throws IOException {
        return lines(Files.readAllBytes(file));
    }

    static List<String> lines(byte... bytes) throws CharacterCodingException {
        ByteBuffer text = ByteBuffer.wrap(ByteOrderMark.strip(bytes));
        return UTF_8.newDecoder().decode(text).toString().lines().toList();
    }
}
