package io.balsa.it.network;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.balsa.client.Connection;
import io.balsa.it.fixture.KeyValueClient;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.StrangeFrames;
import io.balsa.it.fixture.TlsClient;
import io.balsa.it.fixture.Waiting;
import io.balsa.tls.CertificateAuthority;
import io.balsa.transport.ArteryFrames;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node with 256 MB, and programs that send to its port what no node sends. A second later the node uses no more than
 * before. {@code -Dsecurity.frames=100000} is the long run.
 */
@Tag("slow-5")
final class PeerPortIT {
    private static final int FRAMES = Integer.getInteger("security.frames", 300);

    /** How many of these use TLS. A handshake takes a hundred times as long as sending one. */
    private static final int FRAMES_OVER_TLS = FRAMES / 10;

    private static final String NODE = "node-1";

    /** Connections that have each sent all but the end of the largest message: together more than the heap. */
    private static final int HALF_MESSAGES = 70;

    private static final int HALF_MESSAGES_OVER_TLS = 10;

    private static final int LARGEST = 4 << 20;

    /** The most files and connections that a node may have open. */
    private static final int FILES = 400;

    private static final Pattern USED = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");

    /** Processor time that a node may use in a second without work. */
    private static final double IDLE_CORES = 0.5;

    private static final long HEAP_KIB = 20 << 10;

    private static final int KINDS_OF_LINES = 10;

    @TempDir
    private Path folder;

    /** Opens a connection to a port of this host. */
    private interface Caller {
        Socket call(int port) throws IOException;
    }

    @Test
    void unknownSendersHaveNoLastingCostAndLeaveFilesToTheNode() throws Exception {
        try (NodeProcesses nodes = new NodeProcesses(folder, 1)) {
            nodes.limitFiles(NODE, FILES);
            start(nodes);

            send(nodes, port -> new Socket(InetAddress.getLoopbackAddress(), port), FRAMES, HALF_MESSAGES);
            takeAllFiles(nodes);
        }
    }

    /** A node must always be able to open files and connections, for its log, its peers and its clients. */
    private static void takeAllFiles(NodeProcesses nodes) throws Exception {
        List<Socket> open = new ArrayList<>();
        try {
            for (int i = 0; i < FILES; i++) {
                open.add(new Socket(InetAddress.getLoopbackAddress(), nodes.port(NODE)));
            }

            put(nodes);
            assertThat(said(nodes)).contains("ulimit -n").doesNotContain("could not accept");
        } finally {
            for (Socket socket : open) {
                socket.close();
            }
        }
    }

    /**
     * With TLS only senders with a valid certificate get this far. Others have one of another authority, or none, and
     * fail in the handshake.
     */
    @Test
    void overTlsItIsTheSame() throws Exception {
        CertificateAuthority ours = new CertificateAuthority("ours");
        Path trust = ours.trust(file("trust"));
        Path password = CertificateAuthority.password(file("password"));
        Path alice = ours.issue(file("alice"), "urn:balsa:admin:alice");
        Path mallory = new CertificateAuthority("theirs").issue(file("mallory"), "urn:balsa:admin:mallory");
        Config tls = ConfigFactory.parseString("raft.tls.enabled = on")
                .withValue("raft.tls.trust-store", ConfigValueFactory.fromAnyRef(trust.toString()))
                .withValue("raft.tls.password-file", ConfigValueFactory.fromAnyRef(password.toString()));
        try (NodeProcesses nodes = new NodeProcesses(
                folder,
                1,
                "tls.enabled = on",
                "tls.trust-store = \"" + trust + "\"",
                "tls.password-file = \"" + password + "\"")) {
            nodes.set(NODE, "raft.tls.key-store = \"" + ours.issue(file("node"), "urn:balsa:node:" + NODE) + "\"");
            nodes.clients(tls.withValue("raft.tls.key-store", ConfigValueFactory.fromAnyRef(alice.toString())));
            start(nodes);

            knock(nodes, TlsClient.context(mallory, trust));
            knock(nodes, TlsClient.anonymous(trust));
            nodes.await("the handshake is refused", () -> said(nodes).contains("without a valid certificate"));
            assertThat(said(nodes)).as("nothing they sent was read").doesNotContain("PeerPort");

            SSLContext client = TlsClient.context(alice, trust);
            send(nodes, port -> secure(client, port), FRAMES_OVER_TLS, HALF_MESSAGES_OVER_TLS);
        }
    }

