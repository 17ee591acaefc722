package io.balsa.persistence;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Waiting;
import io.balsa.pekko.Balsa;
import io.balsa.persistence.machine.Inspection.Erase;
import io.balsa.persistence.machine.Inspection.ShowSnapshots;
import io.balsa.persistence.machine.JournalMachine;
import io.balsa.typed.Command;
import io.balsa.typed.TypedClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The plug-ins on a cluster that can still be rolled back, and after it has given that up. */
@Tag("long")
final class JournalRollbackTest {
    private ActorSystem<Void> system;

    /** Its refusal names the version that runs. */
    record Unknown(long number) implements Command<Void> {}

    @AfterEach
    void stop() {
        PekkoApplications.stop(system);
    }

    private TypedClient journal() {
        return JournalMachine.client(Balsa.get(system));
    }

    /** Returns the node's log as text, in which the names of the commands can be found. */
    private static String logIn(Path folder) throws IOException {
        StringBuilder all = new StringBuilder();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile)
                    .filter(one -> one.toString().contains("log"))
                    .toList()) {
                all.append(Files.readString(file, StandardCharsets.ISO_8859_1).replace("\0", ""));
            }
        }
        return all.toString();
    }

    @Test
    void theStateMachineWaitsForTheFormatLevelAndEntitiesWorkWithBothVersions(@TempDir Path folder) throws Exception {
        system = Applications.start(folder, "raft.format-level = 7");
        ClassicEntity ann = ClassicEntity.recover(system, "ann").persist(new Tagged("one", Set.of("red")));
        ann.act(actor -> actor.saveSnapshot("state")).expect(SaveSnapshotSuccess.class);
        ann.persist("two");
        assertThat(ClassicEntity.recover(system, "ann").recovered().events()).containsExactly("two");
        assertThat(logIn(folder)).contains("Append ").doesNotContain("AppendAll");
        assertThatThrownBy(() -> join(journal().submit(new Erase("ann")))).hasMessageContaining("runs version 1");
        PekkoApplications.stop(system);

        system = Applications.start(folder, "raft.format-level = 8");
        Waiting.await(
                "version 2",
                () -> join(journal()
                        .read(new ShowSnapshots("ann", Optional.empty()))
                        .handle((page, refusal) -> page != null)));
        ClassicEntity.recover(system, "ann").persist(new Tagged("three", Set.of("red")));

        assertThat(ClassicEntity.recover(system, "ann").recovered().events()).containsExactly("two", "three");
        var afterTheFirst = Applications.queries(system).currentEventsByTag("red", Offset.sequence(1));
        assertThat(Applications.all(afterTheFirst.map(EventEnvelope::event), system))
                .containsExactly("three");
        assertThatThrownBy(() -> join(journal().submit(new Unknown(1)))).hasMessageContaining("runs version 2");
    }
}
