package io.balsa.example;

import static io.balsa.example.DoorMachine.bytes;
import static io.balsa.example.DoorMachine.text;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.client.KeptSession;
import io.balsa.coordination.Candidacy;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.Held;
import io.balsa.coordination.SharedMap;
import io.balsa.coordination.SharedSemaphore;
import io.balsa.coordination.shedlock.BalsaLockProvider;
import io.balsa.it.fixture.Ports;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.NamedMachines;
import io.balsa.site.FirstExample;
import io.balsa.site.ShownOutput;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The programs of the page about coordination, in a cluster of one node. */
@Timeout(120)
@Tag("long")
final class CoordinationExampleTest {
    private static int httpPort;
    private static Raft raft;
    private static Coordination shared;

    private final Invoices invoices = new Invoices();
    private final Jobs jobs = new Jobs();

    /** Notes what the examples do. */
    private static final class Jobs {
        private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

        void start(long fence) {
            events.add("started " + (fence > 0));
        }

        void stop() {
            events.add("stopped");
        }

        void run(long fence) {
            events.add("run " + (fence > 0));
        }

        void reload(SharedMap.Change change) {
            note(change.key() + " " + change.value().orElse("removed"));
        }

        void note(String event) {
            events.add(event);
        }

        String next() throws InterruptedException {
            return events.poll(1, MINUTES);
        }
    }

    @BeforeAll
    static void start(@TempDir Path folder) {
        httpPort = Ports.free();
        raft = start(ConfigFactory.parseMap(Map.of(
                "raft.cluster-id",
                "shop",
                "raft.node-id",
                "node-1",
                "raft.warmup",
                "off",
                "raft.client.timeout",
                "1 m",
                "raft.data-dir",
                folder.toString(),
                "raft.peers.node-1",
                "127.0.0.1:" + Ports.free(),
                "raft.http.embedded",
                "on",
                "raft.http.port",
                httpPort)));
        shared = Coordination.of(raft);
    }

    @AfterAll
    static void stop() {
        shared.close();
        raft.close();
    }

    static Raft start(Config config) {
        return Raft.start(config, NamedMachines.of(new KeyValueMachine()).with("doors", new DoorMachine()));
    }

    @Test
    void allInOne() throws InterruptedException {
        Coordination shared = Coordination.of(raft);
        shared.election("scheduler").join("node-1", term -> jobs.start(term.fence()), lost -> jobs.stop());
        shared.map("flags").put("beta", "on", Duration.ofMinutes(10));
        shared.map("flags").watch("beta", change -> jobs.reload(change));

        assertThat(List.of(jobs.next(), jobs.next())).containsExactlyInAnyOrder("started true", "beta on");
        shared.map("flags").remove("beta");
        assertThat(jobs.next()).isEqualTo("beta removed");
        shared.close();
        assertThat(jobs.next()).isEqualTo("stopped");
    }

    @Test
    void theFirstProgramsPrintWhatThePagesShow(@TempDir Path folder) throws Exception {
        UnaryOperator<String> localize = source -> source.replace("8051", Integer.toString(httpPort));
        shared.counter("ready").increment(); // waits for the cold node, longer than the programs would

        ShownOutput.check("client.md", "Invoice.java", FirstExample.run("client.md", folder, localize));
        ShownOutput.check("coordination.md", "Billing.java", FirstExample.run("coordination.md", folder, localize));
    }

    @Test
    void readersShareALockAndAWriterHasItAlone() {
        SharedSemaphore prices = shared.semaphore("prices", 1000);
        Supplier<Held> readLock = () -> prices.acquire(1, Duration.ofSeconds(30));
        Supplier<Held> writeLock = () -> prices.acquire(1000, Duration.ofSeconds(30));

        List<Held> readers = List.of(readLock.get(), readLock.get());
        assertThat(prices.tryAcquire(1000)).isEmpty();
        readers.forEach(Held::close);
        Held writer = writeLock.get();
        assertThat(prices.tryAcquire(1)).isEmpty();
        writer.close();
    }

    @Test
    void theStorageRefusesAnOlderFence() {
        long lost;
        try (Held lock = shared.lock("invoice-7").acquire(Duration.ofMinutes(1))) {
            lost = lock.fence();
        }
        try (Held lock = shared.lock("invoice-7").acquire(Duration.ofMinutes(1))) {
            invoices.update(7, lock.fence());
        }
        assertThatThrownBy(() -> invoices.update(7, lost)).hasMessageStartingWith("fence " + lost + " is old");
    }

    @Test
    void oneScheduler() throws InterruptedException {
        // begin scheduler
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        AtomicReference<Future<?>> work = new AtomicReference<>();
        Candidacy candidacy = shared.election("reports")
                .join(
                        "node-1",
                        term -> work.set(timer.scheduleAtFixedRate(() -> jobs.run(term.fence()), 0, 1, MINUTES)),
                        lost -> work.get().cancel(true));
        // end scheduler

        assertThat(jobs.next()).isEqualTo("run true");
        candidacy.close();
        assertThat(work.get()).isCancelled();
        timer.shutdown();
    }

    @Test
    void semaphoresCountersAndMaps() throws InterruptedException {
        // begin values
        try (Held seats = shared.semaphore("licences", 10).acquire(2, Duration.ofSeconds(5))) {
            jobs.run(seats.fence());
        }

        SharedMap nodes = shared.map("nodes");
        nodes.watchAll(change -> jobs.reload(change));
        nodes.register("node-1", "up");

        long number = shared.counter("orders").increment();
        boolean sold = shared.transaction()
                .ifAbsent("seats/12")
                .put("seats/12", "order " + number)
                .put("orders/" + number, "seat 12")
                .commit();
        // end values

        assertThat(List.of(jobs.next(), jobs.next())).containsExactly("run true", "node-1 up");
        assertThat(sold).isTrue();
        assertThat(shared.map("seats").get("12")).contains("order 1");
    }

    @Test
    void withStages() {
        // begin stages
        CompletionStage<Long> number = shared.lock("orders")
                .acquireAsync(Duration.ofSeconds(5))
                .thenCompose(lock ->
                        shared.counter("tickets").incrementAsync().whenComplete((sum, failure) -> lock.closeAsync()));
        // end stages

        assertThat(number).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(1L);
        shared.lock("orders").acquire(Duration.ofMinutes(1)).close();
    }

    @Test
    void aMachineOfYourOwn() throws Exception {
        KeptSession ann = KeptSession.open(raft, Duration.ofSeconds(10))
                .toCompletableFuture()
                .get();
        ann.machine("doors")
                .submit(bytes("acquire door ann"))
                .toCompletableFuture()
                .get();
        raft.machine("doors")
                .await(bytes("door"), Duration.ofMinutes(1))
                .thenAccept(free -> jobs.note("the door is " + text(free.reply())));
        ann.close();

        assertThat(jobs.next()).isEqualTo("the door is free");
    }

    @Test
    void shedLock() {
        LockProvider provider = new BalsaLockProvider(shared);

        LockConfiguration report =
                new LockConfiguration(ClockProvider.now(), "report", Duration.ofMinutes(10), Duration.ZERO);
        assertThat(provider.lock(report)).isPresent();
        assertThat(provider.lock(report)).isEmpty();
        assertThat(shared.map("shedlock").entries()).containsOnlyKeys("report");
    }
}
