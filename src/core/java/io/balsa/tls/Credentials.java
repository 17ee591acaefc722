package io.balsa.tls;

import io.balsa.InternalApi;
import io.balsa.model.HostName;
import io.balsa.threads.QueuedLogger;
import io.balsa.tls.keys.CertificateEnd;
import io.balsa.tls.keys.CertificateIdentity;
import io.balsa.tls.keys.KeyFiles;
import io.balsa.tls.keys.ReloadedFiles;
import io.balsa.tls.keys.SecretHolder;
import io.balsa.tls.keys.SecretTrustManager;
import io.balsa.tls.keys.TlsSettings;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import org.slf4j.Logger;

/**
 * The private key and the trusted authorities of this process. The files are read again when they have changed. Open
 * connections keep their certificates, except for {@link AdmittedConnections}. Files that cannot be used are
 * reported in the log and otherwise ignored.
 */
@InternalApi
public final class Credentials {
    private static final String[] PROTOCOLS = {"TLSv1.3"};
    private static final Logger LOG = QueuedLogger.of(Credentials.class);

    private final RateLimitedLogger refusals;
    private final SecretsSeen seen;
    private final ReloadedFiles<KeyFiles> files;
    private Ready ready;

    private record Ready(KeyFiles files, SSLContext context) {}

    /** Each instance has its own TLS sessions, so that none of HTTP is resumed at the port for nodes. */
    public Credentials(ReloadedFiles<KeyFiles> files, RateLimitedLogger refusals) {
        this(files, refusals, new SecretsSeen());
    }

    Credentials(ReloadedFiles<KeyFiles> files, RateLimitedLogger refusals, SecretsSeen seen) {
        this.refusals = refusals;
        this.seen = seen;
        this.files = files;
        this.ready = ready(files.get());
    }

    /**
     * @param host where other processes dial this one with TLS, if they do
     * @param holder the owner of the certificate, if that is made from a secret
     */
    public static ReloadedFiles<KeyFiles> files(TlsSettings settings, Optional<String> host, SecretHolder holder) {
        return new ReloadedFiles<>(
                settings.reload(), settings.files().paths(), before -> read(settings, host, holder, before));
    }

    /** Returns the owner of this process's certificate. */
    public CertificateIdentity identity() {
        return files.get().identity();
    }

    /** Creates an engine for a connection that another process opens. */
    public SSLEngine server() {
        SSLEngine engine = context().createSSLEngine();
        engine.setUseClientMode(false);
        engine.setEnabledProtocols(PROTOCOLS);
        if (hasOnlyTheQuickCompiler()) {
            preferChaCha(engine);
        }
        return engine;
    }

    private static boolean hasOnlyTheQuickCompiler() {
        return System.getProperty("java.vm.info", "").contains("emulated-client");
    }

    /** Only the optimizing compiler uses the processor's instructions for AES. Without them ChaCha20 is faster. */
    private static void preferChaCha(SSLEngine engine) {
        engine.setEnabledCipherSuites(Stream.of(engine.getEnabledCipherSuites())
                .sorted(Comparator.comparing(suite -> !suite.contains("CHACHA20")))
                .toArray(String[]::new));
    }

    /** Creates an engine for a connection to a host, which its certificate must name unless it comes from a secret. */
    public SSLEngine client(String host, int port) {
        SSLEngine engine = context().createSSLEngine(HostName.bare(host), port);
        engine.setUseClientMode(true);
        engine.setEnabledProtocols(PROTOCOLS);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        return engine;
    }

    private static KeyFiles read(
            TlsSettings settings, Optional<String> host, SecretHolder holder, Optional<KeyFiles> before) {
        KeyFiles found = KeyFiles.read(settings.files(), holder);
        Optional<String> objection = before.flatMap(old -> objection(old, found, host));
        if (objection.isPresent()) {
            throw settings.files().own().unusable(objection.get());
        }
        LOG.info("TLS with the certificate of {}, {}", found.identity(), describe(found));
        return found;
    }

    /** An authority's name is public, and shows whether two processes have the same secret. */
    private static String describe(KeyFiles found) {
        if (!(found.trust() instanceof SecretTrustManager)) {
            return "which is valid until " + found.certificate().getNotAfter().toInstant();
        }
        List<String> trusted = Stream.of(found.trust().getAcceptedIssuers())
                .map(CertificateEnd::subjectOf)
                .sorted()
                .toList();
        return "signed by " + found.certificate().getIssuerX500Principal() + "; it trusts " + trusted;
    }

    /** The start has checked the owner and the host of the first certificate, and each later one must keep both. */
    private static Optional<String> objection(KeyFiles old, KeyFiles found, Optional<String> host) {
        if (!old.identity().equals(found.identity())) {
            return Optional.of(
                    "holds the certificate of " + found.identity() + ", but this process is " + old.identity());
        }
        return host.filter(name -> old.isFor(name) && !found.isFor(name))
                .map(name -> "holds a certificate that does not name " + name
                        + ", where others dial this process, so that none would take it");
    }

    synchronized SSLContext context() {
        KeyFiles newest = files.get();
        if (!newest.equals(ready.files())) {
            ready = ready(newest);
        }
        return ready.context();
    }

    private Ready ready(KeyFiles found) {
        try {
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            TrustManager[] trust = {new LoggingTrustManager(found.trust(), refusals, seen)};
            context.init(found.keys().toArray(KeyManager[]::new), trust, new SecureRandom());
            return new Ready(found, context);
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
