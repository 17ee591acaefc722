package io.balsa.tls.keys;

import io.balsa.InternalApi;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.util.List;

/**
 * What a process writes into the certificate that it issues to itself from the shared secret. Its key stays the same
 * through a rotation, so that others recognize its open connections.
 */
@InternalApi
public final class SecretHolder {
    private final CertificateIdentity identity;
    private final List<String> hosts;
    private final KnownKeys secrets = new KnownKeys(KnownKeys.Kind.SECRET);
    private KeyPair key;

    /** @param hosts names and addresses, for HTTPS clients that have only the authority's certificate */
    public SecretHolder(CertificateIdentity identity, List<String> hosts) {
        this.identity = identity;
        this.hosts = hosts;
    }

    /** Every client has the same name, because a name that the holder chooses would prove nothing in the audit log. */
    public static SecretHolder client() {
        return new SecretHolder(new CertificateIdentity(CertificateIdentity.Kind.ADMIN, "secret-holder"), List.of());
    }

    /** Returns the secrets that this process has accepted last. */
    public KnownKeys secrets() {
        return secrets;
    }

    CertificateIdentity identity() {
        return identity;
    }

    List<String> hosts() {
        return hosts;
    }

    /** Returns a random key, which is created at the first call and never leaves this process. */
    synchronized KeyPair key() throws GeneralSecurityException {
        if (key == null) {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            key = generator.generateKeyPair();
        }
        return key;
    }
}
