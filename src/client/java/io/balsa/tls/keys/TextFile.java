package io.balsa.tls.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.InternalApi;
import io.balsa.model.ByteOrderMark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.List;

/** Reads short text files that people write. Another encoding than UTF-8 is a {@link CharacterCodingException}. */
@InternalApi
public final class TextFile {
    private TextFile() {}

    /** @throws UnusableFileException when the file is too large */
    public static List<String> lines(TlsFile file) throws IOException {
        ByteBuffer text = ByteBuffer.wrap(ByteOrderMark.strip(file.read()));
        return UTF_8.newDecoder().decode(text).toString().lines().toList();
    }
}
