package io.balsa.peers.server;

import io.balsa.peers.run.Child;
import io.balsa.peers.run.Place;
import io.balsa.peers.run.Subject;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.WatchOption;
import io.vertx.core.Vertx;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The etcd on the path, with Balsa's timeouts. Its client is jetcd, and HTTP goes through its JSON gateway. */
final class EtcdServers extends HttpServers {
    private static final ByteSequence KEY = ByteSequence.from(NAME, StandardCharsets.UTF_8);
    private static final Pattern LEADS = Pattern.compile("\"member_id\":\"(\\d+)\".*\"leader\":\"\\1\"");

    /** The threads of all clients. */
    private final Vertx vertx = Vertx.vertx();

    EtcdServers(Subject subject) {
        super(subject, 3);
    }

    @Override
    protected ProcessBuilder command(Place place) {
        return new ProcessBuilder(
                "etcd",
                "--name=" + place.id(),
                "--data-dir=" + place.folder().resolve("data"),
                "--listen-client-urls=" + url(place),
                "--advertise-client-urls=" + url(place),
                "--listen-peer-urls=http://" + place.address(),
                "--initial-advertise-peer-urls=http://" + place.address(),
                "--initial-cluster=" + place.join(",", peer -> peer.id() + "=http://" + peer.address()),
                "--heartbeat-interval=" + Place.HEARTBEAT,
                "--election-timeout=" + Place.ELECTION_TIMEOUT,
                "--quota-backend-bytes=" + (8L << 30), // it keeps each version of a large value
                "--logger=zap",
                "--log-level=error");
    }

    @Override
    protected boolean leads(Place place) {
        return LEADS.matcher(send(place, new Request("POST", "/v3/maintenance/status", "{}"))
                        .join()
                        .orElse(""))
                .find();
    }

    @Override
    Request put(String key) {
        return new Request(
                "POST", "/v3/kv/put", "{\"key\":\"" + base64(key) + "\",\"value\":\"" + base64(VALUE) + "\"}");
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    Store store(Place place) {
        return new EtcdStore(open(place).getKVClient());
    }

    private io.etcd.jetcd.Client open(Place place) {
        return io.etcd.jetcd.Client.builder()
                .endpoints(url(place))
                .keepaliveWithoutCalls(false)
                .useVertx()
                .vertx(vertx)
                .build();
    }

    @Override
    Servers.Client connect(Place place) throws Exception {
        io.etcd.jetcd.Client etcd = open(place);
        return new EtcdClient(
                etcd,
                await(etcd.getLeaseClient().grant(Duration.ofDays(1).toSeconds()))
                        .getID());
    }

    private static <T> T await(Future<T> answer) throws Exception {
        return answer.get(Child.LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    /** It makes text of what it reads, as Balsa's client does. */
    private record EtcdStore(KV etcd) implements Store {
        @Override
        public CompletionStage<?> put(String map, int key, String value) {
            return etcd.put(bytes(map + "/k" + key), bytes(value));
        }

        @Override
        public CompletionStage<Integer> get(String map, int key) {
            return etcd.get(bytes(map + "/k" + key))
                    .thenApply(answer -> text(answer.getKvs().get(0).getValue()).length());
        }

        @Override
        public CompletionStage<Integer> scan(String map) {
            return etcd.get(bytes(map + "/"), GetOption.builder().isPrefix(true).build())
                    .thenApply(answer -> answer.getKvs().stream()
                            .collect(Collectors.toMap(pair -> text(pair.getKey()), pair -> text(pair.getValue())))
                            .size());
        }

        private static ByteSequence bytes(String text) {
            return ByteSequence.from(text, StandardCharsets.UTF_8);
        }

        private static String text(ByteSequence bytes) {
            return bytes.toString(StandardCharsets.UTF_8);
        }
    }

    private record EtcdClient(io.etcd.jetcd.Client etcd, long lease) implements Servers.Client {
        @Override
        public void acquireAndRelease() throws Exception {
            ByteSequence held = await(etcd.getLockClient().lock(KEY, lease)).getKey();
            await(etcd.getLockClient().unlock(held));
        }

        @Override
        public void write() throws Exception {
            await(etcd.getKVClient().put(KEY, ByteSequence.from(VALUE, StandardCharsets.UTF_8)));
        }

        @Override
        public void watch(Runnable listener) throws Exception {
            CompletableFuture<Void> created = new CompletableFuture<>();
            etcd.getWatchClient()
                    .watch(KEY, WatchOption.builder().withCreateNotify(true).build(), answer -> {
                        created.complete(null);
                        answer.getEvents().forEach(event -> listener.run());
                    });
            await(created);
        }
    }
}
