package io.balsa.peers.server;

import io.balsa.client.Connection;
import io.balsa.coordination.Coordination;
import io.balsa.peers.run.Child;
import io.balsa.peers.run.Place;
import io.balsa.peers.run.Subject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Nodes of {@code bin/node.sh}, and the client without Pekko. */
final class BalsaServers extends HttpServers {
    private final String settings;

    BalsaServers(Subject subject) {
        this(subject, 3, "");
    }

    BalsaServers(Subject subject, int size, String settings) {
        super(subject, size);
        this.settings = settings;
    }

    @Override
    protected ProcessBuilder command(Place place) throws IOException {
        String http = "raft.http { host = \"" + place.host() + "\", port = " + place.clientPort() + " }\n";
        Path conf =
                Files.writeString(place.clusterFolder().resolve(place.id() + ".conf"), place.hocon() + http + settings);
        return script("bin/node.sh", conf.toString());
    }

    /** Makes the class archive, as an operator does once. */
    void prepare() throws IOException, InterruptedException {
        new Child("bin/cds.sh", script("bin/cds.sh", "--if-missing")).awaitSuccess();
    }

    private ProcessBuilder script(String name, String argument) {
        ProcessBuilder command =
                new ProcessBuilder(subject().distribution().resolve(name).toString(), argument);
        command.environment().put("JAVA_HOME", subject().jdk().toString());
        command.environment()
                .put("NODE_JAVA_OPTS", "-Xmx2g " + String.join(" ", subject().options()));
        return command;
    }

    @Override
    protected boolean leads(Place place) {
        return send(place, new Request("GET", "/api/v1/status", ""))
                .join()
                .orElse("")
                .contains("\"leader\":\"" + place.id() + "\"");
    }

    @Override
    Request put(String key) {
        return new Request("PUT", "/api/v1/kv/" + key, VALUE);
    }

    @Override
    Servers.Client connect(Place place) {
        return new BalsaClient(Coordination.of(Connection.open(url(place))));
    }

    @Override
    Store store(Place place) {
        return new BalsaStore(Coordination.of(Connection.open(url(place))));
    }

    private record BalsaStore(Coordination coordination) implements Store {
        @Override
        public CompletionStage<?> put(String map, int key, String value) {
            return coordination.map(map).putAsync("k" + key, value);
        }

        @Override
        public CompletionStage<Integer> get(String map, int key) {
            return coordination
                    .map(map)
                    .getAsync("k" + key)
                    .thenApply(value -> value.orElseThrow().length());
        }

        @Override
        public CompletionStage<Integer> scan(String map) {
            return coordination.map(map).entriesAsync().thenApply(Map::size);
        }
    }

    private record BalsaClient(Coordination coordination) implements Servers.Client {
        @Override
        public void acquireAndRelease() {
            coordination.lock(NAME).acquire(Child.LIMIT).close();
        }

        @Override
        public void write() {
            coordination.map(NAME).put(NAME, VALUE);
        }

        @Override
        public void watch(Runnable listener) {
            coordination.map(NAME).watch(NAME, change -> listener.run());
        }
    }
}
