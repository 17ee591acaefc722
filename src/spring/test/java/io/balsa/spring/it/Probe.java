package io.balsa.spring.it;

import io.balsa.spring.Apps;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** Asks the Actuator of an application at this port. */
public record Probe(int port) {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** Returns the properties with which an application answers this probe. */
    public String[] properties() {
        return new String[] {
            "server.address=127.0.0.1",
            "server.port=" + port,
            "management.endpoints.web.exposure.include=health,prometheus",
            "management.endpoint.health.probes.enabled=true",
            "management.endpoint.health.show-details=always"
        };
    }

    /** Returns false too while the application does not listen yet. */
    public boolean isUp(String endpoint) throws IOException, InterruptedException {
        try {
            return get(endpoint).statusCode() == 200;
        } catch (ConnectException notYet) {
            return false;
        }
    }

    public String body(String endpoint) throws IOException, InterruptedException {
        return get(endpoint).body();
    }

    private HttpResponse<String> get(String endpoint) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/actuator/" + endpoint))
                .timeout(Apps.LIMIT)
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    }
}
