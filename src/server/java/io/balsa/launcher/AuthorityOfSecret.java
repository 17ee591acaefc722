package io.balsa.launcher;

import io.balsa.InternalApi;
import io.balsa.tls.keys.SharedSecret;
import io.balsa.tls.keys.UnusableFileException;
import java.nio.file.Path;
import java.security.cert.CertificateEncodingException;

/** Prints the public authority of the secret in a file, for {@code bin/certs.sh --secret FILE authority}. */
@InternalApi
public final class AuthorityOfSecret {
    private static final int BAD_CONFIGURATION = 6;

    private AuthorityOfSecret() {}

    public static void main(String... args) throws CertificateEncodingException {
        try {
            System.out.print(SharedSecret.authoritiesInPem(Path.of(args[0])));
        } catch (UnusableFileException unusable) {
            System.err.println(unusable.getMessage().replace(SharedSecret.SETTING + " = ", ""));
            System.exit(BAD_CONFIGURATION);
        }
    }
}