    private static void start(NodeProcesses nodes) throws Exception {
        nodes.set(NODE, "raft." + NodeProcesses.NO_VERIFICATION);
        nodes.jvm("-Xmx256m -XX:+ExitOnOutOfMemoryError");
        nodes.startAll();
        try (Connection connection = nodes.connect()) {
            nodes.awaitLeader();
            Waiting.served(() -> new KeyValueClient(connection).startPut("k", "v"));
        }
    }

    /** Sends a message that makes the node write a log line. */
    private static void knock(NodeProcesses nodes, SSLContext stranger) throws IOException {
        for (int i = 0; i < 10; i++) {
            send(nodes, port -> secure(stranger, port), StrangeFrames.NINE_BYTES);
        }
    }

    /**
     * Sends random bytes over this many connections, and then half a message over each of {@code halfMessages}
     * connections that stay open.
     */
    private static void send(NodeProcesses nodes, Caller caller, int connections, int halfMessages) throws Exception {
        long before = heap(nodes);
        long since = System.nanoTime();
        List<Socket> open = new ArrayList<>();
        try {
            StrangeFrames frames = new StrangeFrames(1);
            send(nodes, caller, StrangeFrames.NINE_BYTES);
            for (int i = 0; i < connections; i++) {
                send(nodes, caller, frames.next());
            }
            byte[] half = ArteryFrames.join(
                    ArteryFrames.greeting(ArteryFrames.LARGE),
                    ArteryFrames.frame(LARGEST, ArteryFrames.envelope(LARGEST - 1)));
            for (int i = 0; i < halfMessages; i++) {
                open.add(caller.call(nodes.port(NODE)));
                write(open.get(i), half);
            }
            put(nodes);
        } finally {
            for (Socket socket : open) {
                socket.close();
            }
        }
        TimeUnit.SECONDS.sleep(1);
        assertAsBefore(nodes, before, since);
    }

    private static void assertAsBefore(NodeProcesses nodes, long heap, long since) throws Exception {
        int lines = lines(nodes).size();
        long begin = System.nanoTime();
        long cpu = cpu(nodes);
        TimeUnit.SECONDS.sleep(1);
        double cores = (double) (cpu(nodes) - cpu) / (System.nanoTime() - begin);

        assertThat(cores).as("cores in use").isLessThan(IDLE_CORES);
        assertThat(lines(nodes)).as("says no more").hasSize(lines);
        assertThat(heap(nodes)).as("KiB in use").isLessThan(heap + HEAP_KIB);
        assertThat(lines(nodes).stream().filter(line -> line.contains(" WARN ") || line.contains(" ERROR ")))
                .as("a line for each kind and minute")
                .hasSizeBetween(1, KINDS_OF_LINES * minutesBegun(since));
        put(nodes);
    }

    private static int minutesBegun(long since) {
        return 1 + (int) TimeUnit.NANOSECONDS.toMinutes(System.nanoTime() - since);
    }

    private static void send(NodeProcesses nodes, Caller caller, byte... bytes) throws IOException {
        try (Socket socket = caller.call(nodes.port(NODE))) {
            write(socket, bytes);
        }
    }

    private static void write(Socket socket, byte... bytes) {
        try {
            socket.getOutputStream().write(bytes);
        } catch (IOException hungUp) {
            // The node may close the connection at any time.
        }
    }

    private static Socket secure(SSLContext context, int port) throws IOException {
        return context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port);
    }

    private static void put(NodeProcesses nodes) throws Exception {
        try (Connection connection = nodes.connect()) {
            new KeyValueClient(connection).put("k", "v");
        }
    }

    /** Returns the lines of the node, but not those about a busy machine. */
    private static List<String> lines(NodeProcesses nodes) throws IOException {
        return nodes.said(NODE).stream()
                .filter(line -> !line.contains("short of CPU"))
                .toList();
    }

    private static String said(NodeProcesses nodes) throws IOException {
        return String.join("\n", nodes.said(NODE));
    }

    /** Returns the processor time so far, ns. */
    private static long cpu(NodeProcesses nodes) {
        return nodes.process(NODE).info().totalCpuDuration().orElseThrow().toNanos();
    }

    /** Returns the used heap after a garbage collection, KiB. */
    private static long heap(NodeProcesses nodes) throws Exception {
        String pid = Long.toString(nodes.process(NODE).pid());
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        String info = Shell.run(jcmd, pid, "GC.class_histogram").text();
        Matcher used = USED.matcher(info);
        assertThat(used.find()).as(info).isTrue();
        return Long.parseLong(used.group(1)) >> 10;
    }

    private Path file(String name) {
        return folder.resolve(name);
    }
}
