package io.balsa.tls;

import io.balsa.tls.keys.SecretHolder;
import io.balsa.tls.keys.TlsSettings;
import java.util.Optional;

/** Credentials from files that no actor system shares. */
public final class OwnCredentials {
    private OwnCredentials() {}

    public static Credentials of(TlsSettings settings) {
        return new Credentials(
                Credentials.files(settings, Optional.empty(), SecretHolder.client()), new RateLimitedLogger("test"));
    }
}
