package io.balsa.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.balsa.sim.disk.SimDisk;
import io.balsa.storage.offline.Backup;
import io.balsa.storage.offline.FolderCheck;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The format of a file in the data folder changes only together with its version, and older versions can still be read.
 */
final class FileFormatsTest {
    private static final Pattern IN_JSON = Pattern.compile("\"formatVersion\": (\\d+)");

    /**
     * @param versionAt position of the version in the file; 0 for JSON
     * @param constant name of the constant with the version
     */
    private record Format(String name, SimDisk disk, String file, int versionAt, String constant) {
        int version() {
            byte[] bytes = disk.bytes(file);
            Matcher json = IN_JSON.matcher(new String(bytes, StandardCharsets.ISO_8859_1));
            return versionAt > 0
                    ? ByteBuffer.wrap(bytes).getInt(versionAt)
                    : json.results()
                            .mapToInt(found -> Integer.parseInt(found.group(1)))
                            .sum();
        }

        /** Returns a copy of the folder with another content of this file. */
        SimDisk with(byte[] content) {
            SimDisk copy = new SimDisk();
            disk.names().forEach(each -> copy.put(each, disk.bytes(each)));
            copy.put(file, content);
            return copy;
        }

        @Override
        public String toString() {
            return name + " " + version();
        }
    }

    static List<Format> formats() throws IOException {
        ActorTestKit kit = ActorTestKit.create();
        SimDisk young;
        try {
            young = FixedFolder.young(kit);
        } finally {
            kit.shutdownTestKit();
        }
        SimDisk shelf = new SimDisk();
        try (FolderCheck source = FolderCheck.of(young)) {
            new Backup(shelf, "backup", "backup.tmp").save(source);
        }
        String snapshot = "snapshot/00000000000000000009-00000000000000000003.snapshot";
        String folders = "Identity.FORMAT_VERSION";
        return List.of(
                new Format("identity", young, "identity.json", 0, folders),
                new Format("ballot", young, "ballot", 8, folders),
                new Format("segment", young, "log/00000000000000000001.log", 8, folders),
                new Format("reused-segment", FixedFolder.reused(), "log/00000000000000001001.log", 8, "Segment.REUSED"),
                new Format("snapshot", young, snapshot, 12, folders),
                new Format("backup", shelf, "backup", 4, "Records.VERSION"));
    }

    @ParameterizedTest
    @MethodSource("formats")
    void changesOnlyWithItsVersion(Format format) throws IOException {
        String advice = "raise " + format.constant() + ", and go on reading files of version " + format.version()
                + " (if EntryFormatsTest fails too, begin there)";

        FormatExamples.check(format.name(), format.version(), format.disk().bytes(format.file()), advice);
    }

    @ParameterizedTest
    @MethodSource("formats")
    void ofEveryVersionIsRead(Format format) throws IOException {
        List<Path> examples = FormatExamples.of(format.name());

        assertThat(examples).isNotEmpty();
        for (Path example : examples) {
            SimDisk folder = format.with(Files.readAllBytes(example));
            assertThatCode(() -> read(folder))
                    .as("%s cannot be read: go on reading such files, for data folders are full of them", example)
                    .doesNotThrowAnyException();
        }
    }

    private static void read(SimDisk folder) {
        if (folder.exists("backup")) {
            new Backup(folder, "backup", "backup.tmp").read(entries -> {});
            return;
        }
        try (FolderCheck check = FolderCheck.of(folder)) {
            assertThat(check.contents().entries()).isEqualTo(9);
            assertThat(check.damagedSnapshot()).isEmpty();
        }
    }
}
