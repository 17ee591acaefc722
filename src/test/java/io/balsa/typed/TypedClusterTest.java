package io.balsa.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.Consistency;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.example.Bank;
import io.balsa.example.Bank.Balance;
import io.balsa.example.Bank.Transfer;
import io.balsa.example.Counter;
import io.balsa.machine.NamedMachines;
import io.balsa.protocol.reply.Digests;
import io.balsa.protocol.reply.MachineVersion;
import io.balsa.testkit.Simulation;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Typed machines, their clients and their versions on a real node. */
@Tag("long")
final class TypedClusterTest {
    record Add(long number) implements Command<Long> {}

    record Sum(long value) {}

    /** Adds up; each version after the first begins with ten times the sum. */
    private static class Adder extends TypedMachine<Sum> {
        private final UnaryOperator<Handlers<Sum>> version;

        Adder(UnaryOperator<Handlers<Sum>> version) {
            this.version = version;
        }

        static Adder upTo(int newest) {
            return new Adder(first ->
                    newest == 1 ? first : first.after(upTo(newest - 1), sum -> new Sum(sum.value() * 10)));
        }

        static Supplier<Adder> only(int version) {
            return () -> new Adder(handlers -> handlers.version(version));
        }

        @Override
        protected Sum emptyState() {
            return new Sum(0);
        }

        @Override
        protected Handlers<Sum> handlers() {
            return version.apply(newHandlers()).onCommand(Add.class, (sum, add) -> {
                Sum next = new Sum(sum.value() + add.number());
                return Effect.persist(next).thenReply(next.value());
            });
        }
    }

    @Test
    void aClientGetsTypedRepliesAndTheReasonForARefusal() {
        try (TestCluster cluster = TestCluster.of(
                        () -> NamedMachines.of(new Counter()).with("bank", new Bank()))
                .nodes(1)
                .start()) {
            TypedClient bank = TypedClient.of(cluster.client().machine("bank"));

            assertThat(join(bank.submit(new Transfer("ann", "bob", 5)))).isTrue();
            assertThat(join(bank.read(new Balance("bob")))).isEqualTo(405);
            assertThat(join(bank.read(new Balance("bob"), Consistency.STALE))).isEqualTo(405);
            assertThat(join(bank.read(new Balance("eve"), Duration.ofMinutes(1))))
                    .isZero();
            assertThatThrownBy(() -> join(bank.submit(new Transfer("ann", null, 5))))
                    .hasCauseInstanceOf(RefusedException.class)
                    .hasMessageContainingAll("\"to\"", "use Optional");
            assertThatThrownBy(() -> join(bank.submit(new Add(1))))
                    .hasCauseInstanceOf(RefusedException.class)
                    .hasMessageContaining("runs version 1 of the state machine, which cannot read this Add");
            assertThatThrownBy(() -> join(TypedClient.of(cluster.client()).submit(new Add(1))))
                    .as("the counter has applied it")
                    .hasCauseInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("names the right machine");
        }
    }

    @Test
    void aNodeStartsOnlyWithCodeThatSupportsAllVersionsOfItsLog() {
        try (TestCluster cluster = TestCluster.of(() -> Adder.upTo(1)).nodes(1).start()) {
            TestNode node = cluster.leader();
            assertThat(add(cluster, 1)).isEqualTo(1);
            node.stop();
            assertThatThrownBy(() -> node.restart(Adder.only(3)))
                    .hasMessageContaining("supports only from version 3 on");

            node.restart(() -> Adder.upTo(3));
            cluster.awaitApplied();
            assertThat(add(cluster, 1)).isEqualTo(101);
            node.crash();
            assertThatThrownBy(() -> node.restart(() -> Adder.upTo(2))).hasMessageContaining("only up to version 2");
            assertThatThrownBy(() -> node.restart(Counter::new)).hasMessageContaining("as its main machine");
            assertThatThrownBy(() -> node.restart(Adder.only(3))).hasMessageContaining("has version 1");

            node.restart(() -> Adder.upTo(3));
            assertThat(add(cluster, 1)).isEqualTo(102);
            join(cluster.client().admin().snapshot(node.id()));
            node.crash();
            node.restart(Adder.only(3));
            assertThat(add(cluster, 1)).isEqualTo(103);
        }
    }

