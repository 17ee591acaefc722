package io.balsa.it.longrun;

import com.typesafe.config.ConfigFactory;
import io.balsa.client.Connection;
import io.balsa.coordination.Coordination;
import io.balsa.it.fixture.ClientKind;
import io.balsa.it.fixture.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * Four programs: an actor client and an HTTP client that read from the leader, and one of each that reads from
 * any node. Each has a session, a watch, and workers of all kinds. The load is low enough for two cores.
 *
 * <p>With shards, the lock and one counter of each program stay in the main group. The registers go round the
 * shards, the feed is in the first one, and each shard has a counter and slots.
 */
final class Clients implements AutoCloseable {
    static final Duration TIME_TO_LIVE = Duration.ofSeconds(6);

    private static final int PROGRAMS = 4;

    private final FiveNodes nodes;
    private final History history;
    private final Vigil vigil;
    private final List<Connection> connections = new ArrayList<>();
    private final List<CounterWorker> counters = new ArrayList<>();
    private final Map<String, Thread> threads = new TreeMap<>();
    private final RegisterWorker.Turns turns = new RegisterWorker.Turns();
    private final AtomicReference<AssertionError> failure = new AtomicReference<>();
    private volatile boolean over;

    Clients(FiveNodes nodes, History history, Vigil vigil) {
        this.nodes = nodes;
        this.history = history;
        this.vigil = vigil;
        vigil.alsoCheck(() -> {
            if (failure.get() != null) {
                throw failure.get();
            }
        });
    }

    void start(SplittableRandom random) {
        for (ClientKind kind : ClientKind.values()) {
            for (String readFrom : List.of("leader", "any")) {
                Connection connection =
                        nodes.connect(kind, ConfigFactory.parseString("raft.client.read-from = " + readFrom));
                connections.add(connection);
                String program = kind.name().toLowerCase(Locale.ROOT) + "-" + readFrom;
                addProgram(program, connection, random);
            }
        }
        threads.values().forEach(Thread::start);
    }

    private void addProgram(String program, Connection connection, SplittableRandom random) {
        BiFunction<String, Coordination, Worker.Setting> setting =
                (role, group) -> new Worker.Setting(program + "-" + role, group, history, random.split());
        Coordination main = Coordination.of(connection, TIME_TO_LIVE);
        List<Coordination> shards =
                nodes.shardsOf(connection).stream().map(Coordination::of).toList();
        List<Coordination> data = shards.isEmpty() ? List.of(main) : shards;
        history.stalls().expect(program + "-watch");
        Waiting.served(() -> FeedWorker.watch(program + "-watch", data.get(0), history));
        add(new CounterWorker(setting.apply("counter", main)));
        add(new RegisterWorker(setting.apply("a", main), turns, data));
        add(new RegisterWorker(setting.apply("b", main), turns, data));
        if (shards.isEmpty()) {
            add(new SlotWorker(setting.apply("slots", main)));
        }
        add(new LockWorker(setting.apply("lock", main)));
        add(new FeedWorker(setting.apply("feed", data.get(0))));
        for (int shard = connections.indexOf(connection); shard < shards.size(); shard += PROGRAMS) {
            add(new CounterWorker(setting.apply("counter-" + shard, shards.get(shard))));
            add(new SlotWorker(setting.apply("slots-" + shard, shards.get(shard))));
        }
    }

    private void add(Worker worker) {
        if (worker instanceof CounterWorker counter) {
            counters.add(counter);
        }
        history.stalls().expect(worker.name);
        Thread thread = new Thread(() -> work(worker), worker.name);
        thread.setDaemon(true);
        threads.put(worker.name, thread);
    }

    private void work(Worker worker) {
        try {
            worker.work(() -> over);
        } catch (InterruptedException | RuntimeException | Error failed) {
            failure.compareAndSet(null, new AssertionError(worker.name + " has failed: " + failed, failed));
        }
    }

    /** Returns the newest sum of each counter, by its key. */
    Map<String, Long> acknowledged() {
        return counters.stream().collect(Collectors.toMap(CounterWorker::key, CounterWorker::acknowledged));
    }

    /** Waits until the workers have read all slots once more, and the watches have got the last change. */
    void stop() throws Exception {
        over = true;
        vigil.await(
                "the end of the workers",
                () -> threads.keySet().stream()
                        .filter(name -> threads.get(name).isAlive())
                        .toList());
        vigil.await("the last change", history::watchersBehind);
    }

    @Override
    public void close() {
        over = true;
        threads.values().forEach(Thread::interrupt);
        connections.forEach(Connection::close);
    }
}
