package io.balsa.kv;

import static io.balsa.kv.MachineOnRig.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.KvReply.Change;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** How far back a machine knows its changes, and for how many keys clients can wait. */
final class ChangeLogTest {
    private final ChangeLog log = new ChangeLog(0);

    @Test
    void itHoldsTheNewestHundredThousandChanges() {
        for (int i = 1; i <= ChangeLog.MAX_CHANGES; i++) {
            add(i, "k", 0);
        }
        assertThat(log.find(after(0, "k")))
                .hasValueSatisfying(all -> assertThat(all).hasSize(ChangeLog.MAX_CHANGES));
        add(ChangeLog.MAX_CHANGES + 1, "k", 0);
        assertThat(log.find(after(0, "k"))).isEmpty();
        assertThat(log.find(after(1, "k")))
                .hasValueSatisfying(all -> assertThat(all).hasSize(ChangeLog.MAX_CHANGES));
    }

    @Test
    void itHoldsEightMebibytes() {
        for (int i = 1; i <= 8; i++) {
            add(i, "k", 1024 * 1024);
        }
        assertThat(log.find(after(0, "k"))).isEmpty();
        assertThat(log.find(after(1, "k")))
                .hasValueSatisfying(all -> assertThat(all).hasSize(7));
        add(9, "k", 9 * 1024 * 1024);
        assertThat(log.find(after(8, "k"))).isEmpty();
        assertThat(log.find(after(9, "k"))).isPresent();
    }

    @Test
    void aWaitForAShorterPrefixSavesALongerOneFromAGap() {
        KvQuery.Changes shorter = new KvQuery.Changes(new byte[] {'a'}, true, 0, 1);
        for (int i = 1; i <= 20; i++) {
            add(i, "busy", 1024 * 1024);
            assertThat(log.isReady(shorter)).isFalse();
        }

        assertThat(log.find(after(0, "a/x")))
                .hasValueSatisfying(all -> assertThat(all).isEmpty());
        assertThat(log.find(after(0, "c/x"))).isEmpty();
    }

    /** A client that asks first gets the index of the keys built, which must follow all later changes. */
    @Test
    void aKeyIsFoundHoweverOftenItChangesAndIsForgotten() {
        for (int i = 1; i < 3 * ChangeLog.MAX_CHANGES; i++) {
            add(i, i % 50_000 == 0 ? "rare" : "busy", 0);
            if (i % 20_000 == 0) {
                int newest = i / 50_000 * 50_000;
                assertThat(log.isReady(after(i, "rare"))).isFalse();
                assertThat(log.isReady(after(newest - 1, "rare"))).isTrue();
                assertThat(log.isReady(after(Math.max(newest, 1), "rare"))).isFalse();
            }
        }
    }

    /** The client of a forgotten key reads the value again, which is correct, only slower. */
    @Test
    void keysThatWereNotAskedForTheLongestTimeAreForgotten() {
        UnchangedKeys unchanged = new UnchangedKeys();
        unchanged.add(after(1, "first"), 5);
        unchanged.add(after(1, "second"), 5);
        for (int i = 0; i < UnchangedKeys.MAX_KEYS - 1; i++) {
            assertThat(unchanged.until(after(1, "second"))).isEqualTo(5);
            unchanged.add(after(1, "k" + i), 5);
        }
        assertThat(unchanged.until(after(1, "first"))).isEqualTo(1);
        assertThat(unchanged.until(after(1, "second"))).isEqualTo(5);
    }

    @Test
    void intervalsWithoutAChangeAreJoinedOnlyIfTheyTouch() {
        UnchangedKeys unchanged = new UnchangedKeys();
        unchanged.add(after(10, "k"), 20);
        assertThat(unchanged.until(after(9, "k"))).as("10 may have a change").isEqualTo(9);
        assertThat(unchanged.until(after(10, "k"))).isEqualTo(20);
        assertThat(unchanged.until(after(30, "k"))).isEqualTo(30);
        unchanged.add(after(20, "k"), 25);
        assertThat(unchanged.until(after(10, "k"))).isEqualTo(25);
        unchanged.add(after(26, "k"), 30);
        assertThat(unchanged.until(after(10, "k"))).as("26 may have a change").isEqualTo(10);
        assertThat(unchanged.until(after(26, "k"))).isEqualTo(30);
    }

    private void add(long index, String key, int size) {
        log.add(new Change(index, bytes(key), Optional.of(new byte[size])));
    }

    private static KvQuery.Changes after(long index, String key) {
        return new KvQuery.Changes(bytes(key), false, index, 1000);
    }
}
