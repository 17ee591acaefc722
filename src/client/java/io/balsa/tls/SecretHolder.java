package io.balsa.tls;

import java.util.List;

/**
 * What a process writes into the certificate that it issues to itself from the shared secret.
 *
 * @param hosts names and addresses, for HTTPS clients that have only the authority's certificate
 */
record SecretHolder(CertificateIdentity identity, List<String> hosts) {
    /** Every client has this name, because a name that the holder chooses would prove nothing in the audit log. */
    static final SecretHolder CLIENT =
            new SecretHolder(new CertificateIdentity(CertificateIdentity.Kind.ADMIN, "secret-holder"), List.of());
}
