package io.balsa.it.http;

import static io.balsa.it.fixture.Waiting.join;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Consistency;
import io.balsa.client.Connection;
import io.balsa.client.tunnel.Frame;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.RawTunnel;
import io.balsa.it.fixture.Timeouts;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KvCommand;
import io.balsa.kv.KvQuery;
import io.balsa.model.MachineAddress;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.Request;
import io.balsa.protocol.Target;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whatever a client sends through a tunnel, a node with a small heap goes on serving the others. */
@Tag("slow-2")
final class TunnelLimitsIT {
    private static final byte[] KEY = "large".getBytes(UTF_8);
    private static final byte[] GET = new KvQuery.Get(KEY).encode();
    private static final long[] EXTREMES = {Long.MIN_VALUE, -1, 0, 1, Long.MAX_VALUE};

    private static NodeProcesses nodes;
    private static Connection client;
    private static int port;

    private final List<RawTunnel> tunnels = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        nodes = new NodeProcesses(folder, 1);
        port = URI.create(nodes.serveHttp("node-1")).getPort();
        nodes.jvm("-Xmx256m");
        nodes.startAll();
        client = connect();
        Waiting.served(() -> client.submit(new KvCommand.Put(KEY, new byte[1_000_000]).encode()));
    }

    private static Connection connect() {
        return Connection.open(List.of("http://127.0.0.1:" + port), new Target("", ""), Timeouts.client());
    }

    @AfterEach
    void othersAreServed() throws Exception {
        assertThat(join(client.submit(new KvCommand.Put(new byte[1], new byte[100_000]).encode()))
                        .index())
                .isPositive();
        assertThat(join(client.read(GET)).reply()).hasSizeGreaterThan(1_000_000);
        for (RawTunnel tunnel : tunnels) {
            tunnel.close();
        }
    }

    @AfterAll
    static void stop() {
        client.close();
        nodes.close();
    }

    @Test
    void everyRequestWithExtremeNumbersIsAnswered() throws Exception {
        RawTunnel tunnel = open();
        long id = 0;
        for (int i = 0; i < EXTREMES.length * EXTREMES.length; i++) {
            for (Frame frame : frames(++id, EXTREMES[i / EXTREMES.length], EXTREMES[i % EXTREMES.length])) {
                tunnel.send(frame);
                assertThat(tunnel.answerTo(id)).isNotInstanceOf(Frame.Unknown.class);
            }
        }
    }

    private static List<Frame> frames(long id, long one, long other) {
        byte[][] small = {new KvQuery.Get(new byte[1]).encode()};
        String node = nodes.address(nodes.ids().get(0));
        Stream<Frame> requests = Stream.of(
                        new Request.Query(Consistency.STALE, one, true, small, Optional.empty()),
                        new Request.Query(Consistency.LEASE, one, false, new byte[0][], Optional.empty()),
                        new Request.Query(Consistency.LINEARIZABLE, one, true, small, Optional.of(other)),
                        new Request.Submit(one, other, one, small),
                        new Request.Submit(one, other, other, new byte[0][]),
                        new Request.OpenSession(Optional.of(one)),
                        new Request.CloseSession(one))
                .map(request -> new Frame.Relay(id, other == 1 ? one : 60_000, request));
        Stream<Frame> questions = Stream.of(new AdminQuestion.Log(one, other), new AdminQuestion.Skip(one))
                .map(question -> new Frame.Ask(id, 60_000, node, question));
        return Stream.concat(requests, questions).toList();
    }

    @Test
    void manyReadsOfALargeValueInOneFrameAreRefused() throws Exception {
        byte[][] queries = new byte[600][];
        Arrays.fill(queries, GET);
        RawTunnel tunnel = open();

        tunnel.send(new Frame.Relay(
                1, 60_000, new Request.Query(Consistency.STALE, Long.MAX_VALUE, true, queries, Optional.empty())));

        assertThat(tunnel.answerTo(1)).isInstanceOf(Frame.Failed.class);
    }

    /** The answers have 300 MB together, and the timeout of the last read counts from the start of all. */
    @Test
    void aClientGetsThemOneByOne() {
        try (Connection reader = connect()) {
            List<CompletionStage<Integer>> reads = Stream.generate(
                            () -> reader.read(GET).thenApply(answer -> answer.reply().length))
                    .limit(300)
                    .toList();

            assertThat(reads).allSatisfy(read -> assertThat(join(read)).isGreaterThan(1_000_000));
        }
    }

    @Test
    void clientsThatReadNothingHarmNoOther() throws Exception {
        Request read = new Request.Query(Consistency.STALE, Long.MAX_VALUE, true, new byte[][] {GET}, Optional.empty());
        for (int i = 0; i < 8; i++) {
            RawTunnel tunnel = open();
            for (int id = 1; id <= 60; id++) {
                tunnel.send(new Frame.Relay(id, 60_000, read));
            }
        }

        assertThat(join(client.read(GET)).reply()).hasSizeGreaterThan(1_000_000);
    }

    /** A released client asks for a linearizable answer, and does not know the other frame. */
    @Test
    void theNodeGoesOnWithAWatchOnlyIfItsClientAllowsThat() throws Exception {
        byte[] key = "watched".getBytes(UTF_8);
        long index = join(client.submit(new KvCommand.Put(key, key).encode())).index();
        KvQuery changes = new KvQuery.ChangesInGeneration(
                new KvQuery.Changes(key, false, index, 10), KvQuery.ChangesInGeneration.ANY);
        byte[] query = MachineAddress.put(CoordinationMachines.KEYS, changes.encode());
        join(client.submit(new KvCommand.Put(key, KEY).encode()));
        RawTunnel tunnel = open();

        tunnel.send(new Frame.Relay(1, 60_000, Request.Query.waiting(Consistency.LINEARIZABLE, 30_000, query)));
        assertThat(tunnel.answerTo(1)).isInstanceOf(Frame.Replied.class);

        tunnel.send(new Frame.Relay(2, 60_000, Request.Query.waiting(Consistency.STALE, 30_000, query)));
        assertThat(tunnel.answerTo(2)).isInstanceOf(Frame.Continued.class);
    }

    @Test
    void theHeadsOfLargeFramesTakeNoMemory() throws Exception {
        byte[] large = RawTunnel.encode(new Frame.Relay(1, 1, new Request.Submit(1, 1, 1, new byte[1][1_000_000])));
        for (int i = 0; i < 100; i++) {
            open().send(Arrays.copyOf(large, 100));
        }
        RawTunnel tunnel = open();

        tunnel.send(large);

        assertThat(tunnel.answerTo(1).toString()).doesNotContain("busy");
    }

    private RawTunnel open() throws Exception {
        tunnels.add(new RawTunnel(port));
        return tunnels.get(tunnels.size() - 1);
    }
}
