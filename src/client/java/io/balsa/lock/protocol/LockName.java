package io.balsa.lock.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Checks the names of locks, semaphores and elections. */
final class LockName {
    private LockName() {}

    /** Throws an {@link IllegalArgumentException} unless the name has 1 to 4096 bytes of UTF-8. */
    static void check(String name) {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("The name of a lock is empty: give it at least one character");
        }
        checkPrefix(name);
    }

    /** Does the same for the beginning of a name, which may be empty. */
    static void checkPrefix(String prefix) {
        byte[] bytes = prefix.getBytes(UTF_8);
        if (bytes.length > LockCommand.MAX_NAME_BYTES) {
            throw new IllegalArgumentException("The name of a lock has " + bytes.length
                    + " bytes of UTF-8: shorten it to at most " + LockCommand.MAX_NAME_BYTES);
        }
        if (!new String(bytes, UTF_8).equals(prefix)) {
            throw new IllegalArgumentException(
                    "The name of a lock has half of a surrogate pair, which UTF-8 cannot encode: remove it");
        }
    }
}
