package io.balsa.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.Applied;
import io.balsa.client.delivery.Call;
import io.balsa.client.delivery.Outcome;
import io.balsa.client.delivery.SendQueue;
import io.balsa.config.ClientSettings;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.SharedMap;
import io.balsa.model.MachineAddress;
import io.balsa.protocol.reply.ClientReply.SessionOpened;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** The client of one of several machines, with a probe as the client actor. */
final class MachineClientTest {
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final byte[] PARCEL = "parcel".getBytes(UTF_8);

    private final TestProbe<Object> client = KIT.createTestProbe();
    private final RequestQueue requestQueue = new RequestQueue(
            new ClientSettings(Duration.ofSeconds(5), 8, 1 << 20, 1 << 20, 100, false), System::nanoTime);
    private final Connection connection = ReadableTransport.open(client.getRef(), requestQueue);
    private final MachineClient stock = connection.machine("stock");

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    /** A node in the actor system of a program may have only its own state machine. */
    @Test
    void aSessionWithoutItsLifetimeIsRefused() {
        CompletionStage<?> opened = KeptSession.open(connection, Duration.ofSeconds(10));

        answer(new SessionOpened(1, 77, Optional.empty()));

        assertRefused(opened, "no named state machines");
        assertThat(client.expectMessageClass(ReadableTransport.CloseSession.class)
                        .session())
                .as("it would live for an hour")
                .isEqualTo(77);
    }

    @Test
    void commandsForSeveralMachinesKeepTheirOrder() {
        stock.submit(new byte[] {1});
        connection.machine("prices").submit(new byte[] {2});
        connection.submit(new byte[] {3});
        stock.submit(new byte[] {4});

        assertThat(queued())
                .extracting(call -> (int) call.bytes()[call.bytes().length - 1])
                .containsExactly(1, 2, 3, 4);
    }

    @Test
    void valuesOfASessionKeepTheirOrderWhileItIsOpened() {
        SharedMap map = Coordination.of(connection).map("m");
        List<String> values = List.of("first", "second", "third");
        values.forEach(value -> map.putWhileAliveAsync("key", value));
        answer(new SessionOpened(1, 77, Optional.of(3_600_000L)));

        for (String value : values) {
            assertThat(client.expectMessageClass(ReadableTransport.SubmitKept.class)
                            .command())
                    .asString(UTF_8)
                    .contains(value);
        }
    }

    @Test
    void aNameThatTheNodesDoNotHaveIsRefused() {
        CompletionStage<Applied> submitted = stock.submit(PARCEL);
        queued().get(0).answer(new Outcome.Done<>(new Applied(9, MachineAddress.unknown())));

        assertRefused(submitted, "\"stock\"");
    }

    @Test
    void aWaitingQueryNamesTheMachineToo() {
        CompletionStage<Applied> answered = stock.await(PARCEL, Duration.ofSeconds(3));
        RaftClient.Await waiting = client.expectMessageClass(RaftClient.Await.class);
        assertThat(MachineAddress.content(waiting.query())).isEqualTo(PARCEL);
        assertThat(waiting.atMost()).isEqualTo(Duration.ofSeconds(3));
        waiting.answer().accept(new Outcome.Done<>(new Applied(9, PARCEL)));

        assertThat(answered.toCompletableFuture()).isCompletedWithValueMatching(reply -> reply.index() == 9);
    }

    @Test
    void badInputIsRefusedWhereItIsGiven() {
        assertThatThrownBy(() -> connection.machine("Stock")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> connection.await(PARCEL, null)).isInstanceOf(NullPointerException.class);
        assertThatThrownBy(() -> connection.await(null, Duration.ZERO)).isInstanceOf(NullPointerException.class);
        client.expectNoMessage(Duration.ZERO);
    }

    private void answer(SessionOpened opened) {
        client.expectMessageClass(ReadableTransport.OpenKept.class).answer().accept(new Outcome.Done<>(opened));
    }

    /** Returns the calls that the client would send. */
    private List<Call> queued() {
        SendQueue sendQueue = new SendQueue();
        requestQueue.drainTo(sendQueue);
        return sendQueue.takeAll();
    }

    private static void assertRefused(CompletionStage<?> stage, String reason) {
        assertThat(stage.toCompletableFuture())
                .failsWithin(Duration.ofSeconds(30))
                .withThrowableOfType(ExecutionException.class)
                .havingCause()
                .isInstanceOf(RefusedException.class)
                .withMessageContaining(reason);
    }
}
