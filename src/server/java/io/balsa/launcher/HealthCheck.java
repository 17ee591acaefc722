package io.balsa.launcher;

import io.balsa.InternalApi;
import io.balsa.tls.TlsProbe;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;

/**
 * The health check of the container image, which has a JVM but perhaps no {@code curl}. Asks for the URLs in its
 * arguments until one answers 200, and then exits with 0; otherwise with 1. Like the probes of Kubernetes it accepts
 * every certificate, because it sends no credentials.
 */
@InternalApi
public final class HealthCheck {
    /** Longer than {@code raft.client.timeout}, after which a node reports that it does not answer itself. */
    private static final int TIMEOUT_MILLIS = 8000;

    private HealthCheck() {}

    public static void main(String... args) {
        System.exit(Stream.of(args).map(URI::create).anyMatch(HealthCheck::isHealthy) ? 0 : 1);
    }

    private static boolean isHealthy(URI address) {
        try {
            HttpURLConnection connection = (HttpURLConnection) address.toURL().openConnection();
            if (connection instanceof HttpsURLConnection secure) {
                secure.setSSLSocketFactory(TlsProbe.acceptingAll().getSocketFactory());
                secure.setHostnameVerifier((host, session) -> true);
            }
            connection.setConnectTimeout(TIMEOUT_MILLIS);
            connection.setReadTimeout(TIMEOUT_MILLIS);
            int status = connection.getResponseCode();
            System.out.println(address + " answers " + status);
            return status == HttpURLConnection.HTTP_OK;
        } catch (IOException silent) {
            System.out.println(address + " does not answer: " + silent.getMessage());
            return false;
        }
    }
}
