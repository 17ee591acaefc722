package io.balsa.cli.offline;

import io.balsa.InternalApi;
import io.balsa.cli.failure.Failure;
import io.balsa.model.Scope;
import io.balsa.show.Answer;
import io.balsa.show.Console;
import io.balsa.show.Covers;
import io.balsa.show.EntryLine;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.Disk;
import io.balsa.storage.Storage;
import io.balsa.storage.offline.FolderCheck;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The verbs {@code log dump}, {@code verify} and {@code repair}, for the log of a stopped node. */
@InternalApi
public final class LogTools {
    private LogTools() {}

    /** Prints entries one by one, so that a log of any length fits in memory. */
    @Command(
            name = "dump",
            description = {
                "Prints the log of a stopped node, entry by entry. Changes nothing.",
                "With -o json, each entry is one document. A data folder does not record which entries are"
                        + " committed. TIME is log time in ms, which does not advance without a leader."
            })
    @Covers(Scope.GROUP)
    public static final class Dump extends OfflineVerb {
        @Mixin
        private DataOption data;

        @Option(names = "--from", paramLabel = "I", description = "The first index to print; default: the oldest.")
        private long from = 1;

        @Option(names = "--to", paramLabel = "J", description = "The last index to print; default: the newest.")
        private long to = Long.MAX_VALUE;

        @Override
        void run(Console console) {
            if (from < 1 || to < from) {
                throw Failure.usage(
                        "no entry can be in that range", "the log begins at index 1; --to is not below --from");
            }
            try (FolderCheck log = FolderCheck.of(data.disk(console))) {
                if (console.format() == Answer.Format.TABLE) {
                    console.output().print(EntryLine.DUMP_HEADINGS.getBytes(StandardCharsets.UTF_8));
                }
                log.forEach(from, to, entry -> console.print(EntryLine.dumped(entry)));
                log.tornTail().ifPresent(tail -> console.output().remark("a start " + plannedCut(tail)));
            }
        }
    }

    /** Reads the whole data folder, as a node does when it starts. */
    @Command(
            name = "verify",
            description = {
                "Reads every byte in the data folder of a stopped node and checks it. Changes nothing.",
                "For a state on disk, it checks the files of the newest snapshot, from which the node"
                        + " rebuilds the others at startup.",
                "A torn tail does not count as damage: a crash leaves it, and the next start removes it."
                        + " Exit code 5 means damage."
            })
    @Covers(Scope.GROUP)
    public static final class Verify extends OfflineVerb {
        @Mixin
        private DataOption data;

        @Override
        void run(Console console) {
            Disk disk = data.disk(console);
            try (FolderCheck check = FolderCheck.of(disk)) {
                console.print(new VerifyReport(check, check.contents(), check.storeFiles()).toAnswer());
            } catch (CorruptionException damage) {
                if (console.format() == Answer.Format.JSON) {
                    console.print(VerifyReport.corrupt(disk.toString(), damage));
                }
                throw damage;
            }
        }
    }

    /** Repairs the log as the next start would, and does nothing else. */
    @Command(
            name = "repair",
            description = {
                "Removes a torn tail from the log of a stopped node, as its next start would, and shows it.",
                "After a crash, it also completes the log of a shard from the node's redo log.",
                "It never removes bytes that are known to have been synced: if those are damaged, it exits with 5."
            })
    @Covers(Scope.GROUP)
    public static final class Repair extends OfflineVerb {
        @Mixin
        private DataOption data;

        @Option(names = "--dry-run", description = "Only shows what would be removed.")
        private boolean dryRun;

        private record Repaired(
                String folder,
                boolean changed,
                long lastIndex,
                boolean truncation,
                boolean redoLog,
                Optional<Storage.TornTail> tornTail) {}

        @Override
        void run(Console console) {
            Disk disk = data.disk(console);
            Optional<Storage.TornTail> tail;
            boolean truncates;
            boolean replays;
            long last;
            try (FolderCheck check = FolderCheck.of(disk)) {
                tail = check.tornTail();
                truncates = check.finishesTruncation();
                replays = check.replaysRedoLog();
                last = check.last().index();
            }
            boolean needed = tail.isPresent() || truncates || replays;
            if (needed && !dryRun) {
                FolderCheck.open(disk).close();
            }
            Repaired json = new Repaired(disk.toString(), needed && !dryRun, last, truncates, replays, tail);
            console.print(Answer.of(json, describe(tail, truncates, replays) + "; the log ends at index " + last));
        }

        private String describe(Optional<Storage.TornTail> tail, boolean truncates, boolean replays) {
            String auxiliary = dryRun ? "would have " : "";
            if (replays) {
                return auxiliary + "completed the log from the redo log"
                        + tail.map(cut -> ", and " + cut).orElse("");
            }
            if (tail.isPresent()) {
                return dryRun ? plannedCut(tail.get()) : tail.get().toString();
            }
            return truncates ? auxiliary + "finished a truncation that a crash had interrupted" : "nothing to repair";
        }
    }

    private static String plannedCut(Storage.TornTail tail) {
        return "would have " + tail;
    }
}
