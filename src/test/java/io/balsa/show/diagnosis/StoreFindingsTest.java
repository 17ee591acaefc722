package io.balsa.show.diagnosis;

import static io.balsa.client.ScriptedMembers.refilling;
import static io.balsa.client.ScriptedMembers.status;
import static io.balsa.client.ScriptedMembers.storing;
import static io.balsa.show.diagnosis.AlarmFindingsTest.diagnose;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.protocol.reply.StoreStatus;
import io.balsa.show.Answer;
import io.balsa.show.diagnosis.Finding.Kind;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code diagnose} and {@code status} say of state on disk. */
final class StoreFindingsTest {
    private static final long MIB = 1 << 20;
    private static final StoreStatus MOVED = new StoreStatus(3 * MIB, 30_720 * MIB, true, true, 2 * MIB, MIB, 0, 1);
    private static final StoreStatus MOVING = new StoreStatus(0, 0, true, false, 2 * MIB, MIB, 0, 0);
    private static final StoreStatus OWN_MACHINE = new StoreStatus(MIB, 0, false, false, MIB, MIB, 0, 0);

    @Test
    void membersThatAgreeOnThePlaceAreNoFinding() {
        assertThat(diagnose(storing("n1", MOVED), storing("n2", MOVED), storing("n3", MOVED))
                        .findings())
                .isEmpty();
        assertThat(diagnose(storing("n1", OWN_MACHINE), status("n2"), status("n3"))
                        .findings())
                .isEmpty();
    }

    @Test
    void membersOnTheHeapAreNamedWithTheQuotaThatApplies() {
        assertThat(diagnose(storing("n1", MOVING), status("n2"), storing("n3", OWN_MACHINE))
                        .findings())
                .extracting(found -> found.kind() + ": " + found.what())
                .containsExactly("store-mix: the key-value store is on the heap of n2, n3 and on disk elsewhere, so the"
                        + " quota of the heap still applies");
        assertThat(diagnose(storing("n1", MOVED), storing("n2", MOVED), status("n3"))
                        .findings())
                .singleElement()
                .satisfies(found -> assertThat(found.what()).endsWith("and may outgrow that heap"));
    }

    @ParameterizedTest
    @CsvSource({"1, 1024, false", "1, 1025, true", "5000, 5000, false", "5000, 5001, true", "99000, 32769, true"})
    void aBacklogIsFoundWhenItIsLargeForItsState(long tableMib, long backlogMib, boolean found) {
        StoreStatus store = new StoreStatus(0, 0, true, true, tableMib * MIB, 0, backlogMib * MIB, 0);

        assertThat(diagnose(storing("n1", MOVED), storing("n2", store), storing("n3", MOVED))
                        .findings())
                .extracting(one -> one.kind() + " " + one.where())
                .isEqualTo(found ? List.of("compaction-lag n2") : List.of());
    }

    @Test
    void aMemberThatWaitsForItsRefillIsNotCalledSlow() {
        assertThat(diagnose(status("n1"), status("n2"), status("n3", 1, 7, Optional.of(refilling())))
                        .findings())
                .extracting(Finding::kind)
                .containsExactly(Kind.REPLICA_SUSPENDED);
    }

    @Test
    void statusHasTheQuotaOnDiskAndEachEngine() {
        Status[] members = {status("n1"), storing("n2", MOVED), storing("n3", MOVING)};

        assertThat(shown(Answer.Format.TABLE, members))
                .contains("  on disk 3.0 MiB of 30.0 GiB\n")
                .containsPattern("\nn1 +heap +- +- +- +-\n")
                .containsPattern("\nn2 +disk +2.0 MiB +1.0 MiB +0 KiB +1\n");
        assertThat(shown(Answer.Format.TEXT, members)).hasLineCount(3);
        assertThat(shown(Answer.Format.JSON, members))
                .contains("\"store\":null", "\"store\":{\"usedBytes\":3145728,", "\"keyValuesCounted\":true");
    }

    @Test
    void statusShowsNoSizeThatNothingCountsTowards() {
        assertThat(shown(Answer.Format.TABLE, status("n1"))).doesNotContain("on disk", "KEY-VALUES");
        assertThat(shown(Answer.Format.TABLE, storing("n1", MOVING)))
                .doesNotContain("on disk")
                .contains("KEY-VALUES");
    }

    private static String shown(Answer.Format format, Status... members) {
        return new String(diagnose(members).view().orElseThrow().toAnswer().in(format), UTF_8);
    }
}
