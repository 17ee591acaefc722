package io.balsa.lock;

import static io.balsa.lock.LockHarness.OWNER;
import static io.balsa.lock.LockHarness.holders;
import static io.balsa.lock.LockHarness.texts;
import static io.balsa.lock.LockHarness.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.lock.protocol.LockCommand.Acquire;
import io.balsa.lock.protocol.LockCommand.Announce;
import io.balsa.lock.protocol.LockCommand.Release;
import io.balsa.lock.protocol.LockCommand.ReleaseFor;
import io.balsa.lock.protocol.LockCommand.Renew;
import io.balsa.lock.protocol.LockReply;
import io.balsa.lock.protocol.LockReply.Status;
import io.balsa.lock.protocol.LockState;
import io.balsa.machine.SessionMachine;
import org.junit.jupiter.api.Test;

/** One test for each rule of locks, semaphores and elections. */
final class LockRulesTest {
    private static final long ANN = 10;
    private static final long BOB = 20;
    private static final long EVE = 30;

    private final LockHarness locks = new LockHarness();

    @Test
    void aLockHasOneHolderAndTheOthersWaitInOrder() throws Exception {
        assertThat(locks.lock(ANN, "a")).isEqualTo(new LockReply(Status.GRANTED, 1, 1));
        assertThat(locks.lock(BOB, "a")).isEqualTo(new LockReply(Status.WAITING, 0, 1));
        assertThat(locks.lock(EVE, "a")).isEqualTo(new LockReply(Status.WAITING, 0, 2));
        assertThat(locks.lock(EVE, "b").status()).as("another name").isEqualTo(Status.GRANTED);

        assertThat(locks.release(ANN, "a")).isEqualTo(new LockReply(Status.RELEASED, 0, 0));
        LockState state = locks.state("a");
        assertThat(holders(state)).containsExactly("20/1");
        assertThat(texts(state.waiting())).containsExactly("30/1");
        assertThat(state.fence()).as("granted at the entry of the release").isEqualTo(locks.index());
    }

    @Test
    void anOwnerThatDoesNotWaitIsRefused() throws Exception {
        Acquire attempt = new Acquire("a", OWNER, 1, 1, false, value(BOB, OWNER));
        locks.lock(ANN, "a");
        assertThat(locks.apply(BOB, attempt)).isEqualTo(LockReply.of(Status.TAKEN));
        assertThat(locks.machine().isHolder(BOB)).isFalse();
        locks.release(ANN, "a");
        assertThat(locks.apply(BOB, attempt).status()).isEqualTo(Status.GRANTED);
    }

    @Test
    void aHolderMustReleaseAsOftenAsItHasAcquired() throws Exception {
        long fence = locks.lock(ANN, "a").fence();
        assertThat(locks.lock(ANN, "a")).isEqualTo(new LockReply(Status.GRANTED, fence, 2));
        locks.lock(BOB, "a");

        assertThat(locks.release(ANN, "a")).isEqualTo(new LockReply(Status.RELEASED, 0, 1));
        assertThat(holders(locks.state("a"))).containsExactly("10/1");
        assertThat(locks.release(ANN, "a")).isEqualTo(new LockReply(Status.RELEASED, 0, 0));
        assertThat(holders(locks.state("a"))).containsExactly("20/1");
        assertThat(locks.release(ANN, "a")).isEqualTo(LockReply.of(Status.NOT_HELD));
    }

    @Test
    void aNodeReleasesForTheSessionOfAnHttpClient() throws Exception {
        long fence = locks.lock(ANN, "a").fence();
        locks.lock(BOB, "a");
        locks.lock(EVE, "a");

        assertThat(locks.apply(0, new ReleaseFor("a", ANN, OWNER, false)))
                .as("it holds the lock, and only its place in the queue was to end")
                .isEqualTo(new LockReply(Status.GRANTED, fence, 1));
        assertThat(locks.apply(0, new ReleaseFor("a", BOB, OWNER, false)).status())
                .isEqualTo(Status.RELEASED);
        assertThat(locks.apply(0, new ReleaseFor("a", BOB, OWNER, true)).status())
                .isEqualTo(Status.NOT_HELD);
        assertThat(locks.apply(0, new ReleaseFor("a", ANN, OWNER, true)).status())
                .isEqualTo(Status.RELEASED);
        assertThat(holders(locks.state("a"))).containsExactly("30/1");
    }

    @Test
    void twoOwnersOfOneSessionAreDifferentHolders() throws Exception {
        locks.lock(ANN, "a");
        assertThat(locks.apply(ANN, new Acquire("a", 2, 1, 1, true, value(ANN, 2)))
                        .status())
                .isEqualTo(Status.WAITING);
        assertThat(locks.apply(ANN, new Release("a", 3)).status()).isEqualTo(Status.NOT_HELD);
    }

    @Test
    void anOwnerThatWaitsKeepsItsPlaceAndMayLeave() throws Exception {
        locks.lock(ANN, "a");
        locks.lock(BOB, "a");
        locks.lock(EVE, "a");
        assertThat(locks.lock(BOB, "a")).isEqualTo(new LockReply(Status.WAITING, 0, 1));

        assertThat(locks.release(BOB, "a")).isEqualTo(new LockReply(Status.RELEASED, 0, 0));
        assertThat(locks.lock(EVE, "a")).isEqualTo(new LockReply(Status.WAITING, 0, 1));
        assertThat(locks.lock(BOB, "a")).isEqualTo(new LockReply(Status.WAITING, 0, 2));
    }

