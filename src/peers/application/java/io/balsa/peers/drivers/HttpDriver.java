package io.balsa.peers.drivers;

import com.fasterxml.jackson.databind.JsonNode;
import io.balsa.peers.interfaces.EchoMachine;
import io.balsa.peers.interfaces.EchoMachine.Fired;
import io.balsa.peers.interfaces.EchoMachine.Reply;
import io.balsa.peers.interfaces.Target;
import io.balsa.tls.keys.ClientCredentials;
import io.balsa.tls.keys.SharedSecret;
import io.balsa.tls.keys.TlsFiles;
import io.balsa.typed.Command;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** The REST API, on connections that stay open. */
final class HttpDriver implements Driver {
    private static final String API = "/api/v1/";
    private static final String MACHINE = "?machine=" + EchoMachine.NAME;
    private static final String WAITING = "&wait=" + WAIT.toSeconds() + "s";

    /** A session takes only so many commands, well below {@code raft.session.window}. */
    private static final int LOCKS_PER_SESSION = 2000;

    private final String url;
    private final HttpClient http;
    private String session = "";
    private long locks;

    HttpDriver(Target target) {
        // Without a pool of threads, the client adds as little as it can to the time of the node.
        HttpClient.Builder builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).executor(Runnable::run);
        if (target.tls()) {
            TlsFiles files = TlsFiles.of(setting -> setting.equals(SharedSecret.SETTING) ? Target.SECRET : Path.of(""));
            var credentials = new ClientCredentials(new ClientCredentials.Sources("", Path.of(""), files, WAIT), true);
            builder.sslContext(credentials.current().context().orElseThrow());
        }
        this.url = target.url();
        this.http = builder.build();
    }

    private byte[] call(String method, String path, String body, String... headers) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        HttpResponse<byte[]> answer = http.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
        if (answer.statusCode() / 100 != 2) {
            throw new IOException(method + " " + path + ": " + new String(answer.body(), StandardCharsets.UTF_8));
        }
        return answer.body();
    }

    private JsonNode json(String method, String path, String... headers) throws Exception {
        return Json.MAPPER.readTree(call(method, path, "", headers));
    }

    private JsonNode post(String path, Object body) throws Exception {
        return Json.MAPPER.readTree(
                call("POST", path, Json.MAPPER.writeValueAsString(body), "Content-Type", "application/json"));
    }

    @Override
    public void put(String map, String key, String value) throws Exception {
        call("PUT", API + "kv/" + map + "%2F" + key, value);
    }

    @Override
    public String get(String map, String key) throws Exception {
        return new String(call("GET", API + "kv/" + map + "%2F" + key, ""), StandardCharsets.UTF_8);
    }

    @Override
    public boolean lock(String name) throws Exception {
        if (locks % LOCKS_PER_SESSION == 0) {
            session = json("POST", API + "sessions").required("session").asText();
        }
        String[] header = {"Idempotency-Key", session + ":" + (locks++ % LOCKS_PER_SESSION + 1)};
        return json("PUT", API + "locks/" + name, header).has("fence")
                && json("DELETE", API + "locks/" + name, header).required("ok").asBoolean();
    }

    @Override
    public Reply send(Command<Reply> command, boolean toSet) throws Exception {
        String path = API + "commands/" + command.getClass().getSimpleName();
        return Json.reply(post(toSet ? "/sets/" + EchoMachine.SET + path : path + MACHINE, command));
    }

    @Override
    public Reply await(Fired query) throws Exception {
        return Json.reply(post(API + "queries/Fired" + MACHINE + WAITING, query));
    }

    /** Like the reader of the Java API, it hands the events over before it confirms them. */
    @Override
    public Feed events() throws Exception {
        String reader = API + "readers/" + READER;
        call("PUT", reader + MACHINE, "");
        AtomicLong handled = new AtomicLong();
        return Inbox.polling(
                () -> {
                    if (handled.get() > 0) {
                        call("POST", reader + "/confirm" + MACHINE + "&position=" + handled.get(), "");
                    }
                    JsonNode events = json("GET", reader + "/events" + MACHINE + WAITING);
                    handled.set(Json.lastPosition(events));
                    return Json.texts(events);
                },
                () -> {});
    }

    @Override
    public boolean transact(String key, String expected, Map<String, String> writes) throws Exception {
        List<Map<String, String>> puts = writes.entrySet().stream()
                .map(write -> Map.of("op", "put", "key", write.getKey(), "value", write.getValue()))
                .toList();
        var transaction = Map.of("op", "txn", "if", List.of(Map.of("key", key, "expected", expected)), "then", puts);
        return post(API + "commands", transaction).required("ok").asBoolean();
    }

    @Override
    public int scan(String map) throws Exception {
        String path = API + "kv?prefix=" + map + "/";
        JsonNode page = json("GET", path);
        int sum = Json.lengths(page);
        while (page.hasNonNull("next")) {
            page = json(
                    "GET", path + "&next=" + URLEncoder.encode(page.get("next").asText(), StandardCharsets.UTF_8));
            sum += Json.lengths(page);
        }
        return sum;
    }

    @Override
    public Feed watch(String map, String key) throws Exception {
        String path = API + "kv?prefix=" + map + "/" + key;
        AtomicLong index = new AtomicLong(json("GET", path).required("index").asLong());
        return Inbox.polling(
                () -> {
                    JsonNode changes = json("GET", path + "&after=" + index.get() + WAITING);
                    index.set(changes.required("index").asLong());
                    return changes.findValuesAsText("value");
                },
                () -> {});
    }

    @Override
    public void backup(Path file) throws Exception {
        Files.write(file, call("GET", API + "backup", ""));
    }
}
