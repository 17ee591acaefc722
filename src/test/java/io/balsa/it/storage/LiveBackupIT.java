package io.balsa.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.Connection;
import io.balsa.example.WorkQueue;
import io.balsa.it.fixture.ClientKind;
import io.balsa.it.fixture.Group;
import io.balsa.it.fixture.HttpCaller;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A backup has nothing that was deleted or replaced before it. The texts are random, so compression hides none. */
@Tag("light")
@Tag("slow-1")
final class LiveBackupIT {
    private static final String KEYS = "/api/v1/kv/";

    private final Random random = new Random(1);
    private final String live = text();
    private final String deletedKey = text();
    private final String deletedValue = text();
    private final String replaced = text();
    private final List<String> gone = List.of(deletedKey, deletedValue, replaced);

    @TempDir
    private Path folder;

    @AutoClose
    private Nodes nodes;

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void noWayOfSavingHasDeletedData(String store) throws Exception {
        nodes = Nodes.startedWithShards(folder.resolve("old"), 3, Map.of("raft.store.key-values", store));
        for (Group group : Group.values()) {
            writeAndDelete(nodes.in(group));
        }

        done("backup", "save", folder + "/stored", "--with-deleted-data");
        done("backup", "save", folder + "/by-artery");
        done("backup", "save", folder + "/by-tunnel", "--endpoints", nodes.url(2));

        for (Group group : Group.values()) {
            assertThat(content("stored", group))
                    .contains(gone.stream().map(LiveBackupIT::middle).toList());
            assertOnlyLive(content("by-artery", group));
            assertOnlyLive(content("by-tunnel", group));
            assertOnlyLive(latin(
                    nodes.get(3, "/groups/" + group.id() + "/api/v1/backup").body()));
        }
        done("backup", "compare", folder + "/stored", folder + "/by-artery");
        done("backup", "compare", folder + "/by-artery", folder + "/by-tunnel");
        assertRestored("by-artery");
    }

    @Test
    void aReplyThatASessionKeepsIsLeftOutAndASubscriberKeepsItsLog() throws Exception {
        nodes = new Nodes(
                folder, 1, Map.of("raft.storage.segment-size", "256 KiB", "raft.snapshot.retain-size", "1 KiB"));
        nodes.start(1, Map.of(), NamedMachines.of(new KeyValueMachine()).with("queue", new WorkQueue()));
        nodes.awaitReady(1);
        nodes.awaitNewestFormats();
        finishAJobInASession();
        for (int i = 0; i < 10; i++) { // fills segments that a snapshot would drop
            nodes.put(1, KEYS + "kept", live + "x".repeat(100_000));
        }

        assertOnlyLive(latin(nodes.get(1, "/api/v1/backup").body()));

        assertThat(latin(nodes.get(1, "/api/v1/backup?withDeletedData=true").body()))
                .as("the reply in the node's own snapshot")
                .contains(deletedValue);
        try (Connection client = nodes.connect(ClientKind.ACTOR, 1)) {
            assertThat(Waiting.join(client.subscribe(1).next(Waiting.LIMIT))).isNotEmpty();
        }
    }

    @Test
    void aStateMachineWithoutSnapshotsIsSavedOnlyWithDeletedDataAndItsNodeGoesOn() throws Exception {
        nodes = new Nodes(folder, 1, Map.of("raft.snapshot.restores-whole-state", true));
        nodes.start(1, Map.of(), NamedMachines.of(new KeyValueMachine()).with("plain", new WithoutSnapshots()));
        nodes.awaitReady(1);
        nodes.awaitNewestFormats();

        HttpCaller.Answer refused = nodes.get(1, "/api/v1/backup");

        assertThat(refused.status()).isEqualTo(503);
        assertThat(refused.text()).contains("does not support snapshots", "withDeletedData=true");
        assertThat(nodes.put(1, KEYS + "kept", live).status()).isEqualTo(201);
        assertThat(latin(nodes.get(1, "/api/v1/backup?withDeletedData=true").body()))
                .contains(live);
    }

