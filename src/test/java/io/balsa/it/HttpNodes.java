package io.balsa.it;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import io.balsa.config.NodeConfig;
import io.balsa.config.host.ActorSystemStarter;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.http.EventListener;
import io.balsa.http.HttpServer;
import io.balsa.kv.KeyValueMachine;
import io.balsa.model.FormatLevel;
import io.balsa.protocol.RaftMessage;
import io.balsa.role.Environment;
import io.balsa.role.RaftNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Nodes with the key-value state machine in this JVM, each serving HTTP, and an HTTP client. */
final class HttpNodes implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Map<String, Object> common = new HashMap<>();
    private final List<Integer> ports;
    private final List<Integer> http;
    private final SortedMap<Integer, ActorSystem<Void>> running = new TreeMap<>();
    private final HttpClient client = HttpClient.newHttpClient();

    /** Prepares nodes 1 to {@code count} without starting them, and an address for one that joins them later. */
    HttpNodes(Path folder, int count, Map<String, Object> more) {
        this.ports = Ports.free(count + 1);
        this.http = Ports.free(count + 1);
        if (count == 1) { // it never lacks a majority, so only a busy machine could reach the usual timeout
            common.put("raft.client.timeout", "1 m");
        }
        common.putAll(more);
        common.put("raft.cluster-id", "http");
        common.put("raft.data-dir", folder.toString());
        for (int number = 1; number <= count; number++) {
            common.put("raft.peers.node-" + number, address(number));
        }
    }

    void start(int... numbers) {
        for (int number : numbers) {
            start(number, Map.of());
        }
    }

    /** Starts the last node, which waits until the others add it as a member. */
    void join() {
        int number = ports.size();
        start(number, Map.of("raft.join", "on", "raft.peers.node-" + number, address(number)));
    }

    private void start(int number, Map<String, Object> more) {
        Map<String, Object> own = new HashMap<>(common);
        own.putAll(more);
        own.put("raft.node-id", "node-" + number);
        own.put("raft.http.port", http.get(number - 1));
        NodeConfig config = NodeConfig.of(ConfigFactory.parseMap(own));
        running.put(number, ActorSystemStarter.start(node(config), config.systemName(), config.actorSystemConfig()));
    }

    /** Returns the address of a node for its peers. */
    String address(int number) {
        return "pekko://raft@127.0.0.1:" + ports.get(number - 1) + "/user/raft";
    }

    private static Behavior<Void> node(NodeConfig config) {
        return Behaviors.setup(context -> {
            Environment environment =
                    Environment.production(config.settings(), CoordinationMachines.beside(new KeyValueMachine()));
            EventListener listener = EventListener.of(config);
            listener.listen(context);
            ActorRef<RaftMessage> server = context.spawn(
                    RaftNode.create(environment), RaftNode.NAME, DispatcherSelector.fromConfig(RaftNode.DISPATCHER));
            HttpServer.Setup setup = new HttpServer.Setup(config, environment.view(), listener, true);
            context.watch(context.spawn(HttpServer.create(setup, server), HttpServer.NAME));
            return Behaviors.empty();
        });
    }

    ActorSystem<Void> system(int number) {
        return running.get(number);
    }

    void stop(int number) {
        ActorSystem<Void> system = running.remove(number);
        system.terminate();
        Waiting.join(system.getWhenTerminated());
    }

    /** Returns the HTTP port of a node. */
    int port(int number) {
        return http.get(number - 1);
    }

    /** An HTTP response. */
    record Answer(int status, Map<String, List<String>> headers, byte[] body) {
        String text() {
            return new String(body, StandardCharsets.UTF_8);
        }

        JsonNode json() throws IOException {
            return JSON.readTree(body);
        }

        String header(String name) {
            return headers.getOrDefault(name.toLowerCase(Locale.ROOT), List.of(""))
                    .get(0);
        }
    }

    Answer get(int node, String path, String... headers) throws Exception {
        return send(node, "GET " + path, BodyPublishers.noBody(), headers);
    }

    Answer delete(int node, String path, String... headers) throws Exception {
        return send(node, "DELETE " + path, BodyPublishers.noBody(), headers);
    }

    Answer put(int node, String path, String body, String... headers) throws Exception {
        return send(node, "PUT " + path, BodyPublishers.ofString(body), headers);
    }

    /** Sends a JSON document, or no body if it is empty. */
    Answer post(int node, String path, String json, String... headers) throws Exception {
        List<String> all = new ArrayList<>(List.of(headers));
        if (!json.isEmpty() && !all.contains("Content-Type")) {
            all.addAll(List.of("Content-Type", "application/json"));
        }
        BodyPublisher body = json.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(json);
        return send(node, "POST " + path, body, all.toArray(String[]::new));
    }

    /** Sends a request whose first line begins so: {@code PUT /api/v1/kv/k}. */
    Answer send(int node, String what, BodyPublisher body, String... headers) throws Exception {
        HttpRequest request = request(node, what, body, headers);
        return answer(request, client.send(request, BodyHandlers.ofByteArray()));
    }

    /** Sends such a request without waiting for the answer. */
    CompletableFuture<Answer> sendAsync(int node, String what, String body, String... headers) {
        HttpRequest request = request(node, what, BodyPublishers.ofString(body), headers);
        return client.sendAsync(request, BodyHandlers.ofByteArray()).thenApply(response -> answer(request, response));
    }

    private HttpRequest request(int node, String what, BodyPublisher body, String... headers) {
        String[] words = what.split(" ", 2);
        return request(node, words[1], headers).method(words[0], body).build();
    }

    private static Answer answer(HttpRequest request, HttpResponse<byte[]> response) {
        OpenApiCheck.check(request.method(), request.uri().getPath(), response.statusCode());
        return new Answer(response.statusCode(), response.headers().map(), response.body());
    }

    HttpRequest.Builder request(int node, String path, String... headers) {
        URI uri = URI.create("http://127.0.0.1:" + http.get(node - 1) + path);
        HttpRequest.Builder request = HttpRequest.newBuilder(uri);
        return headers.length == 0 ? request : request.headers(headers);
    }

    HttpClient client() {
        return client;
    }

    /** Waits until the node answers that it is ready. */
    void awaitReady(int... numbers) throws Exception {
        for (int number : numbers) {
            Waiting.await("node-" + number + " is ready", () -> isReady(number));
        }
    }

    /** Waits until all nodes have found each other, and replies say whether a key is new. */
    void awaitNewestFormats() throws Exception {
        Waiting.await("the newest formats are in use", () -> {
            JsonNode level = get(1, "/api/v1/status").json().path("formatLevel");
            return level.asInt() == FormatLevel.NEWEST;
        });
    }

    private boolean isReady(int number) throws Exception {
        try {
            return get(number, "/ready").status() == 200;
        } catch (IOException notListening) {
            return false;
        }
    }

    /** Waits until the node listens. */
    void awaitListening(int number) throws Exception {
        Waiting.await("node-" + number + " listens", () -> {
            try {
                return get(number, "/alive").status() == 200;
            } catch (IOException notYet) {
                return false;
            }
        });
    }

    String leader() throws Exception {
        return get(running.firstKey(), "/api/v1/status").json().get("leader").asText();
    }

    @Override
    public void close() {
        List.copyOf(running.keySet()).forEach(this::stop);
    }

    /** Returns the number of readers of a node's event stream, by its metrics. */
    int eventStreams(int node) throws Exception {
        return metric(node, "raft_http_event_streams");
    }

    /** Returns the number of requests that wait for a lock or a change, by the metrics of the node. */
    int waitingRequests(int node) throws Exception {
        return metric(node, "raft_http_waiting_requests");
    }

    private int metric(int node, String name) throws Exception {
        return get(node, "/metrics")
                .text()
                .lines()
                .filter(line -> line.startsWith(name + "{"))
                .map(line -> (int) Double.parseDouble(line.substring(line.indexOf(' ') + 1)))
                .findFirst()
                .orElseThrow();
    }
}
