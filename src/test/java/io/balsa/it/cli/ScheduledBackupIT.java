package io.balsa.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import io.balsa.it.manual.PageCommands;
import io.balsa.it.manual.Placeholders;
import io.balsa.kv.KeyValueMachine;
import io.balsa.site.SitePages;
import io.balsa.tls.keys.SharedSecret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code bin/backup.sh} and its systemd unit. Most tests have a script in the place of the client, which can fail. */
@Tag("slow-1")
final class ScheduledBackupIT {
    private static final String CLIENT = """
            #!/bin/sh
            [ "$2" != save ] || echo saved >"$3"
            [ "$2" != "${FAILS:-}" ] || exit 5
            [ "$2:${3##*/}" != "compare:${NOT_CONTINUED:-}" ] || exit "${VERDICT:-1}"
            [ -z "${ONCE:-}" ] || [ -e "$0.failed" ] || { touch "$0.failed"; exit "$ONCE"; }
            """;

    /** The first was saved while the clock was far ahead. */
    private static final List<String> OLD =
            List.of("shop-29990101T000000Z.backup", "shop-20010101T000000Z.backup", "shop-20010102T000000Z.backup");

    @TempDir
    private Path folder;

    private Path script;
    private Path backups;

    @BeforeEach
    void saveThree() throws Exception {
        Path bin = Files.createDirectories(folder.resolve("a home/bin"));
        script = Files.copy(Shell.HOME.resolve("bin/backup.sh"), bin.resolve("backup.sh"));
        assertThat(Files.writeString(bin.resolve("client.sh"), CLIENT).toFile().setExecutable(true))
                .isTrue();
        backups = Files.createDirectory(folder.resolve("the backups"));
        for (String old : OLD) {
            Files.createFile(Files.createDirectory(backups.resolve(old)).resolve("cluster.backup"));
        }
        Files.write(backups.resolve("shop.list"), OLD);
    }

    @Test
    void theBackupsThatWereSavedLastRemain() throws Exception {
        long before = Instant.now().getEpochSecond();

        assertThat(run(Map.of(), "2").code()).isZero();

        assertThat(saved()).hasSize(2).contains(OLD.get(2)).doesNotContain(OLD.get(0), OLD.get(1));
        String[] metric =
                Files.readAllLines(backups.resolve("shop.prom")).get(2).split(" ", -1);
        assertThat(SitePages.read("backup.md")).contains(metric[0]);
        assertThat(Long.parseLong(metric[1])).isBetween(before, Instant.now().getEpochSecond());
        assertThat(permissions(backups.resolve("shop.prom"))).isEqualTo("rw-r--r--");
    }

    @ParameterizedTest
    @ValueSource(strings = {"save", "inspect"})
    void aFailureDeletesNothingAndLeavesNoPart(String verb) throws Exception {
        assertThat(run(Map.of("FAILS", verb), "1").code()).isEqualTo(5);

        assertThat(saved()).containsExactlyInAnyOrderElementsOf(OLD);
        assertThat(backups.resolve(".shop.draft")).doesNotExist();
        assertThat(backups.resolve("shop.prom")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"3,0", "8,0", "6,6", "7,7"})
    void aFailureThatMayPassIsRetried(String first, int last) throws Exception {
        assertThat(run(Map.of("ONCE", first, "RETRY_AFTER", "0 0"), "9").code()).isEqualTo(last);

        assertThat(saved()).hasSize(last == 0 ? 4 : 3);
    }

    @Test
    void theRetriesEnd() throws Exception {
        Shell.Result result = run(Map.of("FAILS", "save", "RETRY_AFTER", "0 0"), "1");

        assertThat(result.code()).isEqualTo(5);
        assertThat(result.err().lines().filter(line -> line.contains("trying again")))
                .hasSize(2);
        assertThat(saved()).containsExactlyInAnyOrderElementsOf(OLD);
    }