    private static final class WithoutSnapshots implements StateMachine {
        @Override
        public byte[] apply(long index, byte[] command) {
            return command;
        }

        @Override
        public byte[] query(byte[] query) {
            return query;
        }

        @Override
        public void snapshot(OutputStream out) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void restore(InputStream in) {
            throw new UnsupportedOperationException();
        }
    }

    private void finishAJobInASession() throws Exception {
        String add = "{\"task\":\"" + deletedValue + "\",\"timeout\":\"PT1H\"}";
        nodes.post(1, "/api/v1/commands/Add?machine=queue", add);
        String key = nodes.post(1, "/api/v1/sessions", "").json().get("session").asText() + ":1";
        HttpCaller.Answer claimed = nodes.post(
                1, "/api/v1/commands/Claim?machine=queue", "{\"patience\":\"PT1M\"}", "Idempotency-Key", key);
        assertThat(claimed.text()).contains(deletedValue);
        String finish = "{\"id\":" + claimed.json().findValue("id") + ",\"attempt\":1}";
        assertThat(nodes.post(1, "/api/v1/commands/Finish?machine=queue", finish)
                        .text())
                .contains("true");
    }

    /** The snapshot puts the texts into the tables of a state on disk. */
    private void writeAndDelete(HttpCaller group) throws Exception {
        Map<String, String> pairs = Map.of(deletedKey, deletedValue, "kept", replaced);
        for (Map.Entry<String, String> pair : pairs.entrySet()) {
            assertThat(group.put(1, KEYS + pair.getKey(), pair.getValue()).status())
                    .isEqualTo(201);
        }
        assertThat(group.post(1, "/api/v1/snapshot", "").status()).isEqualTo(200);
        assertThat(group.delete(1, KEYS + deletedKey).status()).isEqualTo(200);
        assertThat(group.put(1, KEYS + "kept", live).status()).isEqualTo(200);
    }

    private void assertOnlyLive(String backup) {
        assertThat(Stream.concat(Stream.of(live), gone.stream()).filter(text -> backup.contains(middle(text))))
                .containsExactly(live);
    }

    private void assertRestored(String backup) throws Exception {
        nodes.close();
        for (int node = 1; node <= 3; node++) {
            String peers = "--peers=node-1=%s,node-2=%s,node-3=%s"
                    .formatted(nodes.endpoint(1), nodes.endpoint(2), nodes.endpoint(3));
            done(
                    "backup",
                    "restore",
                    folder + "/" + backup,
                    "--data=" + folder + "/new",
                    "--node=node-" + node,
                    "--new-cluster-id=new",
                    peers);
        }
        nodes.set("raft.cluster-id", "new");
        nodes.set("raft.data-dir", folder + "/new");
        nodes.start(1, 2, 3);
        nodes.awaitReady(1, 2, 3);
        for (Group group : Group.values()) {
            assertThat(nodes.in(group).get(1, KEYS + "kept").text()).isEqualTo(live);
            assertThat(nodes.in(group).get(1, KEYS + deletedKey).status()).isEqualTo(404);
        }
    }

    private String content(String backup, Group group) throws IOException {
        String file = (group == Group.MAIN ? "cluster" : group.id()) + ".backup";
        return latin(Files.readAllBytes(folder.resolve(backup).resolve(file)));
    }

    private static String latin(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    /** A table leaves out the beginning that a key shares with the one before. */
    private static String middle(String text) {
        return text.substring(8, 24);
    }

    private String text() {
        byte[] bytes = new byte[24];
        random.nextBytes(bytes);
        return Base64.getUrlEncoder().encodeToString(bytes);
    }

    private void done(String... line) {
        Shell.Result result = nodes.verb(line);
        assertThat(result.code()).as("%s", result).isZero();
    }
}
