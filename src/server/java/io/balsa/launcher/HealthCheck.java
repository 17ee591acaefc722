package io.balsa.launcher;

import io.balsa.InternalApi;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;

/**
 * The health check of the container image, which has a JVM but perhaps no {@code curl}. Asks for the URL in its only
 * argument, and exits with 0 when the answer is 200, and with 1 otherwise.
 */
@InternalApi
public final class HealthCheck {
    /** Longer than {@code raft.client.timeout}, after which a node reports that it does not answer itself. */
    private static final int TIMEOUT_MILLIS = 8000;

    private HealthCheck() {}

    public static void main(String... args) {
        System.exit(isHealthy(URI.create(args[0])) ? 0 : 1);
    }

    private static boolean isHealthy(URI address) {
        try {
            HttpURLConnection connection = (HttpURLConnection) address.toURL().openConnection();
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
