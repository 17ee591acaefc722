package io.balsa.lock;

import static io.balsa.lock.LockHarness.OWNER;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.lock.protocol.LockCommand;
import io.balsa.lock.protocol.LockCommand.Acquire;
import io.balsa.lock.protocol.LockFormatException;
import io.balsa.lock.protocol.LockQuery;
import io.balsa.lock.protocol.LockQuery.Await;
import io.balsa.lock.protocol.LockQuery.Find;
import io.balsa.lock.protocol.LockQuery.Get;
import io.balsa.lock.protocol.LockReply;
import io.balsa.lock.protocol.LockReply.Status;
import io.balsa.lock.protocol.LockState;
import io.balsa.machine.SessionMachine.Origin;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the answers to queries, and when a query that waits is answered. */
final class LockQueryTest {
    private static final long ANN = 10;
    private static final long BOB = 20;

    private final LockHarness locks = new LockHarness();

    @Test
    void getWaitsUntilTheNewestFenceIsAnother() throws Exception {
        BooleanSupplier taken = readyFor(new Get("a", 0));
        assertThat(taken.getAsBoolean()).isFalse();
        long fence = locks.lock(ANN, "a").fence();
        assertThat(taken.getAsBoolean()).isTrue();
        assertThat(taken.getAsBoolean()).as("asked again").isTrue();
        assertThat(readyFor(new Get("a", 0)).getAsBoolean()).isTrue();

        BooleanSupplier next = readyFor(new Get("a", fence));
        locks.lock(BOB, "a");
        assertThat(next.getAsBoolean()).isFalse();
        locks.release(ANN, "a");
        assertThat(next.getAsBoolean()).isTrue();

        BooleanSupplier free = readyFor(new Get("a", locks.index()));
        assertThat(free.getAsBoolean()).isFalse();
        locks.endSession(BOB);
        assertThat(free.getAsBoolean()).isTrue();
    }

    @Test
    void awaitWaitsUntilTheOwnerIsNotInTheQueue() throws Exception {
        Await await = new Await("a", BOB, OWNER);
        assertThat(reply(await)).isEqualTo(LockReply.of(Status.NOT_HELD));
        assertThat(readyFor(await).getAsBoolean()).isTrue();
        locks.lock(ANN, "a");
        locks.lock(BOB, "a");
        BooleanSupplier ready = readyFor(await);
        assertThat(ready.getAsBoolean()).isFalse();
        assertThat(reply(await)).isEqualTo(new LockReply(Status.WAITING, 0, 1));

        locks.release(ANN, "a");
        assertThat(ready.getAsBoolean()).isTrue();
        assertThat(reply(await)).isEqualTo(new LockReply(Status.GRANTED, locks.index(), 1));
    }

    @Test
    void awaitEndsWhenTheOwnerLeavesTheQueue() throws Exception {
        locks.lock(ANN, "a");
        locks.lock(BOB, "a");
        BooleanSupplier ready = readyFor(new Await("a", BOB, OWNER));
        assertThat(ready.getAsBoolean()).isFalse();
        locks.release(BOB, "a");
        assertThat(ready.getAsBoolean()).isTrue();
    }

    @Test
    void aQueryThatWaitsSeesARestoredState() throws Exception {
        byte[] free = locks.snapshot();
        long fence = locks.lock(ANN, "a").fence();
        locks.lock(BOB, "a");
        BooleanSupplier get = readyFor(new Get("a", fence));
        BooleanSupplier await = readyFor(new Await("a", BOB, OWNER));
        assertThat(get.getAsBoolean() || await.getAsBoolean()).isFalse();
        locks.machine().restore(new ByteArrayInputStream(free));
        assertThat(get.getAsBoolean()).isTrue();
        assertThat(await.getAsBoolean()).isTrue();
    }

    @Test
    void findReturnsTheNamesInUseInPages() throws Exception {
        List<String> expected =
                IntStream.range(0, 50).mapToObj(i -> "job/" + (10 + i)).toList();
        for (String name : expected) {
            locks.lock(ANN, name);
        }
        locks.lock(ANN, "job");
        locks.lock(ANN, "job0");
        locks.lock(ANN, "job/free");
        locks.release(ANN, "job/free");

        List<String> found = new ArrayList<>();
        Optional<Find> query = Optional.of(new Find("job/", Optional.empty(), 7));
        while (query.isPresent()) {
            Find present = query.get();
            LockState.Page page = page(present);
            assertThat(page.states()).hasSizeBetween(1, 7);
            page.states().forEach(state -> found.add(state.name()));
            query = page.next().map(present::after);
        }
        assertThat(found).isEqualTo(expected);
        assertThat(page(new Find("job/", Optional.of("a"), 1)).states().get(0).name())
                .isEqualTo("job/10");
        assertThat(page(Find.of("k")).states()).isEmpty();
    }

    @Test
    void answersHaveALimitedSize() throws Exception {
        byte[] largest = new byte[LockCommand.MAX_VALUE_BYTES];
        for (long session = 1; session <= 250; session++) {
            locks.apply(session, new Acquire("pool", OWNER, 130, 1, true, largest));
            locks.apply(session, new Acquire("b" + session, OWNER, 1, 1, true, largest));
        }
        LockState state = locks.state("pool");
        assertThat(state.holders()).hasSize(LockState.MAX_SHOWN);
        assertThat(state.holderCount()).isEqualTo(130);
        assertThat(state.waiting()).hasSize(LockState.MAX_SHOWN);
        assertThat(state.waitingCount()).isEqualTo(120);
        assertThat(state.fence()).isGreaterThan(state.holders().get(99).fence());
        assertThat(page(Find.of("b")).states()).hasSize(6);
        assertThat(page(Find.of("b")).next()).isPresent();
    }

    @Test
    void randomBytesAreAnsweredAlikeOnAllServers() throws Exception {
        LockHarness replica = new LockHarness();
        Random random = new Random(7);
        for (int i = 0; i < 20_000; i++) {
            byte[] bytes = random.nextBoolean()
                    ? LockHarness.randomCommand(1, random).encode()
                    : new Await("lock", 1, 1).encode();
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(20);
            Origin origin = new Origin(i, 0, 1);
            assertThat(replica.machine().apply(origin, bytes))
                    .isEqualTo(locks.machine().apply(origin, bytes));
            assertThat(replica.machine().query(bytes)).isEqualTo(locks.machine().query(bytes));
            assertThat(replica.machine().readyFor(bytes).getAsBoolean())
                    .isEqualTo(locks.machine().readyFor(bytes).getAsBoolean());
        }
        assertThat(replica.snapshot()).isEqualTo(locks.snapshot());
        byte[] malformed = LockReply.of(Status.MALFORMED).encode();
        assertThat(locks.machine().query(new byte[0])).isEqualTo(malformed);
        assertThat(locks.machine().apply(1, new byte[] {1, 99})).isEqualTo(malformed);
        assertThat(locks.machine().readyFor(new byte[] {1, 99}).getAsBoolean()).isTrue();
    }

    private BooleanSupplier readyFor(LockQuery query) {
        return locks.machine().readyFor(query.encode());
    }

    private LockReply reply(Await await) throws LockFormatException {
        return LockReply.decode(locks.machine().query(await.encode()));
    }

    private LockState.Page page(Find find) throws LockFormatException {
        return LockState.Page.decode(locks.machine().query(find.encode()));
    }
}
