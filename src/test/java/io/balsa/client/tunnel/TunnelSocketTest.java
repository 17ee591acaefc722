package io.balsa.client.tunnel;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.config.HttpEndpoint;
import io.balsa.protocol.Request;
import io.balsa.tls.keys.ClientCredentials;
import io.balsa.tls.keys.TlsFiles;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The bytes that a client writes to its socket. The test is the other end. */
final class TunnelSocketTest implements TunnelSocket.Listener {
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private final BlockingQueue<Frame> received = new LinkedBlockingQueue<>();
    private final CompletableFuture<Throwable> reasonOfEnd = new CompletableFuture<>();
    private Duration greetingTimeout = LIMIT;
    private Path token;
    private ClientCredentials credentials;
    private ServerSocket port;
    private TunnelSocket client;
    private Socket line;
    private DataInputStream in;

    /** A frame of the WebSocket, unmasked. */
    private record Fragment(int opcode, int mask, String payload) {}

    @BeforeEach
    void listen(@TempDir Path folder) throws IOException {
        port = new ServerSocket(0, 50, InetAddress.getByName("localhost"));
        port.setSoTimeout((int) LIMIT.toMillis());
        token = Files.writeString(folder.resolve("token"), "old");
        Path none = Path.of("");
        credentials = new ClientCredentials(
                new ClientCredentials.Sources("", token, TlsFiles.of(setting -> none), Duration.ofHours(1)), false);
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        if (line != null) {
            line.close();
        }
        port.close();
    }

    @Test
    void eachFrameHasItsOwnMask() throws Exception {
        open();

        sendCommand(100_000);

        List<Integer> masks = new ArrayList<>();
        while (masks.size() < 4) {
            masks.add(next().mask());
        }
        assertThat(masks).doesNotHaveDuplicates();
    }

    @Test
    void aClientThatLeavesSendsCloseAndNothingAfterIt() throws Exception {
        open();

        client.close();
        sendCommand(1);

        assertCloses("03e8");
    }

    @ParameterizedTest
    @CsvSource({"8800, 03e8", "880203e9, 03e8", "8100, 03ea"})
    void closeIsAnsweredAndSoAreWrongFrames(String frame, String code) throws Exception {
        open();

        line.getOutputStream().write(HexFormat.of().parseHex(frame));

        assertCloses(code);
    }

    @Test
    void itEndsAlthoughTheOtherEndReadsNothing() throws Exception {
        open();
        sendCommand(16 << 20);
        next();

        client.close();

        assertThat(client.ended()).succeedsWithin(LIMIT);
    }

    @Test
    void theProxiesOfTheJvmAreNotAsked() throws IOException {
        List<URI> asked = new CopyOnWriteArrayList<>();
        ProxySelector before = ProxySelector.getDefault();
        ProxySelector.setDefault(new ProxySelector() {
            @Override
            public List<Proxy> select(URI uri) {
                asked.add(uri);
                return List.of(Proxy.NO_PROXY);
            }

            @Override
            public void connectFailed(URI uri, SocketAddress proxy, IOException failure) {}
        });
        try {
            connect("http");
        } finally {
            ProxySelector.setDefault(before);
        }

        assertThat(asked).noneMatch(uri -> uri.getPort() == port.getLocalPort());
    }

    @Test
    void tlsNamesAHostWithoutADotAndTheProtocol() throws IOException {
        connect("https");

        in.skipNBytes(3);
        String hello = new String(in.readNBytes(in.readUnsignedShort()), ISO_8859_1);

        assertThat(hello).contains("localhost", "http/1.1");
    }

    @Test
    void afterARefusalTheNextAttemptHasTheNewToken() throws IOException {
        connect("http");
        assertThat(head()).contains("Bearer old");
        line.getOutputStream().write("HTTP/1.1 401 Unauthorized\r\n\r\n".getBytes(ISO_8859_1));
        line.close();
        assertThat(client.ended()).succeedsWithin(LIMIT);

        Files.writeString(token, "rotated");
        connect("http");

        assertThat(head()).contains("Bearer rotated");
    }

