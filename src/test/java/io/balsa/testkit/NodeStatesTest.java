package io.balsa.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.EntryId;
import io.balsa.protocol.reply.AdminReply.FormatLevels;
import io.balsa.protocol.reply.AdminReply.Replica;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.protocol.reply.MachineVersion;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A real leader raises levels and versions so soon that a test of a cluster seldom sees the states before. */
final class NodeStatesTest {
    @Test
    void allMembersMustKnowTheFormatLevelThatAllAllow() {
        assertThat(areUpgraded(member(4, 4), member(3, 4))).isFalse();
        assertThat(areUpgraded(member(4, 4), member(4, 4))).isTrue();
        assertThat(areUpgraded(member(3, 4), member(3, 3))).isTrue();
    }

    @Test
    void allMembersMustPlayTheNewestVersionThatAllHave() {
        assertThat(areUpgraded(member(4, 4, bank(2, 3)), member(4, 4, bank(1, 2))))
                .isFalse();
        assertThat(areUpgraded(member(4, 4, bank(2, 3)), member(4, 4, bank(2, 2))))
                .isTrue();
    }

    @Test
    void noVersionIsRaisedBesideAMachineWithoutVersions() {
        assertThat(areUpgraded(member(4, 4, bank(1, 2)), member(4, 4))).isTrue();
    }

    private static boolean areUpgraded(Status... members) {
        return NodeStates.areUpgraded(List.of(members));
    }

    private static MachineVersion bank(int played, int newest) {
        return new MachineVersion("bank", played, 1, newest);
    }

    private static Replica running(MachineVersion... versions) {
        return new Replica(
                0,
                0,
                0,
                0,
                null,
                0,
                0,
                false,
                List.of(),
                List.of(versions),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    private static Status member(int level, int allowed, MachineVersion... versions) {
        return new Status(
                1,
                "test",
                "main",
                "node-1",
                "Follower",
                1,
                Optional.empty(),
                Optional.empty(),
                true,
                EntryId.NONE,
                EntryId.NONE,
                0,
                0,
                1,
                0,
                "",
                List.of(),
                Optional.of(new FormatLevels(level, 4, allowed)),
                Optional.of(running(versions)));
    }
}
