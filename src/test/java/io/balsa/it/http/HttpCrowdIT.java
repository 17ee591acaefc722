package io.balsa.it.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.RawHttp;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Timing;
import io.balsa.model.FormatLevel;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * As many requests as may wait at a follower, each on its own connection. Holds the promise that they cause no election
 * with the shipped settings, and prints what they cost. {@code -Dbalsa.http.waiting=10000} is the long run, with the
 * default limit. {@link HttpOutageIT} has a small crowd in one JVM.
 */
@Tag("soak")
@Timing
final class HttpCrowdIT {
    private static final int DEFAULT_LIMIT = 10_000;
    private static final int WAITING = Integer.getInteger("balsa.http.waiting", 300);
    private static final Duration IDLE = Duration.ofMillis(WAITING * 2L);

    /** The test asks for metrics through the same queue of the kernel, so it keeps that queue short. */
    private static final int AT_ONCE = 500;

    private static final String KEY = "/api/v1/kv/k";
    private static final String HOST = "Host: localhost";

    @TempDir
    private Path folder;

    private final Map<String, Integer> ports = new HashMap<>();
    private final List<Socket> crowd = new ArrayList<>();
    private NodeProcesses nodes;
    private String leader;
    private String follower;

    @BeforeEach
    void start() throws Exception {
        String limit = WAITING == DEFAULT_LIMIT ? "" : "http.max-waiting = " + WAITING;
        nodes = new NodeProcesses(folder, limit);
        nodes.asShipped();
        for (String id : nodes.ids()) {
            ports.put(id, Ports.free());
            nodes.set(id, "raft.http.port = " + ports.get(id));
        }
        nodes.serveHttp();
        nodes.jvm("-Xmx2g");
        nodes.startAll();
        nodes.awaitLeader();
        for (String id : nodes.ids()) {
            nodes.await(id + " is ready for watches", () -> hasNewestFormats(id));
        }
        leader = nodes.awaitLeader();
        follower = nodes.others(leader).get(0);
        // A follower is ready only after a probe has made it compare itself with the leader.
        nodes.await(follower + " is ready", () -> ask("GET /health").startsWith("HTTP/1.1 200"));
    }

    @AfterEach
    void stop() throws IOException {
        leave();
        nodes.close();
    }

    @Test
    void aCrowdWaitsWakesLeavesAndOutlivesTheLeader() throws Exception {
        long index = put("first");
        long heap = heap();
        join(index);
        report("bytes of heap for each connection", (heap() - heap) / WAITING);
        long term = term();
        othersAreServed(index);

        index = wake("second");
        assertThat(term()).as("the term after the wake").isEqualTo(term);
        waitAgain(index);
        leave();
        nodes.await("the slots are free", () -> waiting() == 0);
        assertThat(term()).as("the term after all have left").isEqualTo(term);

        join(index);
        nodes.kill(leader);
        nodes.awaitLeader();
        term = term();
        wake("third");
        assertThat(term()).as("the term of the next leader").isEqualTo(term);
    }

    private void othersAreServed(long index) throws Exception {
        assertThat(ask("GET " + KEY + "?wait=5m&after=" + index))
                .startsWith("HTTP/1.1 503")
                .contains("raft.http.max-waiting");
        Duration cpu = nodes.cpu(follower);
        Duration cpuOfLeader = nodes.cpu(leader);
        Thread.sleep(IDLE.toMillis());
        report("ms of idle time", IDLE.toMillis());
        report("ms of CPU at the follower", nodes.cpu(follower).minus(cpu).toMillis());
        report("ms of CPU at the leader", nodes.cpu(leader).minus(cpuOfLeader).toMillis());
        for (String path : List.of("/health", "/metrics", KEY)) {
            long[] micros = new long[21];
            for (int i = 0; i < micros.length; i++) {
                long begin = System.nanoTime();
                assertThat(ask("GET " + path)).startsWith("HTTP/1.1 200");
                micros[i] = (System.nanoTime() - begin) / 1000;
            }
            Arrays.sort(micros);
            report("µs for " + path + ", median", micros[micros.length / 2]);
            report("µs for " + path + ", slowest", micros[micros.length - 1]);
        }
    }

