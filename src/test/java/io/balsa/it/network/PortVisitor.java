package io.balsa.it.network;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.client.BalsaClient;
import io.balsa.client.Connection;
import io.balsa.it.fixture.Waiting;
import io.balsa.it.network.ClosedByDefaultIT.Kind;
import io.balsa.kv.KvCommand;
import io.balsa.kv.KvQuery;
import io.balsa.protocol.Target;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * The clients of {@link ClosedByDefaultIT}. The owner stores a value through each port, a stranger tries to read and
 * to change it in each protocol, and the owner reads it again.
 */
final class PortVisitor {
    static final String DONE = "only the open node has served the stranger";

    private static final byte[] KEY = "k".getBytes(UTF_8);
    private static final byte[] GET = new KvQuery.Get(KEY).encode();
    private static final String PRIVATE = "private-text";

    private record Port(Kind kind, String address) {
        static Port parse(String text) {
            String[] parts = text.split("@", 2);
            return new Port(Kind.valueOf(parts[0]), parts[1]);
        }

        boolean isOpen() {
            return kind == Kind.OPEN;
        }

        /** Returns how a client that is let in names the port. */
        String endpoint() {
            return address.endsWith(":" + kind.port()) ? address : (isOpen() ? "http://" : "https://") + address;
        }
    }

    private PortVisitor() {}

    /** @param ports each as {@code KIND@HOST:PORT} */
    public static void main(String[] ports) {
        try {
            Stream.of(ports)
                    .map(port ->
                            CompletableFuture.runAsync(() -> visit(Port.parse(port)), task -> new Thread(task).start()))
                    .toList()
                    .forEach(CompletableFuture::join);
            System.out.println(DONE);
        } catch (RuntimeException failure) {
            System.out.println(failure);
        }
        Runtime.getRuntime().halt(0);
    }

    private static void visit(Port port) {
        if (port.isOpen()) {
            Connection stranger = open(port.endpoint(), "");
            Waiting.served(() -> stranger.submit(put("changed")));
            assertThat(valueIn(stranger)).contains("changed");
            assertThat(port.endpoint().equals(port.address()) || curl(port.endpoint()))
                    .as("curl at %s", port)
                    .isTrue();
            return;
        }
        Connection owner = open(port.endpoint(), "raft.tls.secret-file = secret");
        List<BalsaClient> groups = new ArrayList<>(List.of(owner));
        if (port.kind().hasShard()) {
            groups.addAll(Waiting.served(() -> owner.shards("parts")).all());
        }
        groups.forEach(group -> Waiting.served(() -> group.submit(put(PRIVATE))));
        System.out.println("the owner has written through " + port);

        assertThat(successes(port.address())).as("the stranger at %s", port).isEmpty();
        assertThat(groups).allSatisfy(group -> assertThat(valueIn(group)).contains(PRIVATE));
    }

    /** Returns the attempts that have succeeded. The stranger has the public certificate of the authority. */
    private static List<String> successes(String address) {
        List<String> urls = List.of("http://" + address, "https://" + address);
        List<CompletionStage<Stream<String>>> attempts = new ArrayList<>();
        for (String endpoint : List.of(address, urls.get(0), urls.get(1))) {
            Connection stranger = open(endpoint, "raft.client.timeout = 3 s, raft.tls.trust-store = authority.pem");
            for (CompletionStage<?> request : List.of(stranger.read(GET), stranger.submit(put("changed")))) {
                attempts.add(request.handle((reply, failure) -> Stream.ofNullable(failure == null ? endpoint : null)));
            }
        }
        Stream<String> byCurl = urls.stream()
                .flatMap(url -> Stream.of(url, url + "/sets/parts"))
                .filter(PortVisitor::curl);
        return Stream.concat(byCurl, attempts.stream().flatMap(Waiting::join)).toList();
    }

    /** Returns whether curl can read or write the key. */
    private static boolean curl(String url) {
        String curl = "curl -fs --noproxy '*' -m 30 --cacert authority.pem " + url + "/api/v1/kv/k";
        try {
            return new ProcessBuilder("sh", "-c", curl + " || " + curl + " -X PUT -d changed")
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException | InterruptedException failure) {
            throw new AssertionError(failure);
        }
    }

    private static Connection open(String endpoint, String settings) {
        Config config = ConfigFactory.parseString("raft.client.timeout = 1 m\n" + settings);
        return Connection.open(List.of(endpoint), new Target("shop", "main"), config);
    }

    private static String valueIn(BalsaClient group) {
        return new String(Waiting.served(() -> group.read(GET)).reply(), UTF_8);
    }

    private static byte[] put(String value) {
        return new KvCommand.Put(KEY, value.getBytes(UTF_8)).encode();
    }
}