    @Test
    void noOwnerOvertakesTheFirstInTheQueue() throws Exception {
        locks.acquire(ANN, "pool", 3, 2);
        assertThat(locks.acquire(BOB, "pool", 3, 2).status()).isEqualTo(Status.WAITING);
        assertThat(locks.acquire(EVE, "pool", 3, 1)).as("one is free").isEqualTo(new LockReply(Status.WAITING, 0, 2));

        locks.release(BOB, "pool");
        assertThat(holders(locks.state("pool"))).as("the first has left").containsExactly("10/1", "30/1");
    }

    @Test
    void oneReleaseGrantsPermitsToAllForWhomThereAreEnough() throws Exception {
        locks.acquire(ANN, "pool", 3, 3);
        locks.acquire(BOB, "pool", 3, 1);
        locks.acquire(EVE, "pool", 3, 2);
        locks.release(ANN, "pool");
        LockState state = locks.state("pool");
        assertThat(holders(state)).containsExactly("20/1", "30/1");
        assertThat(state.holders()).extracting(LockState.Holder::fence).containsExactly(4L, 5L);
        assertThat(state.fence()).isEqualTo(5);
    }

    @Test
    void theLimitStaysTheSameWhileTheNameIsInUse() throws Exception {
        locks.acquire(ANN, "pool", 3, 2);
        assertThat(locks.acquire(BOB, "pool", 4, 1)).isEqualTo(LockReply.of(Status.OTHER_LIMIT));
        assertThat(locks.acquire(ANN, "pool", 3, 1).status()).isEqualTo(Status.OTHER_LIMIT);
        assertThat(locks.state("pool").holders().get(0).count()).isEqualTo(1);
        locks.release(ANN, "pool");
        assertThat(locks.acquire(BOB, "pool", 4, 1).status()).isEqualTo(Status.GRANTED);
    }

    @Test
    void fencesRiseEvenAfterSeveralGrantsAtOneEntryAndARestart() throws Exception {
        locks.skipTo(100);
        locks.acquire(ANN, "pool", 9, 9);
        for (long session = 1; session <= 9; session++) {
            locks.acquire(session, "pool", 9, 1);
        }
        locks.endSession(ANN);
        assertThat(locks.state("pool").fence()).isEqualTo(locks.index() + 8);
        for (long session = 1; session <= 9; session++) {
            locks.endSession(session);
        }
        locks.restart();
        locks.skipTo(112);
        assertThat(locks.lock(BOB, "other").fence()).isEqualTo(120);
        assertThat(locks.lock(BOB, "third").fence()).isEqualTo(121);
    }

    @Test
    void whatASessionHasEndsWithItInTheOrderOfItsGrants() throws Exception {
        locks.lock(ANN, "a");
        locks.lock(BOB, "z");
        locks.lock(BOB, "a");
        locks.release(ANN, "a");
        locks.lock(EVE, "a");
        locks.lock(EVE, "z");
        locks.restart();

        locks.endSession(BOB);
        assertThat(holders(locks.state("z"))).containsExactly("30/1");
        assertThat(locks.state("z").fence()).isEqualTo(locks.index());
        assertThat(locks.state("a").fence()).isEqualTo(locks.index() + 1);
    }

    @Test
    void aSessionThatEndsGetsNoFurtherPermits() throws Exception {
        locks.lock(ANN, "a");
        locks.apply(ANN, new Acquire("a", 2, 1, 1, true, value(ANN, 2)));
        locks.lock(BOB, "a");
        locks.endSession(ANN);
        assertThat(holders(locks.state("a"))).containsExactly("20/1");
        assertThat(locks.state("a").fence()).isEqualTo(locks.index());
    }

    @Test
    void aSessionIsAHolderWhileItHoldsOrWaits() throws Exception {
        assertThat(locks.machine().isHolder(ANN)).isFalse();
        locks.lock(ANN, "a");
        locks.lock(BOB, "a");
        assertThat(locks.machine().isHolder(ANN)).isTrue();
        assertThat(locks.machine().isHolder(BOB)).isTrue();
        locks.release(ANN, "a");
        locks.endSession(BOB);
        assertThat(locks.machine().isHolder(ANN)).isFalse();
        assertThat(locks.machine().isHolder(BOB)).isFalse();
        assertThat(locks.state("a").isFree()).isTrue();
        assertThat(locks.machine().nextExpiry()).isEqualTo(SessionMachine.NEVER);
    }

    @Test
    void onlyAHolderAnnouncesAValue() throws Exception {
        Announce announce = new Announce("a", OWNER, value(99, 99));
        assertThat(locks.apply(ANN, announce).status()).isEqualTo(Status.NOT_HELD);
        locks.lock(ANN, "a");
        locks.lock(BOB, "a");
        assertThat(locks.apply(BOB, announce).status()).isEqualTo(Status.NOT_HELD);
        assertThat(texts(locks.state("a").waiting())).containsExactly("20/1");
        assertThat(locks.apply(ANN, announce).status()).isEqualTo(Status.DONE);
        assertThat(holders(locks.state("a"))).containsExactly("99/99");
    }

    @Test
    void onlyARenewalNeedsNoSession() throws Exception {
        assertThat(locks.lock(0, "a").status()).isEqualTo(Status.NO_SESSION);
        assertThat(locks.release(0, "a").status()).isEqualTo(Status.NO_SESSION);
        assertThat(locks.apply(0, new Announce("a", OWNER, value(0, 0))).status())
                .isEqualTo(Status.NO_SESSION);
        assertThat(locks.apply(0, new Renew()).status()).isEqualTo(Status.DONE);
        assertThat(LockReply.decode(locks.machine().apply(9, new Release("a", OWNER).encode())))
                .isEqualTo(LockReply.of(Status.NO_SESSION));
    }
}