    @Test
    void aBackupThatTheNextDoesNotContinueStaysAndNoLongerCounts() throws Exception {
        assertThat(run(Map.of("NOT_CONTINUED", OLD.get(1)), "1").code()).isZero();

        assertThat(saved()).hasSize(2).contains(OLD.get(1));
        assertThat(Files.readAllLines(backups.resolve("shop.list"))).hasSize(1).doesNotContain(OLD.get(1));
    }

    @Test
    void aComparisonWithoutAVerdictFailsTheRunAndLeavesTheBackupInTheList() throws Exception {
        assertThat(run(Map.of("NOT_CONTINUED", OLD.get(0), "VERDICT", "137"), "1")
                        .code())
                .isEqualTo(137);

        assertThat(saved()).containsAll(OLD);
        assertThat(Files.readAllLines(backups.resolve("shop.list"))).containsAll(OLD);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\r\n", "\n"})
    void theListMayHaveAnyLineEndsAndNoLastOne(String end) throws Exception {
        Files.writeString(backups.resolve("shop.list"), String.join(end, OLD));

        assertThat(run(Map.of(), "1").code()).isZero();

        assertThat(saved()).hasSize(1).doesNotContainAnyElementsOf(OLD);
    }

    @ParameterizedTest
    @CsvSource({"balsa-backup@.timer, OnCalendar=(\\d+):00", "chart/values.yaml, schedule: .0 (\\d+) "})
    void theHourOfTheBackupExistsEveryNightInEveryZone(String file, String pattern) throws IOException {
        String text = Files.readString(Path.of("conf/deploy", file));
        LocalTime time = LocalTime.of(Integer.parseInt(text.replaceFirst("(?s).*" + pattern + ".*", "$1")), 0);
        List<LocalDate> year =
                LocalDate.of(2027, 1, 1).datesUntil(LocalDate.of(2028, 1, 1)).toList();

        assertThat(ZoneId.getAvailableZoneIds())
                .noneMatch(zone -> year.stream()
                        .anyMatch(day -> ZoneId.of(zone)
                                .getRules()
                                .getValidOffsets(day.atTime(time))
                                .isEmpty()));
    }

    @Test
    void filesThatItHasNotSavedStay() throws Exception {
        List<String> others = List.of("shop-20000101T000000Z.backup", "shop-2-20000101T000000Z.backup", "my.backup");
        for (String other : others) {
            Files.createFile(backups.resolve(other));
        }
        Files.write(backups.resolve("shop.list"), List.of("my.backup", "", "..", OLD.get(0), OLD.get(1), OLD.get(2)));

        assertThat(run(Map.of(), "1").code()).isZero();

        assertThat(saved()).hasSize(4).containsAll(others).doesNotContainAnyElementsOf(OLD);
    }

    @Test
    void neitherARenamedBackupNorTheDraftOfAKilledRunCounts() throws Exception {
        Files.move(backups.resolve(OLD.get(2)), backups.resolve("kept.backup"));
        Files.createDirectories(backups.resolve(".shop.draft/shop-20010103T000000Z.backup.draft"));

        assertThat(run(Map.of(), "3").code()).isZero();

        assertThat(saved()).hasSize(4).contains(OLD.get(0), OLD.get(1), "kept.backup");
        assertThat(backups.resolve(".shop.draft")).doesNotExist();
    }

    @Test
    void aSecondRunLeavesTheDraftOfTheFirstAlone() throws Exception {
        Path draft = Files.createDirectory(backups.resolve(".shop.draft"));
        String lock = backups.resolve(".shop.lock").toString();

        Shell.Result second = Shell.run("flock", lock, "sh", script.toString(), "shop", backups.toString(), "1");

        assertThat(second.code()).isEqualTo(7);
        assertThat(draft).exists();
        assertThat(saved()).containsExactlyInAnyOrderElementsOf(OLD);
    }

    @ParameterizedTest
    @CsvSource({"shop,0", "shop,-1", "shop,''", "shop,seven", "shop,99999999999999999999", "../shop,1"})
    void aWrongArgumentIsRefused(String cluster, String keep) throws Exception {
        Shell.Result result = Shell.run("sh", script.toString(), cluster, backups.toString(), keep);

        assertThat(result.code()).isEqualTo(2);
        assertThat(saved()).containsExactlyInAnyOrderElementsOf(OLD);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--group", "--group=accounts-0", "--data"})
    void theBackupOfOneGroupReplacesNoCompleteOne(String option) throws Exception {
        Shell.Result result = Shell.run("sh", script.toString(), "shop", backups.toString(), "1", option);

        assertThat(result.code()).isEqualTo(2);
        assertThat(saved()).containsExactlyInAnyOrderElementsOf(OLD);
    }

    @Test
    void theUnitSavesAClusterWithShardsAndASecretByTheSettingsOfTheManual() throws Exception {
        try (Nodes nodes = new Nodes(folder.resolve("data"), 1, protectedWithShards())) {
            nodes.start(1);
            writeIntoAShard(nodes);

            Shell.Result result = runUnit();

            assertThat(result.code()).as(result.err()).isZero();
            assertThat(saved()).hasSize(3).doesNotContain(OLD.get(0));
            Path newest = backups.resolve(
                    Files.readAllLines(backups.resolve("shop.list")).get(2));
            assertThat(newest.resolve("accounts-0.backup")).isNotEmptyFile();
            assertThat(permissions(newest)).isEqualTo("rwx------");

            Files.delete(folder.resolve("shop.secret"));
            SharedSecret.createIfMissing(folder.resolve("shop.secret"));
            List<String> before = saved();
            Files.move(newest, backups.resolve("kept.backup"));
            assertThat(runUnit().code()).isEqualTo(6);
            assertThat(saved()).hasSameSizeAs(before).contains(OLD.get(1), OLD.get(2));
        }
    }

    private void writeIntoAShard(Nodes nodes) throws Exception {
        Placeholders names = new Placeholders()
                .put("/etc/balsa", folder)
                .put("8051", nodes.port(1))
                .put("db1.example", "127.0.0.1")
                .put("db2.example", "127.0.0.1")
                .put("db3.example", "127.0.0.1");
        new PageCommands("backup.md", folder, names).save("backup-shop.conf");
        String conf = folder.resolve("backup-shop.conf").toString();
        String url = "https://127.0.0.1:" + nodes.port(1);
        String[] put = {"--config", conf, "--endpoints", url, "--group", "accounts-0", "put", "k", "v"};
        Waiting.await("a shard serves", () -> nodes.verb(put).code() == 0);
    }

    private Map<String, Object> protectedWithShards() throws IOException {
        SharedSecret.createIfMissing(folder.resolve("node.secret"));
        Files.copy(folder.resolve("node.secret"), folder.resolve("shop.secret"));
        return Map.of(
                "raft.cluster-id",
                "shop",
                "raft.shards.accounts.count",
                1,
                "raft.shards.accounts.state-machine",
                KeyValueMachine.class.getName(),
                "raft.tls.secret-file",
                folder.resolve("node.secret").toString());
    }

    /** Runs the command of {@code balsa-backup@shop} with the real client. */
    private Shell.Result runUnit() throws Exception {
        String[] line = Files.readString(Shell.HOME.resolve("conf/deploy/balsa-backup@.service"))
                .replaceFirst("(?s).*\nExecStart=([^\n]*).*", "$1")
                .replace("%i", "shop")
                .replace("${KEEP}", "3")
                .split(" ", -1);
        return Shell.run(
                Shell.archiveOf("client"),
                Stream.of(line)
                        .map(word -> word.replace("/opt/balsa", Shell.HOME.toString())
                                .replace("/var/lib/balsa-backup", backups.toString())
                                .replace("/etc/balsa", folder.toString()))
                        .toArray(String[]::new));
    }

    private Shell.Result run(Map<String, String> environment, String keep) throws Exception {
        return Shell.run(environment, "sh", script.toString(), "shop", backups.toString(), keep);
    }

    private List<String> saved() throws IOException {
        try (Stream<Path> files = Files.list(backups)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".backup"))
                    .toList();
        }
    }

    private static String permissions(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }
}
