package io.balsa.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.balsa.client.UnavailableException;
import io.balsa.example.Counter;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.StateMachine;
import io.balsa.machine.version.RecordedSchemas;
import io.balsa.model.Decisions;
import io.balsa.protocol.reply.Alarm;
import io.balsa.sim.disk.SimDisk;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.ReplicaFiles;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestNode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a typed machine has acknowledged stays, or the node says why it does not go on. */
@Tag("long")
final class NoSilentLossTest {
    /** Stands for the code of a constructor, which a release may change. */
    private static final AtomicLong LARGEST = new AtomicLong();

    private final ReplicaFiles files = new ReplicaFiles(new SimDisk());

    record Drawer(long cents, Date opened) {}

    record Pay(long cents) implements Command<Long> {
        Pay {
            if (cents > LARGEST.get()) {
                throw new IllegalArgumentException("too much");
            }
        }
    }

    record Open(int nanos) implements Command<Void> {}

    private static final class Till extends TypedMachine<Drawer> {
        private final UnaryOperator<Handlers<Drawer>> more;

        Till(UnaryOperator<Handlers<Drawer>> more) {
            this.more = more;
        }

        static Till plain() {
            return new Till(handlers -> handlers.onCommand(Pay.class, (drawer, pay) -> {
                        Drawer next = new Drawer(drawer.cents() + pay.cents(), drawer.opened());
                        return Effect.persist(next).thenReply(next.cents());
                    })
                    .onCommand(Open.class, (drawer, open) -> {
                        Date at = Timestamp.from(Instant.ofEpochSecond(1, open.nanos()));
                        return Effect.persist(new Drawer(drawer.cents(), at));
                    }));
        }

        static <C extends Command<Void>> Till taking(Class<C> command) {
            return new Till(handlers -> handlers.onCommand(command, (drawer, any) -> Effect.reply(null)));
        }

        @Override
        protected Drawer emptyState() {
            return new Drawer(0, null);
        }

        @Override
        protected Handlers<Drawer> handlers() {
            return more.apply(newHandlers());
        }
    }

    @Test
    void aReplayThatJudgesACommandDifferentlyStopsTheNode() {
        LARGEST.set(100);
        try (TestCluster cluster =
                TestCluster.of(Till::plain).nodes(1).allowFailures().start()) {
            TestNode node = cluster.leader();
            assertThat(submit(cluster, new Pay(42))).isEqualTo(42);
            assertThat(join(cluster.client().submit("Pay {\"cents\":500}".getBytes(UTF_8)))
                            .reply())
                    .startsWith('-');
            node.crash();

            assertThat(failureWith(10, cluster, node))
                    .isInstanceOf(FolderRefusedException.class)
                    .hasMessageContainingAll("was applied before", "this Pay", "too much");
            assertThat(failureWith(1000, cluster, node)).hasMessageContaining("was refused before");

            LARGEST.set(100);
            node.restart(Till::plain);
            assertThat(submit(cluster, new Pay(0))).isEqualTo(42);
        }
    }

    private static Throwable failureWith(long largest, TestCluster cluster, TestNode node) {
        LARGEST.set(largest);
        return failureOf(Till::plain, cluster, node);
    }

    private static Throwable failureOf(Supplier<? extends StateMachine> machines, TestCluster cluster, TestNode node) {
        try {
            node.restart(machines);
        } catch (FolderRefusedException beforeTheStartHasReturned) {
            return beforeTheStartHasReturned;
        }
        cluster.await("the node has failed", () -> node.failure().isPresent());
        return node.failure().orElseThrow();
    }

    @Test
    void theLogIsKeptWhileTheStateWouldNotComeBack() {
        try (TestCluster cluster = TestCluster.of(Till::plain).nodes(1).start()) {
            String node = cluster.leader().id();
            submit(cluster, new Open(1));

            assertThatThrownBy(() -> join(cluster.client().admin().snapshot(node)))
                    .hasCauseInstanceOf(UnavailableException.class)
                    .hasMessageContainingAll("Drawer.opened comes back as another value", "The log is kept");
            cluster.await("the alarm is raised", () -> alarms(cluster).equals(List.of("snapshot-refused")));

            submit(cluster, new Open(0));
            join(cluster.client().admin().snapshot(node));
            cluster.await("the alarm has ended", () -> alarms(cluster).isEmpty());
        }
    }

    private static List<String> alarms(TestCluster cluster) {
        return join(cluster.client().admin().status()).members().get(0).alarms().stream()
                .map(Alarm::name)
                .toList();
    }

