package io.balsa.http.socket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.balsa.config.NodeConfig;
import io.balsa.http.handler.Responses;
import io.balsa.http.tunnel.TunnelStage;
import io.balsa.threads.TimerThread;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.io.TcpMessage;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Connections with slow readers, and at a shutdown. The sockets have the smallest buffers that the kernel allows. */
@Tag("long")
final class HttpPortTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final String SMALL_BUFFER = "pekko.http.server.socket-options.so-send-buffer-size = 1024";

    private final ActorTestKit kit = ActorTestKit.create();
    private final ConnectionTable table = new ConnectionTable(8, 100, 1 << 20);
    private final BlockingQueue<Asked> asked = new LinkedBlockingQueue<>();
    private final List<Socket> sockets = new ArrayList<>();
    private InetSocketAddress address;

    private record Asked(HttpRequest request, CompletableFuture<HttpResponse> answer) {
        void answerWith(int bytes) {
            answer.complete(Responses.octets(new byte[bytes]));
        }
    }

    @AfterEach
    void stop() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        kit.shutdownTestKit();
    }

    @Test
    void aWriteUnderWayAtShutdownHasAnUnknownOutcome() throws Exception {
        listen("1 h");
        Socket write = send(request("DELETE", ""));
        next();

        CoordinatedShutdown.get(kit.system()).runAll(CoordinatedShutdown.unknownReason());

        assertThat(write.getInputStream())
                .asString(UTF_8)
                .startsWith("HTTP/1.1 504")
                .contains("Connection: close", "outcome-unknown")
                .containsIgnoringWhitespaces("\"outcome\":\"unknown\"", "\"retryable\":false");
    }

    @Test
    void theLastAnswerOfAClosingConnectionSaysSo() throws Exception {
        listen("1 h", request -> {
            // From another thread, whose message reaches the stage later than an answer that is ready at once.
            CompletableFuture.runAsync(() -> table.forEach(ConnectionTable.Connection::close))
                    .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            return CompletableFuture.completedFuture(Responses.octets(new byte[1]));
        });

        Socket read = send(request("GET", ""));

        assertThat(read.getInputStream())
                .asString(UTF_8)
                .startsWith("HTTP/1.1 200")
                .contains("Connection: close");
    }

    @Test
    void aHandlerLearnsThatItsClientSendsNoMoreAndCanStillAnswer() throws Exception {
        listen("1 h");
        Socket leaving = send(request("GET", ""));
        Asked underWay = next();

        leaving.shutdownOutput();

        assertThat(ConnectionStage.readerGone(underWay.request())).succeedsWithin(LIMIT);
        underWay.answerWith(SocketStage.PIECE + 1);
        assertThat(leaving.getInputStream().readAllBytes()).hasSizeGreaterThan(SocketStage.PIECE);
    }

    @Test
    void aBacklogCostsTheConnectionOfAClientThatReadsNothing() throws Exception {
        listen("1 h");
        Socket stalled = send(request("GET", ""));

        next().answerWith(2 << 20);

        assertThat(untilEmpty()).succeedsWithin(LIMIT);
        assertThatThrownBy(() -> stalled.getInputStream().readAllBytes()).isInstanceOf(SocketException.class);
    }

    @Test
    void aClientThatReadsNothingLosesItsBusySlot() throws Exception {
        listen("2 s");
        send(request("GET", "") + request("GET", ""));

        next().answerWith(200_000);
        next();

        assertThat(untilEmpty()).succeedsWithin(LIMIT);
    }

    @Test
    void theUnreadEndOfALastAnswerDoesNotKeepTheSocket() throws Exception {
        listen("2 s");
        Socket stalled = send(request("GET", "Connection: close\r\n"));
        stalled.shutdownOutput();

        next().answerWith(15_000);

        assertThat(untilEmpty()).succeedsWithin(LIMIT);
        assertThatThrownBy(() -> stalled.getInputStream().readAllBytes()).isInstanceOf(SocketException.class);
    }

    @Test
    void halfARequestDoesNotKeepAClosingConnection() throws Exception {
        listen("1 h");
        Socket slow = send(request("GET", "") + "GET / HT");
        next().answerWith(1);
        assertThat(slow.getInputStream().read()).isEqualTo('H');

        table.forEach(ConnectionTable.Connection::close);

        assertThat(untilEmpty()).succeedsWithin(LIMIT);
    }

    /** The delay stands for TLS, which runs on another thread. */
    @Test
    void theEndOfAConnectionDoesNotOvertakeItsAnswer() {
        OpenConnection connection = new OpenConnection(table, 0);
        connection.begin(HttpRequest.create("/"));
        connection.finish();
        ByteString answer = ByteString.fromString("answer");
        Flow<ByteString, ByteString, NotUsed> server =
                Flow.fromSinkAndSource(Sink.ignore(), Source.single(answer).initialDelay(Duration.ofSeconds(2)));

        TestProbe<Tcp.Command> socket = kit.createTestProbe();

        server.join(new SocketStage(Adapter.toClassic(socket.ref()), table, LIMIT))
                .addAttributes(Attributes.apply(connection))
                .run(kit.system());

        socket.expectMessageClass(Tcp.Register.class, LIMIT);
        socket.expectMessage(LIMIT, TcpMessage.resumeReading());
        assertThat(socket.expectMessageClass(Tcp.Write.class, LIMIT).data().utf8String())
                .isEqualTo("answer");
    }

    /** The end of the actor system would reset a socket that is still being closed. */
    @Test
    void aConnectionKeepsItsSlotUntilItsSocketIsClosed() {
        OpenConnection connection = new OpenConnection(table, 0);
        TestProbe<Tcp.Command> socket = kit.createTestProbe();
        Flow.<ByteString, ByteString>fromSinkAndSource(Sink.ignore(), Source.empty())
                .join(new SocketStage(Adapter.toClassic(socket.ref()), table, LIMIT))
                .addAttributes(Attributes.apply(connection))
                .run(kit.system());
        ActorRef stage = socket.expectMessageClass(Tcp.Register.class, LIMIT).handler();
        socket.expectMessage(LIMIT, TcpMessage.resumeReading());
        socket.expectMessage(LIMIT, TcpMessage.close());

        socket.expectNoMessage(Duration.ofMillis(200));
        assertThat(table.isEmpty()).isFalse();
        stage.tell(Tcp.Closed$.MODULE$, ActorRef.noSender());

        assertThat(connection.ended()).succeedsWithin(LIMIT);
        assertThat(table.isEmpty()).isTrue();
    }

    @Test
    void aWaitingRequestGetsNoLargeAnswerWhileTooManyAreUnread() throws Exception {
        listen("1 h");
        Socket large = send(request("GET", "Connection: close\r\n"));
        Asked forLarge = next();
        Socket small = send(request("GET", "Connection: close\r\n"));
        Asked forSmall = next();
        assertThat(List.of(forLarge, forSmall)).allMatch(one -> ConnectionStage.startWaiting(one.request()));
        for (int i = 0; i < 8 + 16; i++) {
            table.markBlocked(new OpenConnection(table, 0), 1 << 20);
        }

        forLarge.answerWith(SocketStage.PIECE + 1);
        forSmall.answerWith(1);

        assertThat(large.getInputStream())
                .asString(UTF_8)
                .startsWith("HTTP/1.1 503")
                .contains("have not read");
        assertThat(small.getInputStream()).asString(UTF_8).startsWith("HTTP/1.1 200");
    }

    private static NodeConfig config(String idleTimeout) throws IOException {
        return NodeConfig.of(ConfigFactory.parseMap(Map.of(
                "raft.cluster-id", "c",
                "raft.node-id", "n",
                "raft.peers.n", "pekko://raft@127.0.0.1:7051/user/raft",
                "raft.http.host", "127.0.0.1",
                "raft.http.port", Integer.toString(freePort()),
                "raft.http.idle-timeout", idleTimeout)));
    }

    private static int freePort() throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return free.getLocalPort();
        }
    }

    private void listen(String idleTimeout) throws Exception {
        listen(idleTimeout, request -> {
            Asked one = new Asked(request, new CompletableFuture<>());
            asked.add(one);
            return one.answer();
        });
    }

    private void listen(String idleTimeout, Function<HttpRequest, CompletionStage<HttpResponse>> handler)
            throws Exception {
        ServerSettings settings = ServerSettings.create(ConfigFactory.parseString(SMALL_BUFFER)
                .withFallback(kit.system().settings().config()));
        ConnectionStage stage = new ConnectionStage(Duration.ofHours(1), handler);
        address = new HttpPort(kit.system(), config(idleTimeout).http(), table)
                .listen(settings, stage, new TunnelStage())
                .toCompletableFuture()
                .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    private static String request(String method, String headers) {
        return method + " / HTTP/1.1\r\nHost: localhost\r\n" + headers + "\r\n";
    }

    private Socket send(String requests) throws IOException {
        Socket socket = new Socket();
        sockets.add(socket);
        socket.setReceiveBufferSize(1024);
        socket.setSoTimeout((int) LIMIT.toMillis());
        socket.connect(address);
        socket.getOutputStream().write(requests.getBytes(UTF_8));
        return socket;
    }

    private Asked next() throws InterruptedException {
        Asked next = asked.poll(LIMIT.toSeconds(), TimeUnit.SECONDS);
        assertThat(next).as("a request").isNotNull();
        return next;
    }

    private CompletionStage<Void> untilEmpty() {
        return table.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : TimerThread.pause(Duration.ofMillis(20)).thenCompose(later -> untilEmpty());
    }
}
