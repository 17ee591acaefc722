package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.client.delivery.Call;
import io.balsa.client.delivery.SendQueue;
import io.balsa.client.delivery.SingleRequest;
import io.balsa.config.ClientSettings;
import io.balsa.protocol.ClientRequest;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The queue from many threads to one client: each command arrives once, a burst wakes the client once, and the size is
 * limited.
 */
final class RequestQueueTest {
    private final AtomicInteger woken = new AtomicInteger();
    private final SendQueue sendQueue = new SendQueue();

    @Test
    void aBurstWakesTheClientOnce() {
        RequestQueue requestQueue = inbox(1 << 20);
        requestQueue.submit(bytes(1));
        requestQueue.submit(bytes(2));
        requestQueue.submit(bytes(3));
        assertThat(woken).hasValue(1);

        requestQueue.drainTo(sendQueue);
        requestQueue.submit(bytes(4));

        assertThat(woken).hasValue(2);
        assertThat(taken()).containsExactly(1, 2, 3);
    }

    /** A failure here would end the client and all its requests. */
    @ParameterizedTest
    @ValueSource(longs = {Long.MIN_VALUE, -1, 0, Long.MAX_VALUE})
    void aQueryMayWaitForAnyTime(long seconds) {
        assertThat(inbox(1 << 20)
                        .waitingQuery(bytes(1), Consistency.LINEARIZABLE, Duration.ofSeconds(seconds), outcome -> {}))
                .isPresent();
    }

    @Test
    void whatCameBeforeTheClientIsThereIsNotLost() {
        RequestQueue requestQueue = new RequestQueue(settings(1 << 20), () -> 0);
        requestQueue.submit(bytes(1));

        requestQueue.drainTo(sendQueue);

        assertThat(taken()).containsExactly(1);
    }

    @Test
    void aCloseFromAnotherThreadIsNotUndoneByADrain() throws InterruptedException {
        for (int round = 0; round < 2000; round++) {
            RequestQueue requestQueue = inbox(Long.MAX_VALUE);
            Thread closer = new Thread(() -> requestQueue.closeInto(new SendQueue()));
            closer.start();
            for (int drains = 0; drains < 2000 && closer.isAlive(); drains++) {
                requestQueue.submit(bytes(drains));
                requestQueue.drainTo(new SendQueue());
            }
            closer.join(TimeUnit.MINUTES.toMillis(1));

            assertThat(requestQueue.submit(bytes(0))).as("round %d", round).isCompletedExceptionally();
        }
    }

    @Test
    void manyThreadsHandInEachCommandOnceAndInTheirOwnOrder() throws InterruptedException {
        int threads = 4;
        int each = 20_000;
        RequestQueue requestQueue = inbox(Long.MAX_VALUE);
        List<Thread> producers = new ArrayList<>();
        for (int producer = 0; producer < threads; producer++) {
            int first = producer * each;
            producers.add(new Thread(() -> {
                for (int i = 0; i < each; i++) {
                    requestQueue.submit(bytes(first + i));
                }
            }));
        }
        producers.forEach(Thread::start);
        while (producers.stream().anyMatch(Thread::isAlive)) {
            requestQueue.drainTo(sendQueue);
        }
        requestQueue.drainTo(sendQueue);

        List<Integer> taken = taken();
        assertThat(taken).hasSize(threads * each).doesNotHaveDuplicates();
        for (int producer = 0; producer < threads; producer++) {
            int of = producer;
            assertThat(taken.stream().filter(number -> number / each == of)).isSorted();
        }
    }

    @Test
    void moreThanThereIsRoomForIsTurnedAwayAtOnce() {
        RequestQueue requestQueue = inbox(2 * (4 + Call.OVERHEAD));
        requestQueue.submit(bytes(1));
        requestQueue.submit(bytes(2));

        assertFails(requestQueue.submit(bytes(3)), UnavailableException.class, "busy");

        requestQueue.release(4 + Call.OVERHEAD);
        requestQueue.submit(bytes(4));
        requestQueue.drainTo(sendQueue);
        assertThat(taken()).containsExactly(1, 2, 4);
    }

    @Test
    void aSingleCommandIsAcceptedHoweverLittleRoomThereIs() {
        RequestQueue requestQueue = inbox(1);
        requestQueue.submit(bytes(1));
        requestQueue.drainTo(sendQueue);

        assertThat(taken()).containsExactly(1);
    }

    @Test
    void aCommandAboveTheLimitIsRefusedWithoutBeingSent() {
        RequestQueue requestQueue = inbox(1 << 20);

        assertFails(
                requestQueue.submit(new byte[1001 + ClientRequest.ROOM]),
                RefusedException.class,
                "raft.max-command-size 1000");
        assertThat(woken).hasValue(0);
        assertThat(requestQueue.pendingBytes()).isZero();
    }

    @Test
    void aFullQueueStillTakesTheCommandsOfKeptSessions() {
        RequestQueue requestQueue = inbox(1);
        requestQueue.submit(bytes(1));
        SingleRequest.RequestSpec<Applied> other = SingleRequest.submit(1, 1, bytes(2));
        SingleRequest.RequestSpec<Applied> renewal = SingleRequest.submit(1, 1, 1, bytes(2));

        assertThat(requestQueue.singleRequest(other, outcome -> {})).isEmpty();
        assertThat(requestQueue.singleRequest(renewal, outcome -> {})).isPresent();
    }

    @Test
    void aClosedClientEndsAllFutures() {
        RequestQueue requestQueue = inbox(1 << 20);
        requestQueue.submit(bytes(1));

        requestQueue.closeInto(sendQueue);

        assertThat(taken()).containsExactly(1);
        assertFails(requestQueue.submit(bytes(2)), UnavailableException.class, "closed");
    }

    private static void assertFails(CompletionStage<Applied> stage, Class<? extends Exception> type, String message) {
        assertThatThrownBy(() -> stage.toCompletableFuture()
                        .orTimeout(1, TimeUnit.MINUTES)
                        .join())
                .isInstanceOf(CompletionException.class)
                .cause()
                .isInstanceOf(type)
                .hasMessageContaining(message);
    }

    private List<Integer> taken() {
        List<Integer> numbers = new ArrayList<>();
        while (sendQueue.has(Call.Kind.COMMAND)) {
            sendQueue.take(Call.Kind.COMMAND, Long.MAX_VALUE).forEach(call -> numbers.add(number(call.bytes())));
        }
        return numbers;
    }

    private RequestQueue inbox(long maxPendingBytes) {
        RequestQueue requestQueue = new RequestQueue(settings(maxPendingBytes), () -> 0);
        requestQueue.setWaker(woken::incrementAndGet);
        return requestQueue;
    }

    private static ClientSettings settings(long maxPendingBytes) {
        return new ClientSettings(Duration.ofSeconds(1), 8, maxPendingBytes, 1000, 100, false);
    }

    private static byte[] bytes(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    private static int number(byte[] bytes) {
        return ByteBuffer.wrap(bytes).getInt();
    }
}
