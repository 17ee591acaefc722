package io.balsa.tls.keys;

import io.balsa.InternalApi;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The owner of a certificate or token. A certificate has it among its subject alternative names, as {@code
 * urn:balsa:node:node-1} or {@code urn:balsa:admin:alice}.
 */
@InternalApi
public record CertificateIdentity(Kind kind, String name) {
    private static final Pattern FORM = Pattern.compile("urn:balsa:(node|admin|write|read):([A-Za-z0-9._-]{1,64})");
    private static final String OURS = "urn:balsa:";

    /** Type numbers of general names (RFC 5280). */
    private static final int DNS = 2;

    private static final int URI = 6;

    /** The kinds of owners. Each has the permissions of those before it. */
    public enum Kind {
        /** An HTTP client that may read. */
        READ,
        /** An HTTP client that may read and write, but not change the cluster. */
        WRITE,
        /** A client that may do everything. */
        ADMIN,
        /** A node of the cluster, which also has all permissions of an administrator. */
        NODE
    }

    /** Returns the owner of this process's certificate; empty when it has no such name, or more than one. */
    public static Optional<CertificateIdentity> of(X509Certificate certificate) {
        return of(names(certificate));
    }

    /**
     * Returns the owner of the other side's certificate. A DNS name counts only if the certificate of this process has
     * its owner in that form too, because an authority that writes URIs may not check who asks for such a DNS name.
     */
    public static Optional<CertificateIdentity> ofPeer(X509Certificate peer, Optional<X509Certificate> own) {
        boolean usesDnsNames = own.filter(one -> names(one, URI).isEmpty() && of(one).isPresent())
                .isPresent();
        return of(usesDnsNames ? names(peer) : names(peer, URI));
    }

    private static Optional<CertificateIdentity> of(List<String> names) {
        if (names.size() != 1) {
            return Optional.empty();
        }
        Matcher name = FORM.matcher(names.get(0));
        return name.matches() ? Optional.of(of(name.group(1), name.group(2))) : Optional.empty();
    }

    public static CertificateIdentity of(String kind, String name) {
        return new CertificateIdentity(kind(kind), name);
    }

    /** Returns the name of a kind in lower case, for example {@code admin}. */
    public static String word(Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    private static Kind kind(String word) {
        return switch (word) {
            case "node" -> Kind.NODE;
            case "admin" -> Kind.ADMIN;
            case "write" -> Kind.WRITE;
            default -> Kind.READ;
        };
    }

    /**
     * Old versions of cfssl, such as that of Debian 12, write a URI as a DNS name. Such a name counts only without a
     * dot, so that the right to request names within a domain gives no role in the cluster.
     */
    private static List<String> names(X509Certificate certificate) {
        List<String> uris = names(certificate, URI);
        List<String> hosts = names(certificate, DNS);
        return uris.isEmpty() && hosts.stream().noneMatch(name -> name.contains(".")) ? hosts : uris;
    }

    private static List<String> names(X509Certificate certificate, int type) {
        try {
            Collection<List<?>> all = certificate.getSubjectAlternativeNames();
            return all == null
                    ? List.of()
                    : all.stream()
                            .filter(name -> name.get(0).equals(type))
                            .map(name -> String.valueOf(name.get(1)))
                            .filter(name -> name.startsWith(OURS))
                            .toList();
        } catch (CertificateParsingException unreadable) {
            return List.of();
        }
    }

    String uri() {
        return OURS + word(kind) + ":" + name;
    }

    /** Returns kind and name, for example {@code node node-1}. */
    @Override
    public String toString() {
        return word(kind) + " " + name;
    }
}
