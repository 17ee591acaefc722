package io.balsa.kv;

import static io.balsa.kv.MachineOnRig.bytes;
import static io.balsa.kv.MachineOnRig.put;
import static io.balsa.kv.MachineOnRig.putExpiring;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.KvReply.Status;
import io.balsa.released.Levels;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A value can be replaced so that it ends when the old one would have. */
final class KvKeptExpiryTest {
    private final MachineOnRig rig = new MachineOnRig();

    @Test
    void theNewValueEndsAtTheOldTimeOrWithTheOldSession() throws MalformedException {
        rig.apply(putExpiring("timed", 100, "starting"));
        rig.apply(7, putExpiring("registered", 0, "starting"));
        rig.append(99);

        rig.apply(keeping("timed", "up").ifEquals(bytes("starting")));
        rig.apply(8, keeping("registered", "up"));
        rig.endSession(8);

        assertThat(rig.get("timed")).hasValue("up");
        assertThat(rig.get("registered")).hasValue("up");
        rig.append(1);
        rig.endSession(7);
        assertThat(rig.machine().size()).isZero();
    }

    @Test
    void aKeyThatHasExpiredDoesNotComeBack() throws MalformedException {
        KvCommand transaction = new KvCommand.Transaction(List.of(), List.of(put("other", "v"), keeping("gone", "v")));

        assertThat(rig.apply(keeping("gone", "v")).status()).isEqualTo(Status.NOT_FOUND);
        assertThat(rig.apply(transaction).status()).isEqualTo(Status.MISMATCH);
        assertThat(rig.machine().size()).isZero();
    }

    @Test
    void theQuotaCountsTheExpiryThatStays() throws MalformedException {
        rig.apply(putExpiring("k", 100, "v"));

        assertThat(rig.machine().mayGrow(0, keeping("k", "w").encode())).isFalse();
        assertThat(rig.machine().mayGrow(0, keeping("k", "w".repeat(20)).encode()))
                .isTrue();
    }

    /** A node of 1.0.0 cannot decode these commands, and the replies of all nodes must be the same. */
    @Test
    void belowLevelFiveItIsMalformedAlsoInATransactionAndNoQuotaRefusesIt() throws MalformedException {
        rig.machine().formatLevel(Levels.FOURTH, 0);
        rig.apply(put("k", "v"));
        KvCommand larger = keeping("k", "w".repeat(100));
        KvCommand transaction = new KvCommand.Transaction(List.of(), List.of(putExpiring("held", 0, "v"), larger));

        for (KvCommand command : List.of(larger, transaction)) {
            assertThat(rig.machine().mayGrow(7, command.encode())).isFalse();
            assertThat(rig.machine().mayHold(7, command.encode())).isFalse();
            assertThat(rig.apply(7, command).status()).isEqualTo(Status.MALFORMED);
        }
    }

    private static KvCommand.PutKeepingExpiry keeping(String key, String value) {
        return new KvCommand.PutKeepingExpiry(bytes(key), bytes(value));
    }
}
