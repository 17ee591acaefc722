package io.balsa.cli.pod;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.balsa.InternalApi;
import io.balsa.cli.failure.Failure;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/** Reads and deletes objects in the namespace of a pod, with the rights of its service account. */
@InternalApi
public final class KubernetesApi {
    private static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");
    private static final int TIMEOUT_MS = 10_000;

    /** When a release is uninstalled, the account and its rights may go before the object does. */
    private static final Set<Integer> GONE = Set.of(
            HttpURLConnection.HTTP_UNAUTHORIZED, HttpURLConnection.HTTP_FORBIDDEN, HttpURLConnection.HTTP_NOT_FOUND);

    private final ObjectMapper json = new ObjectMapper();
    private final String server;
    private final Path account;
    private Optional<SSLSocketFactory> sockets = Optional.empty();

    /** @param object empty when it does not exist or may not be read */
    record Reply(int status, Optional<JsonNode> object) {
        boolean isMissing() {
            return status == HttpURLConnection.HTTP_NOT_FOUND;
        }
    }

    /** @param account the folder with the files {@code token}, {@code namespace} and {@code ca.crt} */
    KubernetesApi(String server, Path account) {
        this.server = server;
        this.account = account;
    }

    /** @throws Failure when this process does not run in a pod with a service account */
    public static KubernetesApi ofThisPod(Map<String, String> environment) {
        String host = environment.get("KUBERNETES_SERVICE_HOST");
        if (host == null || !Files.isReadable(ACCOUNT.resolve("token"))) {
            throw Failure.usage(
                    "this is no pod with a service account: it lacks KUBERNETES_SERVICE_HOST or " + ACCOUNT,
                    "run it in a pod of the Helm chart; see kubernetes.md");
        }
        String port = environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443");
        return new KubernetesApi("https://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port, ACCOUNT);
    }

    /** Returns the namespace; empty when it may not be read. */
    Optional<JsonNode> namespace() throws IOException {
        return answer(request("GET", "/api/v1", "")).object();
    }

    Reply statefulSet(String name) throws IOException {
        return answer(request("GET", "/apis/apps/v1", "/statefulsets/" + name));
    }

    Reply pod(String name) throws IOException {
        return answer(request("GET", "/api/v1", "/pods/" + name));
    }

    /** Deletes the pod with this id, and never a later one of its name. Returns whether it did. */
    boolean deletePod(String name, String uid) throws IOException {
        HttpURLConnection request = request("DELETE", "/api/v1", "/pods/" + name);
        request.setRequestProperty("Content-Type", "application/json");
        request.setDoOutput(true);
        try (OutputStream body = request.getOutputStream()) {
            json.writeValue(body, Map.of("preconditions", Map.of("uid", uid)));
        }
        return answer(request).object().isPresent();
    }

    private HttpURLConnection request(String method, String group, String object) throws IOException {
        URI uri = URI.create(server + group + "/namespaces/" + file("namespace") + object);
        HttpURLConnection request = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
        if (request instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(sockets());
        }
        request.setRequestMethod(method);
        request.setInstanceFollowRedirects(false);
        request.setConnectTimeout(TIMEOUT_MS);
        request.setReadTimeout(TIMEOUT_MS);
        request.setRequestProperty("Accept", "application/json");
        request.setRequestProperty("Authorization", "Bearer " + file("token"));
        return request;
    }

    private Reply answer(HttpURLConnection request) throws IOException {
        int status = request.getResponseCode();
        if (GONE.contains(status)) {
            request.disconnect();
            if (status == HttpURLConnection.HTTP_UNAUTHORIZED && hasTokenExpired()) {
                throw new IOException("the token of the service account has expired");
            }
            return new Reply(status, Optional.empty());
        }
        try (InputStream body = request.getInputStream()) {
            return new Reply(status, Optional.of(json.readTree(body)));
        }
    }

    /**
     * The kubelet does not renew the token of a terminating pod (kubernetes#116481). The refusal of such a token says
     * nothing about the pod.
     */
    private boolean hasTokenExpired() throws IOException {
        String[] parts = file("token").split("\\.", -1);
        return parts.length == 3
                && json.readTree(Base64.getUrlDecoder().decode(parts[1]))
                                .path("exp")
                                .asLong(Long.MAX_VALUE)
                        <= Instant.now().getEpochSecond();
    }

    private String file(String name) throws IOException {
        return Files.readString(account.resolve(name)).strip();
    }

    private SSLSocketFactory sockets() throws IOException {
        if (sockets.isEmpty()) {
            sockets = Optional.of(trusting(account.resolve("ca.crt")));
        }
        return sockets.get();
    }

    private static SSLSocketFactory trusting(Path authorities) throws IOException {
        try (InputStream pem = Files.newInputStream(authorities)) {
            KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            for (Certificate authority : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
                trusted.setCertificateEntry("authority-" + trusted.size(), authority);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException unusable) {
            throw new IOException("cannot use " + authorities, unusable);
        }
    }
}
