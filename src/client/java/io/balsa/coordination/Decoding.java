package io.balsa.coordination;

import io.balsa.InternalApi;
import io.balsa.kv.MalformedException;
import io.balsa.lock.protocol.LockFormatException;
import java.util.function.Function;

/** Decodes a reply of a built-in state machine. Clients turn the checked exceptions of both machines into their own. */
@InternalApi
@FunctionalInterface
public interface Decoding<T> {
    T decode() throws MalformedException, LockFormatException;

    /** Decodes a reply that only a bug can make invalid, and throws an {@link IllegalStateException} if it is. */
    static <T> T trusted(Decoding<T> decoding) {
        return orThrow(decoding, IllegalStateException::new);
    }

    /** Decodes a reply that may come from another state machine or version. */
    static <T> T orThrow(Decoding<T> decoding, Function<Exception, RuntimeException> failure) {
        try {
            return decoding.decode();
        } catch (MalformedException | LockFormatException invalid) {
            throw failure.apply(invalid);
        }
    }
}
