package io.balsa.it.cluster;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.Connection;
import io.balsa.client.Verification;
import io.balsa.it.fixture.CounterClient;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import io.balsa.released.TicketMachine;
import io.balsa.released.TicketMachine.Issue;
import io.balsa.released.TicketMachine.Issued;
import io.balsa.typed.Event;
import io.balsa.typed.EventSubscription;
import io.balsa.typed.TypedClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Uses two shards while {@link VersionsIT} replaces their nodes. One shard has a counter that is incremented all the
 * time. The other has events and two readers: one keeps up, and one reads only at the end.
 */
final class ShardWorkload implements AutoCloseable {
    static final String SETTINGS = """
            shards.counters { count = 1, state-machine = %s }
            shards.tickets { count = 1, state-machine = %s }
            """.formatted(KeyValueMachine.class.getName(), TicketMachine.class.getName());

    private static final Duration PAUSE = Duration.ofMillis(100);

    private final Connection connection;
    private final List<BalsaClient> shards;
    private final TypedClient tickets;
    private final EventSubscription<Issued> liveReader;
    private final CounterClient counter;
    private long issued;

    /** @param connection is closed with this workload */
    ShardWorkload(Connection connection) {
        this.connection = connection;
        shards = List.of(onlyShardOf("counters"), onlyShardOf("tickets"));
        tickets = TypedClient.of(shards.get(1));
        liveReader = tickets.events("live", Issued.class, 0);
        try (EventSubscription<Issued> lateReader = tickets.events("late", Issued.class, 0)) {
            Waiting.served(() -> lateReader.confirm(0));
        }
        counter = CounterClient.start(shards.get(0).connection(), "pulse", PAUSE);
    }

    private BalsaClient onlyShardOf(String set) {
        return Waiting.served(() -> connection.shards(set)).all().get(0);
    }

    /** Leaves the node's next version a snapshot with events, and one more event in the log. */
    void beforeStopOf(String id) throws Exception {
        awaitEqualReplicas();
        issueAndRead();
        shards.forEach(shard -> join(shard.admin().snapshot(id)));
        issueAndRead();
    }

    /** Fails if a command has failed, or if an increment or an event is missing or repeated. */
    void endAndVerify() throws Exception {
        issueAndRead();
        awaitEqualReplicas();
        counter.endAndVerify();
        assertThat(counter.failures()).isEmpty();
        List<Long> numbers = new ArrayList<>();
        try (EventSubscription<Issued> lateReader = tickets.events("late", Issued.class)) {
            Waiting.await("all events", () -> {
                join(lateReader.next(PAUSE))
                        .forEach(event -> numbers.add(event.value().number()));
                return numbers.size() >= issued;
            });
        }
        assertThat(numbers).isEqualTo(LongStream.rangeClosed(1, issued).boxed().toList());
    }

    private void issueAndRead() {
        issued++;
        assertThat(join(tickets.submit(new Issue()))).isEqualTo(issued);
        assertThat(join(liveReader.next(Waiting.LIMIT))).map(Event::value).containsExactly(new Issued(issued));
        join(liveReader.confirm(issued));
    }

    private void awaitEqualReplicas() throws Exception {
        counter.awaitMore(1);
        for (BalsaClient shard : shards) {
            Waiting.await("three replicas are compared", () -> {
                Verification verified = Waiting.served(() -> shard.admin().verify(Duration.ofSeconds(30)));
                assertThat(verified.differing()).isEmpty();
                return verified.digests().size() == 3;
            });
        }
    }

    @Override
    public void close() {
        liveReader.close();
        counter.close();
        connection.close();
    }
}