    private void join(long index) throws Exception {
        long begin = System.nanoTime();
        while (crowd.size() < WAITING) {
            crowd.add(RawHttp.send(ports.get(follower), watch(index)));
            if (crowd.size() % AT_ONCE == 0 || crowd.size() == WAITING) {
                nodes.await("all wait", () -> waiting() == crowd.size());
            }
        }
        report("ms until all wait", (System.nanoTime() - begin) / 1_000_000);
    }

    private void waitAgain(long index) throws Exception {
        for (Socket socket : crowd) {
            socket.getOutputStream().write(watch(index).getBytes(UTF_8));
        }
        nodes.await("all wait again on their connections", () -> waiting() == WAITING);
    }

    private long wake(String value) throws Exception {
        long begin = System.nanoTime();
        long index = put(value);
        for (Socket socket : crowd) {
            assertThat(answer(socket.getInputStream(), value)).startsWith("HTTP/1.1 200");
        }
        report("ms from the write to the last answer", (System.nanoTime() - begin) / 1_000_000);
        return index;
    }

    /** Reads until an answer ends with the value, or is no success. */
    private static String answer(InputStream in, String value) throws IOException {
        byte[] buffer = new byte[1024];
        String text = "";
        while (!text.endsWith(value) && (text.isEmpty() || text.startsWith("HTTP/1.1 200"))) {
            int length = in.read(buffer);
            assertThat(length).as("the connection is open").isPositive();
            text += new String(buffer, 0, length, UTF_8);
        }
        return text;
    }

    private void leave() throws IOException {
        for (Socket socket : crowd) {
            socket.close();
        }
        crowd.clear();
    }

    private static String watch(long index) {
        return String.join("\r\n", "GET " + KEY + "?wait=5m&after=" + index + " HTTP/1.1", HOST, "", "");
    }

    private long put(String value) throws IOException {
        String length = "Content-Length: " + value.length();
        String answer = RawHttp.exchange(
                ports.get(follower), "PUT " + KEY + " HTTP/1.1", HOST, "Connection: close", length, "", value);
        return number(answer, "\"index\": ?(\\d+)");
    }

    private boolean hasNewestFormats(String id) {
        try {
            return Pattern.compile("\"formatLevel\": ?" + FormatLevel.NEWEST)
                    .matcher(ask(id, "GET /api/v1/status"))
                    .find();
        } catch (IOException notListening) {
            return false;
        }
    }

    private long waiting() throws IOException {
        return number(ask("GET /metrics"), "raft_http_waiting_requests\\{.*} (\\d+)");
    }

    private long term() throws IOException {
        return number(
                ask(nodes.running().contains(leader) ? leader : follower, "GET /api/v1/status"), "\"term\": ?(\\d+)");
    }

    /** Returns the bytes of the follower's live objects. */
    private long heap() throws Exception {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        String pid = Long.toString(nodes.process(follower).pid());
        return number(new String(Shell.run(jcmd, pid, "GC.class_histogram").out(), UTF_8), "Total +\\d+ +(\\d+)");
    }

    private String ask(String request) throws IOException {
        return ask(follower, request);
    }

    private String ask(String id, String request) throws IOException {
        return RawHttp.exchange(ports.get(id), request + " HTTP/1.1", HOST, "Connection: close", "", "");
    }

    private static long number(String text, String pattern) {
        Matcher found = Pattern.compile(pattern).matcher(text);
        assertThat(found.find()).as("%s in %s", pattern, text).isTrue();
        return Long.parseLong(found.group(1));
    }

    private static void report(String what, long number) {
        System.out.printf(Locale.ROOT, "%d waiting: %d %s%n", WAITING, number, what);
    }
}
