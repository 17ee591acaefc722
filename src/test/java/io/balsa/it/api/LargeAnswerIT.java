package io.balsa.it.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.Applied;
import io.balsa.Raft;
import io.balsa.client.AnswerTooLargeException;
import io.balsa.client.Connection;
import io.balsa.client.RefusedException;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.it.fixture.ClientKind;
import io.balsa.it.fixture.EachClientKind;
import io.balsa.machine.StateMachine;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestNode;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Replies near and above {@code maximum-large-frame-size}, which is 4 MiB, from the leader to another actor system:
 * that of the client, or that of the follower which passes on the requests of a client on HTTP.
 */
final class LargeAnswerIT {
    private static final int TOO_LARGE = 5 << 20;
    private static final int LARGE = 3 << 20;

    private static TestCluster cluster;
    private static TestNode follower;

    /** The follower has no vote, so it never leads. */
    @BeforeAll
    static void start() {
        cluster = ClientKind.servedBy(TestCluster.of(Sizes::new)).nodes(2).start();
        follower = cluster.followers().get(0);
        join(cluster.client().admin().demote(follower.id()));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @EachClientKind
    void aCommandWithATooLargeReplyIsReportedAsApplied(ClientKind kind) {
        try (Connection client = kind.open(cluster, follower)) {
            int before = applied(client);
            Throwable failure = failure(client.submit(request(TOO_LARGE)));

            assertThat(failure)
                    .isInstanceOfSatisfying(
                            AnswerTooLargeException.class,
                            told -> assertThat(told.index()).isPositive())
                    .hasMessageContaining("it was applied at index")
                    .hasMessageContaining(TOO_LARGE + " bytes");
            assertThat(applied(client)).as("commands applied").isEqualTo(before + 1);
        }
    }

    @EachClientKind
    void aQueryWithATooLargeReplyIsRefused(ClientKind kind) {
        try (Connection client = kind.open(cluster, follower)) {
            Throwable failure = failure(client.read(request(TOO_LARGE)).thenApply(Applied::reply));

            assertThat(failure)
                    .isInstanceOfSatisfying(
                            RefusedException.class,
                            told -> assertThat(told.refusal()).isEqualTo(Refusal.TOO_LARGE))
                    .hasMessageContaining("maximum-large-frame-size");
        }
    }

    /** Each reply fits into a message, and two together do not. */
    @EachClientKind
    void repliesThatAreTooLargeTogetherComeOneByOne(ClientKind kind) {
        try (Connection client = kind.open(cluster, follower)) {
            List<CompletableFuture<byte[]>> queries = Stream.generate(() -> client.read(request(LARGE))
                            .thenApply(Applied::reply)
                            .toCompletableFuture())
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
    }

    /** The answers are three times what the leader sends to one client before it has a receipt. */
    @EachClientKind
    void manyLargeAnswersWaitForTheirTurn(ClientKind kind) {
        try (Connection client = kind.open(cluster, follower)) {
            List<CompletableFuture<Integer>> sizes = Stream.generate(() -> client.read(request(1 << 20))
                            .thenApply(answer -> answer.reply().length)
                            .toCompletableFuture())
                    .limit(48)
                    .toList();

            assertThat(sizes).allSatisfy(size -> assertThat(size.join()).isEqualTo(1 << 20));
        }
    }

    @Test
    void throughTheHttpPortOfTheLeaderThereIsNoLimit() {
        try (Connection client = ClientKind.HTTP.open(cluster, cluster.leader())) {
            assertThat(join(client.submit(request(TOO_LARGE))).reply()).hasSize(TOO_LARGE);
            assertThat(join(client.read(request(TOO_LARGE))).reply()).hasSize(TOO_LARGE);
        }
    }

    @Test
    void withinTheProcessThereIsNoLimit() {
        Raft raft = cluster.leader().raft();
        assertThat(join(raft.submit(request(TOO_LARGE))).reply()).hasSize(TOO_LARGE);
        assertThat(join(raft.read(request(TOO_LARGE))).reply()).hasSize(TOO_LARGE);
    }

    private static int applied(Connection client) {
        return ByteBuffer.wrap(join(client.read(request(Integer.BYTES))).reply())
                .getInt();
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
