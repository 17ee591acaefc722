package io.balsa.tls;

import io.balsa.model.SecretReport;
import io.balsa.tls.keys.ForwardingTrustManager.Peer;
import io.balsa.tls.keys.KeyFiles;
import io.balsa.tls.keys.SecretTrustManager;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Notes which secrets the processes use that this one dials. A node with another secret cannot answer any request, so
 * only its certificate shows what is wrong. Incoming connections do not count, because anybody can open one. Any thread
 * may use this class.
 */
final class SecretsSeen {
    private static final Pattern AUTHORITY = Pattern.compile("CN=Balsa secret (\\p{XDigit}{16})");

    /** A node dials a member without a connection more often than this. */
    private static final Duration KEPT = Duration.ofSeconds(30);

    private static final int MOST_ADDRESSES = 64;

    private final SequencedMap<String, Seen> byAddress = new LinkedHashMap<>();

    private record Seen(String signer, long nanos) {}

    /** Notes the other side of a handshake, whether it is accepted or not. */
    synchronized void note(Peer peer) {
        if (peer.isServer() && peer.chain().length > 0) {
            peer.engine()
                    .ifPresent(to -> signerOf(peer.chain()[0])
                            .ifPresent(signer -> byAddress.putLast(
                                    to.getPeerHost() + ":" + to.getPeerPort(), new Seen(signer, System.nanoTime()))));
        }
        if (byAddress.size() > MOST_ADDRESSES) {
            byAddress.pollFirstEntry();
        }
    }

    /** Returns nothing for a process with certificates. */
    synchronized Optional<SecretReport> report(KeyFiles own) {
        if (!(own.trust() instanceof SecretTrustManager)) {
            return Optional.empty();
        }
        byAddress.values().removeIf(seen -> System.nanoTime() - seen.nanos() > KEPT.toNanos());
        List<SecretReport.Dialled> dialled = byAddress.entrySet().stream()
                .map(entry -> new SecretReport.Dialled(
                        entry.getKey(), entry.getValue().signer()))
                .toList();
        List<String> accepted = Stream.of(own.trust().getAcceptedIssuers())
                .flatMap(authority -> signerOf(authority).stream())
                .distinct()
                .sorted()
                .toList();
        return signerOf(own.certificate()).map(signer -> new SecretReport(signer, accepted, dialled));
    }

    private static Optional<String> signerOf(X509Certificate certificate) {
        Matcher name = AUTHORITY.matcher(certificate.getIssuerX500Principal().getName());
        return name.matches() ? Optional.of(name.group(1)) : Optional.empty();
    }
}