    @Test
    void changedRecordsWithoutANewVersionDoNotStart() {
        try (TestCluster cluster = TestCluster.of(() -> Adder.upTo(1)).nodes(1).start()) {
            TestNode node = cluster.leader();
            add(cluster, 4);
            node.crash();

            assertThatThrownBy(() -> node.restart(RenamedAdder::new))
                    .hasMessageContainingAll("Add: had `number long`, has `amount long`", "@JsonProperty", "shapes-1");

            node.restart(() -> Adder.upTo(1));
            assertThat(add(cluster, 1)).isEqualTo(5);
        }
        assertThatThrownBy(Simulation.of(RenamedAdder::new)
                        .upgradeFrom(() -> Adder.upTo(1))
                        .commands(random -> "")::run)
                .hasMessageContaining("it changes the records of version 1");
    }

    @Test
    void aNewClusterBeginsWithTheOldestVersionOfItsCode() {
        try (TestCluster cluster = TestCluster.of(Adder.only(5)).nodes(1).start()) {
            assertThat(add(cluster, 2)).isEqualTo(2);
            assertThat(join(cluster.client().admin().status()).members().get(0).versions())
                    .containsExactly(new MachineVersion(Digests.MAIN, 5, 5, 5));
        }
    }

    @Test
    void aMigrationThatThrowsEndsTheNodeAndLosesNothing() {
        try (TestCluster cluster =
                TestCluster.of(() -> Adder.upTo(1)).nodes(1).allowFailures().start()) {
            TestNode node = cluster.leader();
            add(cluster, 7);
            node.stop();
            node.restart(() ->
                    new Adder(next -> next.after(Adder.upTo(1), sum -> new Sum(Math.toIntExact(sum.value() << 40)))));
            cluster.await("the node has failed", () -> node.failure().isPresent());
            assertThat(node.failure().orElseThrow()).hasMessageContaining("has failed to upgrade to version 2");

            node.restart(() -> Adder.upTo(2));
            assertThat(add(cluster, 1)).isEqualTo(71);
        }
    }

    /** Another format: the default one in Base64. */
    private static final class InBase64 implements Codecs {
        @Override
        public <T> Codec<T> of(Type type, Use use) {
            Codec<T> json = Codecs.jackson().of(type, use);
            return new Codec<>() {
                @Override
                public void write(T value, OutputStream out) throws IOException {
                    ByteArrayOutputStream plain = new ByteArrayOutputStream();
                    json.write(value, plain);
                    out.write(Base64.getEncoder().encode(plain.toByteArray()));
                }

                @Override
                public T read(InputStream in) throws IOException {
                    return json.read(Base64.getDecoder().wrap(in));
                }
            };
        }
    }

    private static final class OtherAdder extends Adder {
        OtherAdder() {
            super(handlers -> handlers);
        }

        @Override
        protected Codecs codecs() {
            return new InBase64();
        }
    }

    @Test
    void aMachineMayHaveOtherCodecs() {
        try (TestCluster cluster = TestCluster.of(OtherAdder::new).nodes(1).start()) {
            assertThat(new OtherAdder().encode(new Add(3))).asString(UTF_8).isEqualTo("Add eyJudW1iZXIiOjN9");
            assertThat(join(TypedClient.of(cluster.client(), new InBase64()).submit(new Add(3))))
                    .isEqualTo(3);
            assertThatThrownBy(() -> add(cluster, 3)).hasCauseInstanceOf(RefusedException.class);
        }
    }

    private static long add(TestCluster cluster, long number) {
        return join(TypedClient.of(cluster.client()).submit(new Add(number)));
    }

    /** The client's timeout limits the wait. */
    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
