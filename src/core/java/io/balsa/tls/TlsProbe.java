package io.balsa.tls;

import io.balsa.InternalApi;
import io.balsa.model.PeerAddress;
import io.balsa.tls.keys.SharedSecret;
import io.balsa.tls.keys.TlsFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Finds out whether a server uses TLS, for a client that gets no answer. When only one side uses TLS, each side only
 * sees that the other closes the connection. The probe opens connections of its own, on which it requests nothing but
 * the header of a page. A server without TLS logs an error about it, so use it only when there is no other answer.
 */
@InternalApi
public final class TlsProbe {
    /** Accepts every certificate, because the probe only finds out whether the server presents one. */
    private static final X509TrustManager ACCEPT_ALL = new X509TrustManager() {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String exchange) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String exchange) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    };

    /** The first characters of an HTTP answer. */
    private static final String HTTP = "HTTP/";

    /** Content types of TLS, which are the first byte of its records (RFC 8446, §5.1). */
    private static final byte ALERT = 21;

    private static final byte HANDSHAKE = 22;

    private final int timeoutMillis;

    /** How a server reacts to the beginning of a TLS handshake. */
    public enum Verdict {
        /** It uses TLS. */
        TLS,
        /** It serves HTTP or HTTPS. */
        HTTP,
        /** It closes the connection: it does not use TLS, or is too busy. */
        HANGS_UP,
        /** It sends something else. */
        OTHER,
        /** No server accepts the connection, or it sends nothing. */
        SILENCE
    }

    /**
     * @param timeout time limit for the connection, and again for the first answer
     */
    public TlsProbe(Duration timeout) {
        this.timeoutMillis = Math.toIntExact(timeout.toMillis());
    }

    public Verdict ask(PeerAddress server) {
        Verdict verdict = startHandshake(server);
        return verdict == Verdict.TLS && isHttps(server) ? Verdict.HTTP : verdict;
    }

    /** Returns why a client with the secret in these files refuses the certificate of a server that uses TLS. */
    public Optional<String> otherSecret(PeerAddress server, TlsFiles files) {
        try (Socket connection = connect(server);
                SSLSocket secure = secure(connection, server)) {
            X509Certificate[] chain = {(X509Certificate) secure.getSession().getPeerCertificates()[0]};
            SharedSecret.read(files).trust().checkServerTrusted(chain, "UNKNOWN");
            return Optional.empty();
        } catch (CertificateException refusal) {
            return Optional.of(refusal.getMessage());
        } catch (IOException unknown) {
            return Optional.empty();
        }
    }

    private static SSLSocket secure(Socket connection, PeerAddress server) throws IOException {
        return (SSLSocket)
                acceptingAll().getSocketFactory().createSocket(connection, server.bareHost(), server.port(), true);
    }

    private Verdict startHandshake(PeerAddress server) {
        try (Socket connection = connect(server)) {
            return startHandshake(connection);
        } catch (IOException unreachable) {
            return Verdict.SILENCE;
        }
    }

    /** Begins a handshake. The first bytes of the answer are enough for a verdict. */
    private static Verdict startHandshake(Socket connection) throws IOException {
        SSLEngine engine = acceptingAll().createSSLEngine();
        engine.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        try {
            connection.getOutputStream().write(hello.array(), 0, hello.position());
            return verdict(connection.getInputStream().readNBytes(HTTP.length()));
        } catch (SocketException reset) {
            return Verdict.HANGS_UP;
        }
    }

    private static Verdict verdict(byte... answer) {
        if (answer.length == 0) {
            return Verdict.HANGS_UP;
        }
        if (answer[0] == ALERT || answer[0] == HANDSHAKE) {
            return Verdict.TLS;
        }
        return isHttp(answer) ? Verdict.HTTP : Verdict.OTHER;
    }

    private boolean isHttps(PeerAddress server) {
        try (Socket connection = connect(server);
                Socket secure = secure(connection, server)) {
            secure.getOutputStream().write("HEAD / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            return isHttp(secure.getInputStream().readNBytes(HTTP.length()));
        } catch (IOException another) {
            return false;
        }
    }

    private static boolean isHttp(byte... answer) {
        return new String(answer, StandardCharsets.US_ASCII).equals(HTTP);
    }

    private Socket connect(PeerAddress server) throws IOException {
        Socket connection = new Socket(Proxy.NO_PROXY);
        try {
            connection.connect(new InetSocketAddress(server.bareHost(), server.port()), timeoutMillis);
            connection.setSoTimeout(timeoutMillis);
            return connection;
        } catch (IOException unreachable) {
            connection.close();
            throw unreachable;
        }
    }

    /** Returns a context that accepts every certificate. Send no credentials over its connections. */
    public static SSLContext acceptingAll() {
        try {
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            context.init(null, new TrustManager[] {ACCEPT_ALL}, new SecureRandom());
            return context;
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
