package io.balsa.it.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.client.LogGapException;
import io.balsa.coordination.Coordination;
import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Waiting;
import io.balsa.pekko.Balsa;
import io.balsa.pekko.BalsaStreams;
import io.balsa.pekko.KeyValueCommand;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Streams of entries and of commands that run on while their cluster is set up anew. */
@Tag("light")
final class EntriesAfterRestoreIT {
    private static final String SETTINGS = "raft.state-machine = \"io.balsa.it.fixture.CountingMachine\"";

    @TempDir
    private Path folder;

    @Test
    void theStreamsFailWithAGap() throws Exception {
        try (PekkoApplications applications = new PekkoApplications(folder, 1, SETTINGS)) {
            ActorSystem<Void> node = applications.start(0);
            ActorSystem<Void> reader = applications.startServed(1);
            Balsa balsa = Balsa.get(reader);
            for (int i = 0; i < 20; i++) {
                Waiting.join(balsa.connection().submit(new byte[] {'e', 7}));
            }
            CompletableFuture<Object> last = new CompletableFuture<>();
            AtomicLong seen = new AtomicLong();
            CompletionStage<Done> stream =
                    BalsaStreams.entries(balsa, 1).runForeach(entry -> seen.set(entry.index()), reader);
            CompletionStage<Done> commands =
                    BalsaStreams.commands(balsa, KeyValueCommand.class).runForeach(last::complete, reader);
            Waiting.join(Coordination.of(balsa).counter("visits").incrementAsync());
            Waiting.join(last);
            Waiting.await("the stream has the entries", () -> seen.get() > 20);

            PekkoApplications.stop(node);
            String empty = folder.resolve("new").toString();
            applications.start(0, ConfigFactory.parseMap(Map.of("raft.data-dir", empty)));

            assertThat(List.of(stream, commands))
                    .allSatisfy(each -> assertThat(each)
                            .failsWithin(Waiting.LIMIT)
                            .withThrowableThat()
                            .havingCause()
                            .isInstanceOf(LogGapException.class)
                            .withMessageContaining("set up anew"));
        }
    }
}
