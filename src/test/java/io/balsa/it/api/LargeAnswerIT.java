package io.balsa.it.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.Applied;
import io.balsa.Raft;
import io.balsa.client.AnswerTooLargeException;
import io.balsa.client.Connection;
import io.balsa.client.RefusedException;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.machine.StateMachine;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestClusterExtension;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Replies near and above {@code maximum-large-frame-size}, which is 4 MiB, to a client in another actor system. */
@Tag("long")
final class LargeAnswerIT {
    private static final int TOO_LARGE = 5 << 20;
    private static final int LARGE = 3 << 20;

    @RegisterExtension
    final TestClusterExtension node =
            TestClusterExtension.of(TestCluster.of(Sizes::new).nodes(1).setting("raft.client.timeout", "1 m"));

    private Raft raft;
    private Connection client;

    @BeforeEach
    void connect(TestCluster cluster) {
        raft = cluster.leader().raft();
        client = cluster.client();
    }

    @Test
    void aCommandWithATooLargeReplyIsReportedAsApplied() {
        Throwable failure = failure(client.submit(request(TOO_LARGE)));

        assertThat(failure)
                .isInstanceOfSatisfying(AnswerTooLargeException.class, told -> assertThat(told.index())
                        .isPositive())
                .hasMessageContaining("it was applied at index")
                .hasMessageContaining(TOO_LARGE + " bytes");
        assertThat(ByteBuffer.wrap(join(client.read(request(Integer.BYTES))).reply())
                        .getInt())
                .as("commands applied")
                .isEqualTo(1);
    }

    @Test
    void aQueryWithATooLargeReplyIsRefused() {
        Throwable failure = failure(client.read(request(TOO_LARGE)).thenApply(Applied::reply));

        assertThat(failure)
                .isInstanceOfSatisfying(RefusedException.class, told -> assertThat(told.refusal())
                        .isEqualTo(Refusal.TOO_LARGE))
                .hasMessageContaining("maximum-large-frame-size");
    }

    /** Each reply fits into a message, and two together do not. */
    @Test
    void repliesThatAreTooLargeTogetherComeOneByOne() {
        List<CompletableFuture<byte[]>> queries = Stream.generate(() ->
                        client.read(request(LARGE)).thenApply(Applied::reply).toCompletableFuture())
                .limit(4)
                .toList();
        List<CompletableFuture<Applied>> commands = Stream.generate(
                        () -> client.submit(request(LARGE)).toCompletableFuture())
                .limit(4)
                .toList();

        assertThat(queries).allSatisfy(answer -> assertThat(answer.join()).hasSize(LARGE));
        assertThat(commands)
                .allSatisfy(answer -> assertThat(answer.join().reply()).hasSize(LARGE));
    }

    @Test
    void withinTheProcessThereIsNoLimit() {
        assertThat(join(raft.submit(request(TOO_LARGE))).reply()).hasSize(TOO_LARGE);
        assertThat(join(raft.read(request(TOO_LARGE))).reply()).hasSize(TOO_LARGE);
    }

    private static byte[] request(int size) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(size).array();
    }

    private static <T> T join(CompletionStage<T> answer) {
        return answer.toCompletableFuture().join();
    }

    private static Throwable failure(CompletionStage<?> answer) {
        Throwable failure = catchThrowable(() -> join(answer));
        assertThat(failure).isInstanceOf(CompletionException.class);
        return failure.getCause();
    }

    /** Replies with the requested number of bytes; the first four are the number of commands that it has applied. */
    private static final class Sizes implements StateMachine {
        private int applied;

        @Override
        public byte[] apply(long index, byte[] command) {
            applied++;
            return query(command);
        }

        @Override
        public byte[] query(byte[] query) {
            return ByteBuffer.allocate(ByteBuffer.wrap(query).getInt())
                    .putInt(applied)
                    .array();
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }
}