    @Test
    void aTunnelWhoseRoleIsRefusedEndsOnlyIfThereIsAnotherTokenToShow() throws Exception {
        Frame denied = new Frame.Failed(1, false, Optional.of(Refusal.DENIED), "no");
        open();
        deliver(denied);
        deliver(new Frame.AtWork(2));

        Files.writeString(token, "rotated");
        deliver(denied);

        assertCloses("03e8");
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void aSilentNodeIsGivenUp(String scheme) {
        greetingTimeout = Duration.ofMillis(100);

        dial(scheme);

        assertThat(reasonOfEnd)
                .succeedsWithin(LIMIT, InstanceOfAssertFactories.THROWABLE)
                .hasMessage("no answer in time");
        assertThat(client.ended()).succeedsWithin(LIMIT);
    }

    @Test
    void aRefusalKeepsItsReasonAlthoughItsBodyNeverComes() throws IOException {
        greetingTimeout = Duration.ofSeconds(3);
        connect("http");
        head();

        line.getOutputStream().write("HTTP/1.1 403 Forbidden\r\nContent-Length: 9\r\n\r\n".getBytes(ISO_8859_1));

        assertThat(reasonOfEnd)
                .succeedsWithin(LIMIT, InstanceOfAssertFactories.THROWABLE)
                .hasMessageStartingWith("it answers 403");
    }

    @Test
    void theTimeoutEndsWithTheGreeting() throws Exception {
        greetingTimeout = Duration.ofSeconds(3);

        open();

        assertThat(reasonOfEnd)
                .failsWithin(greetingTimeout.plusMillis(200))
                .withThrowableOfType(TimeoutException.class);
        deliver(new Frame.AtWork(2));
    }

    private void dial(String scheme) {
        HttpEndpoint endpoint = HttpEndpoint.parse(scheme + "://localhost:" + port.getLocalPort());
        client = new TcpTunnelSocket(
                endpoint,
                credentials,
                this,
                host -> HostAddresses.choose(InetAddress.getAllByName(host), 0, 0),
                greetingTimeout);
        client.open();
    }

    private void connect(String scheme) throws IOException {
        dial(scheme);
        line = port.accept();
        line.setSoTimeout((int) LIMIT.toMillis());
        in = new DataInputStream(line.getInputStream());
    }

    private void open() throws Exception {
        connect("http");
        String key = head().replaceFirst("(?s).*Sec-WebSocket-Key: (\\S+).*", "$1");
        String answer = "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: upgrade\r\n"
                + "Sec-WebSocket-Protocol: balsa.1\r\nSec-WebSocket-Accept: " + WebSocket.accept(key) + "\r\n\r\n";
        line.getOutputStream().write(answer.getBytes(ISO_8859_1));
        deliver(new Frame.AtWork(1));
    }

    private String head() throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append((char) in.readUnsignedByte());
        }
        return head.toString();
    }

    private void deliver(Frame frame) throws Exception {
        line.getOutputStream().write(WebSocket.encode(List.of(frame), Optional.empty()));
        assertThat(received.poll(LIMIT.toSeconds(), TimeUnit.SECONDS)).isEqualTo(frame);
    }

    private void sendCommand(int bytes) {
        client.send(new Frame.Relay(1, 1, new Request.Submit(1, 1, 1, new byte[1][bytes])));
        client.flush();
    }

    private Fragment next() throws IOException {
        int opcode = in.readUnsignedByte() - WebSocket.FINAL;
        int length = in.readUnsignedByte() - WebSocket.MASKED;
        byte[] payload = new byte[length == WebSocket.TWO_BYTES ? in.readUnsignedShort() : length];
        int mask = in.readInt();
        in.readFully(payload);
        WebSocket.applyMask(mask, payload, 0, payload.length);
        return new Fragment(opcode, mask, HexFormat.of().formatHex(payload));
    }

    private void assertCloses(String code) throws IOException {
        assertThat(next()).extracting(Fragment::opcode, Fragment::payload).containsExactly(WebSocket.CLOSE, code);
        assertThat(in.read()).isNegative();
        assertThat(client.ended()).succeedsWithin(LIMIT);
    }

    @Override
    public void onFrames(TunnelSocket socket, List<Frame> frames) {
        received.addAll(frames);
    }

    @Override
    public void onEnd(TunnelSocket socket, Throwable reason) {
        reasonOfEnd.complete(reason);
    }

    @Override
    public void onWorkRequested() {}
}
