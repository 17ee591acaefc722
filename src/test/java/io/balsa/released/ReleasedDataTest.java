package io.balsa.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.cli.InProcessClient;
import io.balsa.config.NodeConfig;
import io.balsa.config.Settings;
import io.balsa.kv.KvCommand;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.kv.MalformedException;
import io.balsa.model.LogEntry;
import io.balsa.model.Payload;
import io.balsa.model.Snapshot;
import io.balsa.protocol.reply.ClientReply.Status;
import io.balsa.protocol.reply.ClientReply.Submitted;
import io.balsa.sim.disk.SimDisk;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.Disk;
import io.balsa.storage.FileDisk;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.Storage;
import io.balsa.storage.StorageException;
import io.balsa.storage.offline.FolderCheck;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The data of released versions can be opened completely, beginning with each snapshot and with the log alone. */
final class ReleasedDataTest {
    private static final ActorTestKit KIT = ActorTestKit.create();

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Test
    void everyReleaseOfTheManualHasItsDataHere() throws IOException {
        List<Release> listed = Pattern.compile("(?m)^\\| [\\d.]+ \\| `(\\p{XDigit}{7})` \\|")
                .matcher(Files.readString(Path.of("src/site/markdown/upgrade.md")))
                .results()
                .map(row -> Release.of(row.group(1)))
                .toList();

        assertThat(Release.all())
                .containsAll(listed)
                .filteredOn(release -> !listed.contains(release))
                .containsExactly(Release.of("f1cf063-level-2"));
    }

    static Stream<Arguments> folders() {
        return Release.all().stream()
                .flatMap(release -> release.data().entrySet().stream()
                        .map(folder -> Arguments.of(release, folder.getKey(), folder.getValue())));
    }

    @ParameterizedTest(name = "{1} of {0}")
    @MethodSource("folders")
    void everyKeyAndEveryAnswerIsThere(Release release, String node, SimDisk disk) throws Exception {
        Map<String, String> pairs = pairs(release);
        try (Storage storage = open(release, disk)) {
            List<Optional<Snapshot>> beginnings = beginnings(storage);
            assertThat(beginnings).isNotEmpty();
            for (Optional<Snapshot> beginning : beginnings) {
                RestoredStore restoredStore = new RestoredStore(KIT, storage, beginning);
                assertThat(pairs(restoredStore)).as("from %s", beginning).isEqualTo(pairs);
                checkSession(restoredStore, release.expected().getConfig("session"));
                assertThat(pairs(restoredStore)).as("after repetitions").isEqualTo(pairs);
            }
        }
    }

    @ParameterizedTest(name = "{1} of {0}")
    @MethodSource("folders")
    void isReadByTheNodeItBelongsTo(Release release, String node, SimDisk disk) {
        Settings settings = NodeConfig.load(release.file(node + ".conf")).settings();
        Config wanted = release.expected().getConfig("entry");
        List<LogEntry> entries = new ArrayList<>();
        try (FolderCheck check = FolderCheck.of(disk)) {
            assertThat(check.identity().clusterId()).isEqualTo(settings.clusterId());
            assertThat(check.identity().nodeId()).isEqualTo(settings.nodeId());
            assertThat(check.hardState().currentTerm())
                    .isGreaterThanOrEqualTo(check.last().term());
            check.forEach(1, Long.MAX_VALUE, entries::add);
        }

        assertThat(entries)
                .filteredOn(entry -> entry.index() == wanted.getLong("index"))
                .singleElement()
                .extracting(LogEntry::payload)
                .isInstanceOfSatisfying(
                        Payload.Command.class,
                        command -> assertThat(command.command())
                                .asString(StandardCharsets.UTF_8)
                                .contains(wanted.getString("text")));
    }

    static Stream<Arguments> backups() {
        return Release.all().stream()
                .filter(release -> release.formatLevel() != 2) // no release ends there
                .flatMap(
                        release -> Stream.of("log.backup", "snapshot.backup").map(name -> Arguments.of(release, name)));
    }

    @ParameterizedTest(name = "{1} of {0}")
    @MethodSource("backups")
    void aBackupIsRestoredWithEveryKey(Release release, String name, @TempDir Path folder) throws Exception {
        release.unpack("backups.zip", folder);

        InProcessClient.Ended ended = InProcessClient.run(
                folder,
                "backup",
                "restore",
                folder.resolve(name).toString(),
                "--data=" + folder.resolve("data"),
                "--node=node-1",
                "--new-cluster-id=restored");

        assertThat(ended.code()).as(ended.err()).isZero();
        Map<String, String> expected = pairs(release);
        release.expected()
                .withFallback(ConfigFactory.parseString("session-keys = []"))
                .getConfigList("session-keys")
                .forEach(key -> expected.remove(key.getString("key")));
        try (Storage storage = open(release, new FileDisk(folder.resolve("data/node-1/main")))) {
            assertThat(beginnings(storage)).singleElement().satisfies(beginning -> {
                assertThat(beginning.isPresent()).isEqualTo(name.startsWith("snapshot"));
                assertThat(pairs(new RestoredStore(KIT, storage, beginning))).isEqualTo(expected);
            });
        }
    }

    private static Storage open(Release release, Disk disk) {
        try {
            return FolderCheck.open(disk);
        } catch (StorageException | CorruptionException | FolderRefusedException e) {
            String advice = "go on reading its formats, or bring them up to date when a folder is opened";
            return fail("what " + release + " has stored does not open: " + advice, e);
        }
    }

    static List<Optional<Snapshot>> beginnings(Storage storage) {
        List<Optional<Snapshot>> beginnings = new ArrayList<>();
        storage.snapshots().list().forEach(file -> beginnings.add(Optional.of(file.snapshot())));
        if (storage.log().firstIndex() == 1) {
            beginnings.add(Optional.empty());
        }
        return beginnings;
    }

    private static void checkSession(RestoredStore restoredStore, Config session) throws MalformedException {
        byte[] key = session.getString("increments").getBytes(StandardCharsets.UTF_8);
        byte[] command = new KvCommand.Increment(key, 1).encode();
        List<Long> answers = session.getLongList("answers");
        long first = session.hasPath("first-sequence") ? session.getLong("first-sequence") : 1;
        for (int i = 0; i < answers.size(); i++) {
            Submitted told = restoredStore.submit(new Payload.Command(session.getLong("id"), first + i, 0, command));
            assertThat(told.statuses()).containsExactly(Status.DONE);
            assertThat(KvReply.decode(told.replies()[0]).number()).isEqualTo(answers.get(i));
        }
    }

    static Map<String, String> pairs(Release release) throws IOException {
        Map<String, String> pairs = new TreeMap<>();
        for (JsonNode pair :
                new ObjectMapper().readTree(release.file("scan.json").toFile()).get("entries")) {
            pairs.put(pair.get("key").textValue(), pair.get("value").textValue());
        }
        assertThat(pairs).hasSizeGreaterThan(300);
        return pairs;
    }

    private static Map<String, String> pairs(RestoredStore restoredStore) throws MalformedException {
        Map<String, String> pairs = new TreeMap<>();
        Optional<KvQuery.Scan> scan = Optional.of(KvQuery.Scan.of(new byte[0]));
        while (scan.isPresent()) {
            KvReply.Page page = KvReply.decode(
                            restoredStore.machine().query(scan.get().encode()))
                    .page();
            page.pairs().forEach(pair -> pairs.put(text(pair.key()), text(pair.value())));
            scan = page.next().map(scan.get()::after);
        }
        return pairs;
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
