package io.balsa.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.History;
import io.balsa.model.HistoryTag;
import io.balsa.model.Lineage;
import io.balsa.model.NodeId;
import io.balsa.model.ShardOrder;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ShardReportTest {
    private static final long RECOVERED = 7;
    private static final ShardReport RIGHTFUL = report(1, 4, true, 2);

    private static ShardReport report(long history, long revision, boolean carriedOut, long term) {
        return report(history, revision, true, carriedOut, term);
    }

    private static ShardReport report(long history, long revision, boolean committed, boolean carriedOut, long term) {
        List<NodeId> nodes = List.of(NodeId.of("n1"));
        Optional<HistoryTag.Claim> position = Optional.of(new HistoryTag.Claim(
                history == RECOVERED ? History.restored(1).recovered(history) : History.restored(history),
                Lineage.NONE,
                1));
        return new ShardReport(
                "accounts-0",
                nodes.get(0),
                term,
                position,
                new ShardOrder(revision, nodes),
                committed,
                carriedOut,
                nodes,
                List.of(),
                1,
                0,
                0,
                0,
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a deposed leader, 1, 4, true, 1",
        "old copies of former replicas, 1, 3, true, 9",
        "the same with the newest order, 1, 4, false, 9",
        "an unrelated history, 2, 4, true, 9"
    })
    void aRivalDoesNotDisplaceTheLeader(String name, long history, long revision, boolean carriedOut, long term) {
        ShardReport rival = report(history, revision, carriedOut, term);
        BinaryOperator<ShardReport> choice = ShardReport.choice(Optional.of(RIGHTFUL));

        assertThat(List.of(choice.apply(rival, RIGHTFUL), choice.apply(RIGHTFUL, rival)))
                .as(name)
                .containsOnly(RIGHTFUL);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "an older order, 3, true, true, false",
        "its order is under way, 4, true, false, false",
        "its order is carried out, 4, true, true, true",
        "a newer order that may be lost, 5, false, false, false",
        "a newer order, 5, true, false, true"
    })
    void aFolderWithoutAVoteIsLeftWhenItCannotGetOne(
            String name, long revision, boolean committed, boolean carriedOut, boolean left) {
        assertThat(report(1, revision, committed, carriedOut, 2).hasLeft(NodeId.of("n2"), RIGHTFUL.order()))
                .as(name)
                .isEqualTo(left);
    }

    @Test
    void aRecoveredHistoryGoesBeforeTheOneThatItHasGivenUp() {
        ShardReport recovered = report(RECOVERED, 3, false, 1);
        BinaryOperator<ShardReport> choice = ShardReport.choice(Optional.of(RIGHTFUL));

        assertThat(List.of(choice.apply(recovered, RIGHTFUL), choice.apply(RIGHTFUL, recovered)))
                .containsOnly(recovered);
    }
}
