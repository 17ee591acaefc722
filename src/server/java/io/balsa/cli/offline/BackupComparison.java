package io.balsa.cli.offline;

import io.balsa.InternalApi;
import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.model.Scope;
import io.balsa.show.Answer;
import io.balsa.show.Console;
import io.balsa.show.Covers;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.StorageException;
import io.balsa.storage.offline.BackupHead;
import io.balsa.storage.offline.BackupReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The verb {@code backup compare}, by which a job decides whether it may delete an old backup. */
@Command(
        name = "compare",
        description = {
            "Exits with 0 if NEWER continues the log of each group in OLDER, so that it can replace OLDER.",
            "Exits with 1 if not, such as after the cluster has come back empty, or was recovered. It reads only the"
                    + " beginning of each file, and ignores a file whose beginning is damaged."
        })
@Covers(Scope.CLUSTER)
@InternalApi
public final class BackupComparison extends OfflineVerb {
    @Parameters(index = "0", paramLabel = "OLDER", description = "A backup: a file, or a folder with shards.")
    private Path older;

    @Parameters(index = "1", paramLabel = "NEWER", description = "A later backup.")
    private Path newer;

    @Override
    void run(Console console) {
        Map<String, BackupHead> before = heads(older, console);
        Map<String, BackupHead> after = heads(newer, console);
        before.forEach((group, head) -> gap(head, after.get(group)).ifPresent(gap -> {
            throw new Failure(
                    ClientExitCode.REFUSED,
                    newer + " does not continue " + older + ": the group " + group + " " + gap,
                    "keep " + older + " until you are sure that you do not need its data");
        }));
        record Compared(List<String> groups) {}
        List<String> groups = List.copyOf(before.keySet());
        console.print(Answer.of(new Compared(groups), newer + " continues " + groups + " of " + older));
    }

    /** @param after null if the newer backup lacks the group */
    private static Optional<String> gap(BackupHead before, BackupHead after) {
        if (after == null) {
            return Optional.of("is missing");
        } else if (!after.cluster().equals(before.cluster())) {
            return Optional.of("belongs to another cluster");
        } else if (after.history() != before.history()) {
            boolean known = after.history() != 0 && before.history() != 0;
            return Optional.of(known ? "has another history" : "names its history in only one of them");
        }
        return after.last().isAtLeastAsUpToDateAs(before.last())
                        && after.last().index() >= before.last().index()
                ? Optional.empty()
                : Optional.of("has gone back from entry " + before.last() + " to " + after.last());
    }

    private static Map<String, BackupHead> heads(Path backup, Console console) {
        List<Path> files =
                BackupFolder.at(backup, console).map(BackupFolder::files).orElse(List.of(backup));
        if (!files.stream().allMatch(Files::isRegularFile)) {
            throw Failure.usage("there is no backup " + backup, "name a file or a folder that backup save has made");
        }
        Map<String, BackupHead> heads = new TreeMap<>();
        files.forEach(file -> head(file, console).ifPresent(head -> heads.put(head.group(), head)));
        return heads;
    }

    private static Optional<BackupHead> head(Path file, Console console) {
        try (InputStream in = Files.newInputStream(file)) {
            return Optional.of(BackupReader.head(file.toString(), in));
        } catch (CorruptionException damage) {
            console.output().remark("warning: " + file + " cannot be restored: " + damage.reason());
            return Optional.empty();
        } catch (IOException e) {
            throw new StorageException("cannot read " + file, e);
        }
    }
}
