package io.balsa.tls.keys;

import io.balsa.InternalApi;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;

/** A file with keys or tokens cannot be used. The message has the setting that names it, and the reason. */
@InternalApi
public final class UnusableFileException extends RuntimeException {
    private final String key;

    public UnusableFileException(String key, Object file, String reason) {
        super("%s = \"%s\" %s".formatted(key, file, reason), null, false, false);
        this.key = key;
    }

    /** Creates the exception for a file that exists but cannot be read. */
    public static UnusableFileException unreadable(String key, Path file, IOException failure) {
        if (failure instanceof CharacterCodingException) {
            return new UnusableFileException(key, file, "is no text in UTF-8; save it in that encoding");
        }
        String reason = failure instanceof AccessDeniedException
                ? "is not readable by the user " + System.getProperty("user.name")
                        + "; change its owner or its permissions, or those of the folders above it"
                : "cannot be read: " + failure.getMessage();
        return new UnusableFileException(key, file, reason);
    }

    /** Returns the key of the setting that names the file. */
    public String key() {
        return key;
    }
}
