package io.balsa.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.ByteReader;
import io.balsa.model.ByteWriter;
import io.balsa.protocol.AdminQuestion.Plain;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The list of admin requests is complete for both transports. {@code FrameFormatTest} holds its bytes. */
final class AdminQuestionTest {
    private static final AdminQuestion LOG = new AdminQuestion.Log(1, 2);
    private static final AdminQuestion BACKUP = new AdminQuestion.Backup(3, 4, true);
    private static final AdminQuestion PURGE = new AdminQuestion.Purge(6);
    private static final AdminQuestion SKIP = new AdminQuestion.Skip(5);
    private static final AdminQuestion TRANSFER = new AdminQuestion.Transfer(Optional.empty());
    private static final AdminQuestion MEMBERS = new AdminQuestion.ChangeMembers(Members.removing("n1", "n2"));
    private static final AdminQuestion REMOVE = new AdminQuestion.RemoveShards("accounts", true, false);
    private static final AdminQuestion MOVE = new AdminQuestion.MoveShards(List.of("n1"), List.of("n2"), true);
    private static final AdminQuestion OF_SHARD = new AdminQuestion.OfGroup("accounts-7", SKIP);
    private static final List<AdminQuestion> ALL = Stream.concat(
                    Arrays.stream(Plain.values()),
                    Stream.of(LOG, BACKUP, PURGE, SKIP, TRANSFER, MEMBERS, MOVE, REMOVE, OF_SHARD))
            .toList();

    @Test
    void thereIsAnExampleOfEveryKind() {
        assertThat(ALL.stream().<Class<?>>map(Object::getClass).distinct())
                .containsExactlyInAnyOrder(AdminQuestion.class.getPermittedSubclasses());
    }

    @Test
    void everyMessageForANodeHasOneQuestion() {
        assertThat(ALL)
                .filteredOn(question -> !question.equals(OF_SHARD))
                .<Class<?>>extracting(question ->
                        AdminRequest.of(question, new Target("c", "g"), 1, null).getClass())
                .containsExactlyInAnyOrder(AdminRequest.class.getPermittedSubclasses());
    }

    @Test
    void everyQuestionIsReadAsItWasWritten() {
        assertThat(ALL).allSatisfy(question -> {
            ByteWriter out = new ByteWriter();
            question.write(out);
            assertThat(read(out)).contains(question);
        });
    }

    @Test
    void aQuestionGoesToOneShardAndNoFurther() {
        ByteWriter nested = new ByteWriter();
        new AdminQuestion.OfGroup("orders-1", OF_SHARD).write(nested);

        assertThat(read(nested)).isEmpty();
        assertThat(AdminRequest.of(OF_SHARD, new Target("c", "g"), 1, null))
                .isEqualTo(new AdminRequest.Skip(new Target("c", "accounts-7"), 1, null, 5));
    }

    @Test
    void theQuestionOfALaterVersionIsUnknown() {
        assertThat(read(new ByteWriter().text("LATER").number(1))).isEmpty();
    }

    @Test
    void onlyQuestionsThatShowSomethingNeedNoAdministrator() {
        assertThat(ALL)
                .filteredOn(question -> !question.isPrivileged())
                .containsExactly(Plain.STATUS, Plain.CONDITION, Plain.SNAPSHOTS, Plain.SHARDS, LOG);
    }

    @Test
    void changesAreNeitherRepeatedNorReportedAsNotDone() {
        assertThat(ALL)
                .filteredOn(AdminQuestion::isRepeatable)
                .containsExactly(Plain.STATUS, Plain.CONDITION, Plain.SNAPSHOTS, Plain.SHARDS, LOG, BACKUP, PURGE);
    }

    private static Optional<AdminQuestion> read(ByteWriter written) {
        return AdminQuestion.read(new ByteReader<>(written.end(), IllegalStateException::new));
    }
}
