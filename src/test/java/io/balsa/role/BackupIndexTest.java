package io.balsa.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.EntryId;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Local;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A backup begins like a linearizable read. One with deleted data needs no state machine. */
final class BackupIndexTest {
    private final ServerHarness server = new ServerHarness(3, Map.of("raft.snapshot.restores-whole-state", "on"));
    private final TestProbe<AdminReply> operator = server.kit().createTestProbe();
    private Optional<Boolean> withDeletedData = Optional.of(true);

    @AfterEach
    void close() {
        server.releaseMachine();
        server.close();
    }

    @Test
    void aFollowerBeginsNone() {
        ask(0);

        assertThat(answer().refusal().orElseThrow()).contains("does not lead");
    }

    @Test
    void theLeaderBeginsWhenAMajorityHasConfirmedIt() {
        server.holdMachine();
        server.lead();
        server.awaitDurable();
        acknowledge(0);

        ask(0);
        ask(1);
        assertThat(answer().refusal())
                .as("the answer to the second request: no download has begun")
                .isPresent();

        acknowledge(Long.MAX_VALUE);
        assertThat(answer().bytes()).isNotEmpty();
    }

    @Test
    void theLeaderTakesASnapshotForABackupOfTheLiveData() {
        beginLive();

        AdminReply.BackupPiece piece = answer();
        for (long next = 1; !piece.last(); next++) {
            ask(next);
            piece = answer();
            assertThat(piece.refusal()).isEmpty();
        }

        server.tell(new AdminRequest.ListSnapshots(new Target("test", "main"), 2, operator.getRef()));
        assertThat(operator.expectMessageClass(AdminReply.Snapshots.class).snapshots())
                .extracting(snapshot -> snapshot.last().index())
                .containsExactly(2L);
    }

    static Stream<Arguments> obstacles() {
        return Stream.of(
                Arguments.of(new Local.StoreFull(true), "its disk is full"),
                Arguments.of(new Local.Blocked(2, "it throws", Optional.empty()), "fails on a command"));
    }

    @ParameterizedTest
    @MethodSource("obstacles")
    void aLeaderThatCanTakeNoSnapshotSendsOnlyABackupWithDeletedData(Local.Finding obstacle, String reason) {
        server.lead();
        server.awaitDurable();
        acknowledge(0);
        server.tell(obstacle);
        withDeletedData = Optional.empty();
        ask(0);
        acknowledge(Long.MAX_VALUE);
        assertThat(answer().bytes()).isEmpty();

        ask(1);
        assertThat(answer().refusal().orElseThrow()).contains(reason, "--with-deleted-data");

        withDeletedData = Optional.of(true);
        ask(0);
        acknowledge(Long.MAX_VALUE);
        assertThat(answer().bytes()).isNotEmpty();
    }

    private void beginLive() {
        withDeletedData = Optional.empty();
        server.lead();
        server.awaitDurable();
        acknowledge(0);
        server.awaitApplied(2);
        ask(0);
        acknowledge(Long.MAX_VALUE);
    }

    private void acknowledge(long round) {
        long term = server.term();
        server.tell(new AppendEntries.Response(
                ServerHarness.voiceOf(ServerHarness.N2), term, round, true, new EntryId(2, term), 2, EntryId.NONE));
    }

    private void ask(long piece) {
        server.tell(new AdminRequest.GetBackup(
                new Target("test", "main"), 1, operator.getRef(), 7, piece, withDeletedData));
    }

    private AdminReply.BackupPiece answer() {
        return operator.expectMessageClass(AdminReply.BackupPiece.class);
    }
}
