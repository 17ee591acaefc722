package io.balsa.config.host;

import io.balsa.InternalApi;

/** This machine does not have the address to listen at, or cannot resolve its name. It may work later. */
public final class MissingAddressException extends RuntimeException {
    /** Creates the exception with a message that names the address. */
    @InternalApi
    public MissingAddressException(String message) {
        super(message);
    }
}
