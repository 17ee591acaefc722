package io.balsa.it.longrun;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.JavaPrograms;
import io.balsa.it.fixture.NamespaceHosts;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Version;
import io.balsa.model.FormatLevel;
import io.balsa.released.Release;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs {@link LongRun} in a new folder below {@code target/long-run}. {@code -Dbalsa.longrun.minutes} is its
 * duration, {@code -Dbalsa.longrun.seed} chooses the faults, and {@code -Dbalsa.longrun.patience} gives the
 * seconds within which the cluster must make progress. With {@code -Dbalsa.longrun.only=POWER_CUT}, or another
 * outage, every round is that fault of all five nodes, and none runs the last release. It also takes mistakes,
 * and a list with commas.
 *
 * <p>With {@code -Dbalsa.longrun.shards=true} the nodes have five shards, which move during the faults.
 */
@Tag("soak")
final class LongRunIT {
    private static final long MINUTES = Long.getLong("balsa.longrun.minutes", 5);
    private static final long SEED = Long.getLong("balsa.longrun.seed", 1);
    private static final String ONLY = System.getProperty("balsa.longrun.only", "");
    private static final boolean SHARDS = Boolean.getBoolean("balsa.longrun.shards");
    private static final long PATIENCE = Long.getLong("balsa.longrun.patience", 120);

    /** For the start, the last round and the end, which are some waits each. */
    private static final Duration LIMIT = Duration.ofMinutes(MINUTES).plusSeconds(20 * PATIENCE);

    private static final String NAME = "run";

    /** {@link #LIMIT} ends the run. JUnit's default limit would end a sound one. */
    @Test
    @Timeout(value = 7, unit = TimeUnit.DAYS)
    void nothingIsLostAndNothingGrows() throws Exception {
        NamespaceHosts.require(NamespaceHosts.apart("nft", "list", "ruleset").toArray(String[]::new));
        Path all = Files.createDirectories(Path.of("target", "long-run").toAbsolutePath());
        Path folder = Files.createTempDirectory(all, "seed-" + SEED + "-");
        System.out.println("the long run is in " + folder);

        Version released = Version.withStateOnDisk(Release.last(), folder);

        List<String> said = run(folder, ONLY.isEmpty() ? released : Version.TODAY);

        said.stream().dropWhile(line -> !line.matches("(PASSED|FAILED).*")).forEach(System.out::println);
        assertThat(said.stream().filter(line -> line.matches("(PASSED|FAILED).*")))
                .as("the verdict in %s", folder.resolve(NAME + ".log"))
                .containsExactly("PASSED");
        Shell.run(
                "sh",
                "-c",
                "cd \"$0\" && rm -r disks \"$1\"",
                folder.toString(),
                Release.last().toString());
    }

    private static List<String> run(Path folder, Version released) throws Exception {
        List<String> options = List.of(
                "-Xmx512m",
                "-Dfile.encoding=UTF-8",
                "-Dbalsa.distribution=" + Shell.HOME,
                "-Dbalsa.namespaces=required",
                "-Dlogback.configurationFile=" + Shell.HOME.resolve("conf/logback.xml"));
        List<String> command =
                new ArrayList<>(JavaPrograms.on(System.getProperty("java.class.path"), LongRun.class, options));
        command.addAll(
                List.of(MINUTES + "", SEED + "", PATIENCE + "", released.home().toString(), ONLY, SHARDS + ""));
        boolean beginsWithRelease = ONLY.isEmpty() && !SHARDS;
        command.add(String.valueOf(beginsWithRelease ? Release.last().formatLevel() : FormatLevel.NEWEST));
        try (JavaPrograms programs = new JavaPrograms(folder)) {
            programs.start(NAME, NamespaceHosts.apart(command.toArray(String[]::new)));
            long end = System.nanoTime() + LIMIT.toNanos();
            while (programs.isAlive(NAME) && System.nanoTime() - end < 0) {
                TimeUnit.SECONDS.sleep(1);
            }
            if (programs.isAlive(NAME)) {
                programs.printAll();
            }
            return programs.said(NAME);
        }
    }
}
