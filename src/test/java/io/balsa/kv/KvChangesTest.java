package io.balsa.kv;

import static io.balsa.kv.MachineOnRig.bytes;
import static io.balsa.kv.MachineOnRig.delete;
import static io.balsa.kv.MachineOnRig.put;
import static io.balsa.kv.MachineOnRig.putExpiring;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.KvCommand.Transaction;
import io.balsa.kv.KvReply.Change;
import io.balsa.kv.KvReply.Changes;
import io.balsa.kv.KvReply.Status;
import io.balsa.released.Levels;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Queries for the changes of a key or of a prefix, and when they are ready. */
final class KvChangesTest {
    private final MachineOnRig host = new MachineOnRig();

    @Test
    void theChangesOfAKeyComeInTheirOrder() throws Exception {
        host.apply(put("a", "1"));
        host.apply(put("ab", "x"));
        host.apply(new KvCommand.Increment(bytes("a"), 4));
        host.apply(delete("a"));
        host.apply(delete("a"));

        assertThat(texts(ask("a", 0))).containsExactly("1 a=1", "3 a=5", "4 a removed");
        assertThat(texts(ask("a", 3))).containsExactly("4 a removed");
        assertThat(ask("a", 3))
                .extracting(Changes::next, Changes::gap, Changes::more)
                .containsExactly(4L, false, false);
    }

    @Test
    void aPrefixCoversAllKeysThatBeginWithIt() throws Exception {
        host.apply(put("b", "1"));
        host.apply(put("a/2", "2"));
        host.apply(put("a/1", "3"));
        host.apply(put("a", "4"));

        assertThat(texts(askPrefix("a/", 0))).containsExactly("2 a/2=2", "3 a/1=3");
        assertThat(texts(askPrefix("", 0))).containsExactly("1 b=1", "2 a/2=2", "3 a/1=3", "4 a=4");
    }

    @Test
    void anExpiryIsAChange() throws Exception {
        host.apply(7, putExpiring("b", 0, "x"));
        host.apply(putExpiring("a", 100, "x"));
        host.append(100);
        host.endSession(7);
        assertThat(texts(askPrefix("", 2))).containsExactly("3 a removed", "4 b removed");
    }

    /** Otherwise the rest of the transaction would be missed, because the next query begins after its index. */
    @Test
    void aPageNeverEndsWithinATransaction() throws Exception {
        host.apply(put("a", "1"));
        host.apply(new Transaction(List.of(), List.of(put("a", "2"), put("b", "3"), put("a", "4"))));
        host.apply(put("b", "5"));

        Changes first = ask(new KvQuery.Changes(bytes(""), true, 0, 2));
        Changes second = ask(new KvQuery.Changes(bytes(""), true, first.next(), 2));
        Changes third = ask(new KvQuery.Changes(bytes(""), true, second.next(), 2));

        assertThat(texts(first)).containsExactly("1 a=1");
        assertThat(texts(second)).containsExactly("2 a=2", "2 b=3", "2 a=4");
        assertThat(texts(third)).containsExactly("3 b=5");
        assertThat(List.of(first, second, third)).extracting(Changes::more).containsExactly(true, true, false);
    }

    @Test
    void aPageEndsBeforeItGrowsTooLarge() throws Exception {
        for (int i = 0; i < 3; i++) {
            host.apply(put("k", "v".repeat(KvQuery.Scan.MAX_BYTES / 2)));
        }
        assertThat(ask("k", 0).changes()).hasSize(1);
        assertThat(ask("k", 0)).extracting(Changes::next, Changes::more).containsExactly(1L, true);
    }

    @Test
    void aClientThatAsksForForgottenChangesGetsThePresentPairs() throws Exception {
        host.apply(put("a", "1"));
        host.apply(put("b", "2"));
        host.apply(put("c", "3"));
        host.restart();
        host.apply(delete("b"));

        assertThat(askPrefix("", 2))
                .extracting(Changes::next, Changes::gap, Changes::more)
                .containsExactly(4L, true, false);
        assertThat(texts(askPrefix("", 2))).containsExactly("4 a=1", "4 c=3");
        assertThat(texts(ask("a", 2))).containsExactly("4 a=1");
        assertThat(texts(ask("b", 2))).isEmpty();
        assertThat(texts(askPrefix("", 3))).containsExactly("4 b removed");
    }

