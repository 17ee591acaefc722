package io.balsa.it.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.Raft;
import io.balsa.client.Connection;
import io.balsa.client.LogSubscription;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.UnavailableException;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.Held;
import io.balsa.it.fixture.CountingMachine;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Timeouts;
import io.balsa.it.fixture.Waiting;
import io.balsa.model.LogEntry;
import io.balsa.model.Payload;
import io.balsa.protocol.Target;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestClusterExtension;
import io.balsa.testkit.TestNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Three servers in one JVM over loopback, each embedded through the plain-Java entry point. */
@Tag("light")
final class EmbeddedClusterIT {
    private static final TestCluster.Builder THREE =
            TestCluster.of(CountingMachine::new).setting("raft.verify.interval", 0);

    @RegisterExtension
    static final TestClusterExtension NODES = TestClusterExtension.of(THREE);

    private final TestCluster cluster = NODES.cluster();

    /** The commands of earlier tests. */
    private long before;

    @BeforeEach
    void countEarlierCommands() {
        before = CountingMachine.number(join(cluster.client().read(new byte[0])).reply());
    }

    @Test
    void anyServerTakesCommandsAndTellsWhereTheyStand() {
        List<Long> indexes = new ArrayList<>();
        for (Raft raft : servers()) {
            indexes.add(join(raft.submit(new byte[] {1})).index());
        }

        assertThat(indexes).isSorted().doesNotHaveDuplicates();
        cluster.await(
                "one server leads",
                () -> servers().stream().filter(Raft::isLeader).count() == 1);
    }

    @Test
    void aQuerySeesWhatWasAcknowledgedBefore() {
        for (int i = 1; i <= 20; i++) {
            join(servers().get(i % 3).submit(new byte[] {1}));
            Raft other = servers().get((i + 1) % 3);
            byte[] count = join(other.read(new byte[0])).reply();
            assertThat(CountingMachine.number(count)).isEqualTo(before + i);
        }
    }

    @Test
    void servesHttpWhenItIsConfigured() throws Exception {
        int port = Ports.free();
        URI alive = URI.create("http://127.0.0.1:" + port + "/alive");
        try (TestCluster serving = serving(port)) {
            HttpRequest request = HttpRequest.newBuilder(alive).build();
            serving.await("HTTP answers", () -> status(request) == 200);

            // The machine counts what it is sent, and knows neither keys nor values.
            HttpRequest put = HttpRequest.newBuilder(alive.resolve("/api/v1/kv/x"))
                    .PUT(HttpRequest.BodyPublishers.ofString("v"))
                    .build();
            assertThat(status(put)).isEqualTo(501);
            HttpRequest get = HttpRequest.newBuilder(put.uri()).build();
            assertThat(status(get)).isEqualTo(501);
            assertThat(HttpClient.newHttpClient()
                            .send(get, BodyHandlers.ofString())
                            .body())
                    .contains("\"code\":\"other-machine\"", "\"outcome\":\"none\"");
            byte[] count = join(serving.leader().raft().read(new byte[0])).reply();
            assertThat(CountingMachine.number(count)).isZero();
        }
    }

    @Test
    void locksWorkWithAnyMachine() throws Exception {
        int port = Ports.free();
        URI api = URI.create("http://127.0.0.1:" + port + "/api/v1/");
        try (TestCluster serving = serving(port)) {
            HttpRequest lock = HttpRequest.newBuilder(api.resolve("locks/job")).build();
            serving.await("HTTP answers", () -> status(lock) == 200);
            try (Coordination shared = Coordination.of(serving.leader().raft());
                    Held held = shared.lock("job").acquire(Duration.ofSeconds(30))) {
                assertThat(HttpClient.newHttpClient()
                                .send(lock, BodyHandlers.ofString())
                                .body())
                        .contains("\"fence\":" + held.fence());
            }
        }
    }

    private static TestCluster serving(int httpPort) {
        return TestCluster.of(CountingMachine::new)
                .nodes(1)
                .setting("raft.http.embedded", "on")
                .setting("raft.http.port", httpPort)
                .start();
    }

    private List<Raft> servers() {
        return cluster.nodes().stream().map(TestNode::raft).toList();
    }

    private static int status(HttpRequest request) {
        return HttpClient.newHttpClient()
                .sendAsync(request, BodyHandlers.discarding())
                .thenApply(HttpResponse::statusCode)
                .exceptionally(notYet -> 0)
                .join();
    }

    @Test
    void aStaleQueryIsAnsweredByTheServerItself() {
        long index = join(servers().get(0).submit(new byte[] {1})).index();
        for (Raft raft : servers()) {
            cluster.await("the server has applied the command", () -> raft.appliedIndex() >= index);
            assertThat(CountingMachine.number(
                            join(raft.read(new byte[0], Consistency.STALE)).reply()))
                    .isEqualTo(before + 1);
        }
    }

