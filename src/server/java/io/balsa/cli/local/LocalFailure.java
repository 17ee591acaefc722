package io.balsa.cli.local;

import io.balsa.InternalApi;

/** Thrown when a local cluster does not reach the expected state. */
@InternalApi
public final class LocalFailure extends Exception {
    public LocalFailure(String message) {
        super(message);
    }
}
