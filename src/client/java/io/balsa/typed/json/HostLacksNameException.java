package io.balsa.typed.json;

import io.balsa.InternalApi;

/** This JDK cannot read a command that other replicas apply. So this replica must stop, and must not refuse it. */
@InternalApi
public final class HostLacksNameException extends IllegalStateException {
    HostLacksNameException(String message) {
        super(message);
    }
}