    @Test
    void aNegativeIndexGetsThePresentPairs() throws Exception {
        host.apply(put("a", "1"));
        host.apply(put("a", "2"));
        assertThat(ask("a", -1).gap()).isTrue();
        assertThat(texts(ask("a", -1))).containsExactly("2 a=2");
        assertThat(ask("a", 0).gap()).isFalse();
    }

    @Test
    void pairsThatDoNotFitAreReadByAScan() throws Exception {
        for (int i = 0; i <= KvQuery.Scan.MAX_PAIRS; i++) {
            host.apply(put("k" + i, ""));
        }
        Changes page = askPrefix("k", -1);
        assertThat(page.changes()).hasSize(KvQuery.Scan.MAX_PAIRS);
        assertThat(page.more()).isTrue();
        byte[] last = page.changes().get(KvQuery.Scan.MAX_PAIRS - 1).key();
        assertThat(host.query(KvQuery.Scan.of(bytes("k")).after(last)).page().pairs())
                .hasSize(1);
    }

    /** They have one index, so they could only be sent in one reply, which may be too large for a message. */
    @Test
    void aClientGetsThePresentPairsWhenTooManyValuesExpireTogether() throws Exception {
        int most = Transaction.MAX_PARTS;
        for (int i = 0; i <= most; i++) {
            host.apply(putExpiring((i < most ? "many/" : "more/") + i, 100, ""));
        }
        host.apply(put("more/x", "y"));
        long before = host.index();
        host.append(100);

        assertThat(askPrefix("many/", before).changes()).hasSize(most);
        assertThat(askPrefix("m", before).gap()).isTrue();
        assertThat(texts(askPrefix("m", before))).containsExactly(host.index() + " more/x=y");
    }

    @Test
    void aQueryIsReadyWhenAKeyHasChanged() throws Exception {
        host.apply(put("a", "1"));
        BooleanSupplier key = ready(new KvQuery.Changes(bytes("a"), false, 1, 10));
        BooleanSupplier prefix = ready(new KvQuery.Changes(bytes("a"), true, 1, 10));

        assertThat(List.of(key.getAsBoolean(), prefix.getAsBoolean())).containsExactly(false, false);
        host.apply(put("b", "2"));
        assertThat(List.of(key.getAsBoolean(), prefix.getAsBoolean())).containsExactly(false, false);
        host.apply(put("ab", "3"));
        assertThat(List.of(key.getAsBoolean(), prefix.getAsBoolean())).containsExactly(false, true);
        host.apply(delete("a"));
        assertThat(List.of(key.getAsBoolean(), prefix.getAsBoolean())).containsExactly(true, true);
        assertThat(ready(new KvQuery.Changes(bytes("a"), false, 0, 10)).getAsBoolean())
                .isTrue();
        assertThat(ready(new KvQuery.Changes(bytes("a"), false, 4, 10)).getAsBoolean())
                .isFalse();
    }

    @Test
    void whatCannotGetABetterAnswerIsReadyAtOnce() throws Exception {
        host.apply(put("a", "1"));
        assertThat(ready(new KvQuery.Changes(bytes("a"), false, -1, 10)).getAsBoolean())
                .as("a gap")
                .isTrue();
        assertThat(ready(new KvQuery.Changes(bytes(""), false, 1, 10)).getAsBoolean())
                .as("no key")
                .isTrue();
        assertThat(ready(new KvQuery.Get(bytes("a"))).getAsBoolean()).isTrue();
        assertThat(host.machine().readyFor(new byte[] {1, 2, 3}).getAsBoolean()).isTrue();
    }

