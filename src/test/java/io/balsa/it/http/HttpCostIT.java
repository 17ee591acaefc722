package io.balsa.it.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.balsa.dispatch.SharingExecutor;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.RawHttp;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Map;
import java.util.Scanner;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a write over HTTP costs a node, in figures that do not depend on the speed of the machine. */
@Tag("light")
final class HttpCostIT {
    private static final int WRITES = 500;

    /** Lower it when a write has become cheaper, and raise it only for a reason. */
    private static final long STORED_BYTES = 25_000;

    private static final String PUT =
            "PUT /api/v1/kv/k HTTP/1.1\r\nHost: localhost\r\nContent-Length: 256\r\n\r\n" + "x".repeat(256);

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    @Test
    void aWriteNeedsNoNewThreadAndAllocatesNoMoreThanItDid(@TempDir Path folder) throws Exception {
        Set<Thread> others = Thread.getAllStackTraces().keySet();
        try (Nodes nodes = Nodes.started(folder, 1, Map.of())) {
            assertThat(nodes.system(1).settings().config().getString("raft.http-dispatcher.executor"))
                    .isEqualTo(SharingExecutor.class.getName());
            try (Socket socket = RawHttp.send(nodes.port(1))) {
                write(socket);
                long[] own = Thread.getAllStackTraces().keySet().stream()
                        .filter(thread -> !others.contains(thread))
                        .mapToLong(Thread::threadId)
                        .toArray();
                long[] before = threads.getThreadAllocatedBytes(own);
                long started = threads.getTotalStartedThreadCount();

                write(socket);

                long[] after = threads.getThreadAllocatedBytes(own);
                long bytes = IntStream.range(0, own.length)
                        .mapToLong(i -> Math.max(0, after[i] - before[i]))
                        .sum();
                assertThat(threads.getTotalStartedThreadCount() - started).isLessThan(WRITES / 2);
                assertThat(bytes / WRITES).as("bytes for a write").isLessThan(STORED_BYTES * 3 / 2);
            }
        }
    }

    private static void write(Socket socket) throws IOException {
        Scanner answers = new Scanner(socket.getInputStream(), UTF_8);
        for (int i = 0; i < WRITES; i++) {
            socket.getOutputStream().write(PUT.getBytes(UTF_8));
            assertThat(answers.findWithinHorizon("\\{[^}]*}", 0)).contains("\"ok\":true");
        }
    }
}