    @Test
    void aReplayWithoutTheMachineOfAnAppliedCommandNeedsTheWordOfTheOperator() throws IOException {
        LARGEST.set(100);
        Supplier<NamedMachines> both = () -> NamedMachines.of(new Counter()).with("till", Till.plain());
        try (TestCluster cluster = TestCluster.of(both).nodes(1).allowFailures().start()) {
            TestNode node = cluster.leader();
            TypedClient till = TypedClient.of(cluster.client().machine("till"));
            join(till.submit(new Pay(42)));
            node.crash();

            assertThat(failureOf(() -> NamedMachines.of(new Counter()), cluster, node))
                    .hasMessageContaining("has run the machine till");

            node.restart(both);
            assertThat(join(till.submit(new Pay(0)))).isEqualTo(42);

            node.stop();
            Path data = Path.of(cluster.config().getString("raft.data-dir"), node.id(), "main");
            Files.writeString(data.resolve("machines"), "(main) " + Counter.class.getName());
            node.restart(Counter::new);
            assertThat(join(cluster.client().submit(new byte[1])).index()).isPositive();
        }
    }

    interface First {
        record Deposit(@JsonProperty("c") long cents) implements Command<Void> {}

        record Insert(First.Coins coins) implements Command<Void> {}

        final class Coins {
            public final long cents;
            public final String mint;

            @JsonCreator
            Coins(@JsonProperty("cents") long cents, @JsonProperty("mint") String mint) {
                this.cents = cents;
                this.mint = mint;
            }
        }
    }

    interface Second {
        record Deposit(@JsonProperty("value") long cents) implements Command<Void> {}

        record Insert(Second.Coins coins) implements Command<Void> {}

        final class Coins {
            public final long cents;

            @JsonCreator
            Coins(@JsonProperty("cents") long cents) {
                this.cents = cents;
            }
        }
    }

    @Test
    void anotherNameInTheJsonDoesNotStart() {
        new RecordedSchemas(Till.taking(First.Deposit.class), files).save(Decisions.NONE);

        assertThatThrownBy(() -> new RecordedSchemas(Till.taking(Second.Deposit.class), files))
                .hasMessageStartingWith("Deposit: had `\"c\" cents long`, has `\"value\" cents long`");
    }

    @Test
    void aClassThatLosesAFieldDoesNotStart() {
        new RecordedSchemas(Till.taking(First.Insert.class), files).save(Decisions.NONE);

        assertThatThrownBy(() -> new RecordedSchemas(Till.taking(Second.Insert.class), files))
                .hasMessageStartingWith("Coins: lacks `\"mint\" String`");
    }

    record Reserve(java.sql.Date arrival) implements Command<Void> {}

    @Test
    void aFlawedTypeDoesNotBeginACluster() {
        assertThatThrownBy(() -> TestCluster.of(() -> Till.taking(Reserve.class))
                        .nodes(1)
                        .start())
                .hasMessageContainingAll("Reserve.arrival", "time zone");
    }

    @Test
    void aFlawedTypeThatHasDataRunsAndIsTold() {
        RecordedSchemas released = new RecordedSchemas(Till.taking(Reserve.class), files);
        RecordedSchemas fixed =
                new RecordedSchemas(new Till(next -> next.after(Till.taking(Reserve.class), drawer -> drawer)), files);

        assertThat(List.of(
                        released.judgeTypes(Optional.of(Decisions.NONE), false),
                        released.judgeTypes(Optional.empty(), true),
                        fixed.judgeTypes(Optional.empty(), false)))
                .allSatisfy(warnings ->
                        assertThat(warnings).singleElement().asString().contains("Reserve.arrival"));
    }

    @Test
    void aReleasedSnapshotWithTheResultOfAHelperMethodOpens() throws IOException {
        Codec<TypeTrialTest.Weight> codec = Codecs.jackson().of(TypeTrialTest.Weight.class, Codecs.Use.STATE);

        assertThat(codec.read(json("{\"grams\":1500,\"heavy\":true}")).getGrams())
                .isEqualTo(1500);
        assertThatThrownBy(() -> codec.read(json("{\"grams\":1500,\"fragile\":true}")))
                .isInstanceOf(IOException.class);
    }

    /** The manual names this limit. */
    @Test
    void anOldClientDoesNotGuessANewConstant() {
        Codec<GeneratedTypes.Suit> codec = Codecs.jackson().of(GeneratedTypes.Suit.class, Codecs.Use.VALUE);

        assertThatThrownBy(() -> codec.read(json("\"CLUBS\""))).hasMessageContaining("CLUBS");
    }

    private static ByteArrayInputStream json(String text) {
        return new ByteArrayInputStream(text.getBytes(UTF_8));
    }

    private static <R> R submit(TestCluster cluster, Command<R> command) {
        return join(TypedClient.of(cluster.client()).submit(command));
    }

    /** The client's timeout limits the wait. */
    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