    @Test
    void manyThreadsSubmitEachCommandOnce() throws InterruptedException {
        int threads = 4;
        int each = 1_000;
        List<CompletableFuture<Applied>> futures = new ArrayList<>();
        List<Thread> producers = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            Raft raft = servers().get(i % 3);
            producers.add(new Thread(() -> {
                for (int n = 0; n < each; n++) {
                    CompletableFuture<Applied> future =
                            raft.submit(new byte[] {1}).toCompletableFuture();
                    synchronized (futures) {
                        futures.add(future);
                    }
                }
            }));
        }
        producers.forEach(Thread::start);
        for (Thread producer : producers) {
            producer.join();
        }

        Set<Long> indexes =
                futures.stream().map(future -> future.join().index()).collect(Collectors.toSet());
        assertThat(indexes).hasSize(threads * each);
        byte[] count = join(servers().get(0).read(new byte[0])).reply();
        assertThat(CountingMachine.number(count)).isEqualTo(before + (long) threads * each);
    }

    @Test
    void commandsSurviveALeaderThatGoes() {
        join(servers().get(0).submit(new byte[] {1}));
        Raft leader = cluster.leader().raft();
        Raft other =
                servers().stream().filter(raft -> raft != leader).findFirst().orElseThrow();

        CompletableFuture<Void> closing = CompletableFuture.runAsync(leader::close);
        int sent = 0;
        while (!closing.isDone() || sent < 100) {
            join(other.submit(new byte[] {1}));
            sent++;
        }

        byte[] count = join(other.read(new byte[0])).reply();
        assertThat(CountingMachine.number(count)).isEqualTo(before + sent + 1);
    }

    @Test
    void aLargeCommandAndItsReplyGoThroughFromAnyServer() {
        for (Raft raft : servers()) {
            byte[] large = new byte[700_000];
            large[0] = 'e';
            assertThat(join(raft.submit(large)).reply()).isEqualTo(large);
        }
    }

    @Test
    void withoutAMajorityCommandsFailWithTheRightOutcome() {
        try (TestCluster two =
                THREE.nodes(2).setting("raft.client.timeout", "5 s").start()) {
            Raft last = two.nodes().get(0).raft();
            join(last.submit(new byte[] {1}));
            two.nodes().get(1).stop();

            assertThatThrownBy(() -> join(last.submit(new byte[] {1})))
                    .isInstanceOf(CompletionException.class)
                    .cause()
                    .isInstanceOfAny(UnavailableException.class, OutcomeUnknownException.class);
            assertThat(CountingMachine.number(
                            join(last.read(new byte[0], Consistency.STALE)).reply()))
                    .isLessThanOrEqualTo(1);
        }
    }

    @Test
    void aRestartedServerHasWhatItAcknowledged() {
        long index = join(servers().get(0).submit(new byte[] {1})).index();
        cluster.nodes().forEach(TestNode::stop);
        cluster.nodes().forEach(TestNode::restart);

        Raft first = servers().get(0);
        byte[] count = join(first.read(new byte[0])).reply();
        assertThat(CountingMachine.number(count)).isEqualTo(before + 1);
        cluster.await("the server has applied the command", () -> first.appliedIndex() >= index);
    }

    @Test
    void closingWaitsForWhatIsUnderWayAndEndsTheSession() {
        Raft leader = cluster.leader().raft();
        Raft raft =
                servers().stream().filter(other -> other != leader).findFirst().orElseThrow();
        join(raft.submit(new byte[] {1}));
        List<CompletableFuture<Applied>> underWay = Stream.generate(() -> raft.submit(new byte[] {1}))
                .limit(200)
                .map(CompletionStage::toCompletableFuture)
                .toList();
        raft.close();

        assertThat(underWay).allSatisfy(answer -> assertThat(answer).isCompleted());
        long last = underWay.get(underWay.size() - 1).join().index();
        assertThat(payloads(last + 1)).hasExactlyElementsOfTypes(Payload.CloseSession.class);
    }

    /** Returns the log from this index on, from any server that has it. */
    private List<Payload> payloads(long from) {
        Config config = Timeouts.client();
        List<String> endpoints = cluster.nodes().stream().map(TestNode::address).toList();
        try (Connection connection = Connection.open(endpoints, new Target("test", "main"), config);
                LogSubscription log = connection.subscribe(from)) {
            return join(log.next(Waiting.LIMIT)).stream().map(LogEntry::payload).toList();
        }
    }

    @Test
    void aClosedServerAnswersAtOnce() {
        Raft raft = servers().get(0);
        raft.close();

        assertThat(raft.submit(new byte[] {1}).toCompletableFuture())
                .failsWithin(Duration.ofSeconds(1))
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(UnavailableException.class);
    }

    private static <T> T join(CompletionStage<T> stage) {
        return Waiting.join(stage);
    }
}
