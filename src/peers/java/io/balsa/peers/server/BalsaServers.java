package io.balsa.peers.server;

import io.balsa.client.Connection;
import io.balsa.coordination.Coordination;
import io.balsa.peers.run.Child;
import io.balsa.peers.run.Place;
import io.balsa.peers.run.Subject;
import java.io.IOException;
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
        return subject().script("bin/node.sh", place.writeConf(settings));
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
