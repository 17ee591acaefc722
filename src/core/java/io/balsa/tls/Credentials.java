package io.balsa.tls;

import io.balsa.model.HostName;
import java.nio.file.Path;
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
import org.slf4j.LoggerFactory;

/**
 * The private key and the trusted authorities of this process. The files are read again when they have changed. Open
 * connections keep their certificates. Files that cannot be used are reported in the log and otherwise ignored.
 */
public final class Credentials {
    private static final String[] PROTOCOLS = {"TLSv1.3"};
    private static final Logger LOG = LoggerFactory.getLogger(Credentials.class);

    private final TlsSettings settings;
    private final RateLimitedLogger refusals;
    private final ReloadedFiles<Ready> files;

    private record Ready(SSLContext context, CertificateIdentity identity) {}

    /**
     * @throws UnusableFileException when one of the files cannot be used
     */
    public Credentials(TlsSettings settings, RateLimitedLogger refusals) {
        this.settings = settings;
        this.refusals = refusals;
        List<Path> paths = List.of(settings.keyStore(), settings.trustStore(), settings.passwordFile());
        this.files = new ReloadedFiles<>(settings.reload(), paths, this::read);
    }

    /** Returns the owner of this process's certificate. */
    public CertificateIdentity identity() {
        return files.get().identity();
    }

    /** Creates an engine for a connection that another process opens. */
    public SSLEngine server() {
        SSLEngine engine = files.get().context().createSSLEngine();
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

    /** Creates an engine for a connection to a host, which must be named in the certificate it presents. */
    public SSLEngine client(String host, int port) {
        SSLEngine engine = files.get().context().createSSLEngine(HostName.bare(host), port);
        engine.setUseClientMode(true);
        engine.setEnabledProtocols(PROTOCOLS);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        return engine;
    }

    /** Reads the files. Rejects a certificate with another owner than before, which must be a mistake. */
    private Ready read(Optional<Ready> before) {
        KeyFiles found = KeyFiles.read(settings);
        if (before.isPresent() && !before.get().identity().equals(found.identity())) {
            String reason = "holds the certificate of " + found.identity() + ", but this process is "
                    + before.get().identity();
            throw new UnusableFileException("raft.tls.key-store", settings.keyStore(), reason);
        }
        return ready(found);
    }

    private Ready ready(KeyFiles found) {
        try {
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            TrustManager[] trust = {new LoggingTrustManager(found.trust(), refusals)};
            context.init(found.keys().toArray(KeyManager[]::new), trust, new SecureRandom());
            LOG.info(
                    "TLS with the certificate of {}, which is valid until {}",
                    found.identity(),
                    found.certificate().getNotAfter().toInstant());
            return new Ready(context, found.identity());
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
