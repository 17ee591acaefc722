package io.balsa.it.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.Connection;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.it.fixture.ClientKind;
import io.balsa.it.fixture.Group;
import io.balsa.it.fixture.HttpCaller;
import io.balsa.it.fixture.LiveFolder;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After a purge no file of any node has a deleted key or value. They are random, so that compression keeps them. */
final class PurgeIT {
    private static final Duration WAIT = Duration.ofMinutes(1);

    private final Random random = new Random(1);

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void noFileOfAnyNodeHasWhatWasDeleted(String place) throws Exception {
        Map<String, Object> settings = Map.of("raft.store.key-values", place, "raft.storage.segment-size", "1 MiB");
        try (Nodes nodes = Nodes.startedWithShards(folder, 3, settings);
                Connection client = nodes.connect(ClientKind.HTTP, 1)) {
            List<String> secrets = storeAndDelete(nodes, place.equals("disk") ? ".sst" : ".snapshot");
            Shell.Result purged = nodes.verb("purge");
            assertThat(purged.code()).as(purged.err()).isZero();
            assertThat(purged.text()).containsPattern("node-1 +3 +purged\\s+node-2 +3 +purged\\s+node-3 +3 +purged");
            assertGone(nodes, secrets);

            secrets = storeAndDelete(nodes, ".log");
            assertThat(nodes.post(2, "/api/v1/purge", "").json().path("nodes")).hasSize(3);
            assertGone(nodes, secrets);

            secrets = storeAndDelete(nodes, ".log");
            requireFailureWithoutThirdNode(nodes, client);
            nodes.start(3);
            nodes.awaitReady(3);
            assertThat(Waiting.join(client.admin().purge(WAIT))).containsExactly("node-1", "node-2", "node-3");
            assertGone(nodes, secrets);
        }
    }

    private void requireFailureWithoutThirdNode(Nodes nodes, Connection client) {
        nodes.crash(3);
        assertThatThrownBy(
                        () -> client.admin().purge(WAIT).toCompletableFuture().get())
                .cause()
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("node-3 (main: it does not answer");
        Shell.Result failed = nodes.verb("purge");
        assertThat(failed.code()).as(failed.err()).isEqualTo(4);
        assertThat(failed.text()).containsPattern("node-2 +3 +purged\\s+node-3 +3 +not purged");
    }

    /** Returns a deleted key, its value and an overwritten value for each kind of group. */
    private List<String> storeAndDelete(Nodes nodes, String expectedIn) throws Exception {
        List<String> secrets = new ArrayList<>();
        for (Group group : Group.values()) {
            HttpCaller caller = nodes.in(group);
            List<String> own = List.of(noise(), noise(), noise());
            assertThat(caller.put(1, "/api/v1/kv/" + own.get(0), own.get(1)).status())
                    .isBetween(200, 201);
            assertThat(caller.put(1, "/api/v1/kv/kept", own.get(2)).status()).isBetween(200, 201);
            assertThat(caller.post(1, "/api/v1/snapshot", "").status()).isEqualTo(200);
            assertThat(caller.delete(1, "/api/v1/kv/" + own.get(0)).status()).isEqualTo(200);
            assertThat(caller.put(1, "/api/v1/kv/kept", "live").status()).isEqualTo(200);
            secrets.addAll(own);
        }
        for (String secret : secrets) {
            assertThat(filesWith(List.of(secret)))
                    .anyMatch(file -> file.toString().endsWith(expectedIn));
        }
        return secrets;
    }

    private void assertGone(Nodes nodes, List<String> secrets) throws Exception {
        assertThat(filesWith(secrets)).isEmpty();
        for (Group group : Group.values()) {
            HttpCaller caller = nodes.in(group);
            assertThat(caller.get(2, "/api/v1/kv/kept").text()).isEqualTo("live");
            assertThat(caller.get(2, "/api/v1/log?from=1").text()).doesNotContain(secrets);
            assertThat(caller.get(2, "/api/v1/kv?after=1&wait=1s").status())
                    .as("a watcher gets a gap")
                    .isEqualTo(410);
        }
    }

    private String noise() {
        return random.ints(24, 'a', 'z' + 1).mapToObj(Character::toString).collect(Collectors.joining());
    }

    /** Leaves out the engine's native library, which is large. */
    private List<Path> filesWith(List<String> secrets) throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path file : LiveFolder.files(folder)) {
            if (!file.getParent().endsWith("lib") && secrets.stream().anyMatch(contentOf(file)::contains)) {
                found.add(file);
            }
        }
        return found;
    }

    private static String contentOf(Path file) throws IOException {
        try {
            return new String(Files.readAllBytes(file), ISO_8859_1);
        } catch (NoSuchFileException renamed) {
            return "";
        }
    }
}