    /** The client waits longer than the machine keeps the changes of other keys. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClientThatWaitsMissesNothingWhileOtherKeysChange(boolean prefix) throws Exception {
        host.apply(put("rare", "1"));
        KvQuery.Changes query = new KvQuery.Changes(bytes("rare"), prefix, 1, 10);
        BooleanSupplier ready = ready(query);
        for (int i = 0; i < 2 * ChangeLog.MAX_CHANGES; i++) {
            host.apply(put("busy", "x"));
            if (i % 1000 == 0) {
                assertThat(ready.getAsBoolean()).isFalse();
            }
        }
        assertThat(ask("other", 1).gap())
                .as("a gap for keys that no client waits for")
                .isTrue();
        host.apply(put("rare", "2"));

        assertThat(ready.getAsBoolean()).isTrue();
        assertThat(ask(query).gap()).isFalse();
        assertThat(texts(ask(query))).containsExactly(host.index() + " rare=2");
    }

    @Test
    void aClientThatWaitsSeesTheStateOfARestoredMachine() throws Exception {
        host.apply(put("a", "1"));
        BooleanSupplier ready = ready(new KvQuery.Changes(bytes("a"), false, 1, 10));
        MachineOnRig other = new MachineOnRig();
        other.apply(put("b", "1"));
        other.apply(put("a", "2"));
        assertThat(ready.getAsBoolean()).isFalse();
        host.machine().restore(new ByteArrayInputStream(other.snapshot()));
        assertThat(ready.getAsBoolean()).isTrue();
    }

    @Test
    void aRestoredMachineKnowsThatNothingChangedAfterTheLastChange() throws Exception {
        host.apply(put("a", "1"));
        host.append(0);
        host.append(0);
        host.restart();
        assertThat(ask("a", 1).gap()).isFalse();
        assertThat(ask("a", 0).gap()).isTrue();
    }

    @Test
    void changesAreKnownFromTheEntryThatRaisesTheFormatLevel() throws Exception {
        KeyValueMachine machine = new KeyValueMachine();
        machine.formatLevel(Levels.SECOND, 1);
        machine.apply(2, put("a", "1").encode());
        byte[] early = new KvQuery.Changes(bytes("a"), false, 9, 10).encode();

        machine.formatLevel(Levels.THIRD, 10);
        machine.apply(11, put("a", "2").encode());
        machine.formatLevel(Levels.THIRD, 12);

        KvQuery later = new KvQuery.Changes(bytes("a"), false, 10, 10);
        assertThat(texts(KvReply.decode(machine.query(later.encode())).changes()))
                .containsExactly("11 a=2");
        assertThat(KvReply.decode(machine.query(early)).changes().gap()).isTrue();
    }

    @Test
    void aKeyIsCheckedAsInOtherQueries() throws Exception {
        byte[] tooLong = new byte[KvCommand.MAX_KEY_BYTES + 1];
        assertThat(host.query(new KvQuery.Changes(tooLong, false, 0, 1)).status())
                .isEqualTo(Status.TOO_LARGE);
        assertThat(host.query(new KvQuery.Changes(tooLong, true, 0, 1)).status())
                .isEqualTo(Status.TOO_LARGE);
        assertThat(host.query(new KvQuery.Changes(bytes(""), false, 0, 1)).status())
                .isEqualTo(Status.MALFORMED);
    }

    private Changes ask(String key, long after) throws MalformedException {
        return ask(new KvQuery.Changes(bytes(key), false, after, Integer.MAX_VALUE));
    }

    private Changes askPrefix(String prefix, long after) throws MalformedException {
        return ask(new KvQuery.Changes(bytes(prefix), true, after, Integer.MAX_VALUE));
    }

    private Changes ask(KvQuery.Changes query) throws MalformedException {
        return host.query(query).changes();
    }

    private BooleanSupplier ready(KvQuery query) {
        return host.machine().readyFor(query.encode());
    }

    private static List<String> texts(Changes page) {
        List<String> texts = new ArrayList<>();
        for (Change change : page.changes()) {
            String value =
                    change.value().map(bytes -> "=" + new String(bytes, UTF_8)).orElse(" removed");
            texts.add(change.index() + " " + new String(change.key(), UTF_8) + value);
        }
        return texts;
    }
}
