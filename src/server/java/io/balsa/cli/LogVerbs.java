package io.balsa.cli;

import static io.balsa.cli.failure.Blocking.await;

import io.balsa.cli.KeyValueVerbs.AppliedCommand;
import io.balsa.cli.cluster.Cluster;
import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.cli.offline.LogTools;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.kv.KvCommand;
import io.balsa.kv.MalformedException;
import io.balsa.model.Advice;
import io.balsa.model.Bytes;
import io.balsa.model.LogEntry;
import io.balsa.model.MachineAddress;
import io.balsa.model.Payload;
import io.balsa.model.Scope;
import io.balsa.protocol.reply.AdminReply.LogPage;
import io.balsa.show.Answer;
import io.balsa.show.ClusterView;
import io.balsa.show.Covers;
import io.balsa.show.EntryDetails;
import io.balsa.show.EntryLine;
import io.balsa.show.LogListing;
import io.balsa.show.Output;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs for the replicated log. */
@Command(
        name = "log",
        description = "Works with the replicated log. dump, verify and repair use the data folder of a stopped node.",
        subcommands = {
            LogVerbs.Append.class,
            LogVerbs.Show.class,
            ReplicaVerbs.Skip.class,
            LogTools.Dump.class,
            LogTools.Verify.class,
            LogTools.Repair.class
        })
final class LogVerbs {

    @Command(name = "append", description = "Appends a text entry, and waits until a majority has it on disk.")
    @Covers(Scope.GROUP)
    static final class Append extends Verb {
        @Parameters(paramLabel = "TEXT", arity = "0..1", description = "The text, unless --stdin is given.")
        private String text;

        @Mixin
        private Value source;

        @Mixin
        private SessionVerbs.SessionOptions sessionOptions;

        @Override
        void run(ClientMain client) {
            append(client, sessionOptions, source.of(client, text));
        }
    }

    static void append(ClientMain client, SessionVerbs.SessionOptions sessionOptions, byte[] text) {
        AppliedCommand applied = AppliedCommand.submit(client, sessionOptions, new KvCommand.Append(text));
        client.print(Answer.of(applied.json(), Long.toString(applied.index()), "OK  index " + applied.index()));
    }

    @Command(name = "show", description = "Shows the log of the leader; without a leader, the most complete log.")
    @Covers(Scope.GROUP)
    static final class Show extends Verb {
        @Option(names = "--from", paramLabel = "I", description = "The first index to show; default: the oldest.")
        private Optional<Long> from = Optional.empty();

        @Option(names = "--to", paramLabel = "J", description = "The last index to show; default: the newest.")
        private Optional<Long> to = Optional.empty();

        @Option(names = "--first", paramLabel = "N", description = "Shows only the first N of the selected entries.")
        private Optional<Long> first = Optional.empty();

        @Option(names = "--last", paramLabel = "N", description = "Shows only the last N of the selected entries.")
        private Optional<Long> last = Optional.empty();

        @Option(names = "--node", paramLabel = "ID", description = "Shows the log of this member.")
        private Optional<String> node = Optional.empty();

        @Option(
                names = "--entry",
                paramLabel = "I",
                description = "Shows only this entry, with every byte of its command; -o text prints just the bytes.")
        private Optional<Long> entry = Optional.empty();

        @Override
        void run(ClientMain client) {
            if (entry.isEmpty()) {
                show(client, Range.of(from, to, first, last), node);
            } else if (Stream.of(from, to, first, last).allMatch(Optional::isEmpty)) {
                showEntry(client, Range.of(entry, entry, first, last), node);
            } else {
                throw Failure.usage("--entry excludes --from, --to, --first and --last", "give --entry alone");
            }
        }
    }

    private static void showEntry(ClientMain client, Range wanted, Optional<String> node) {
        ClusterView.Node source = source(client.cluster().view(), node);
        LogPage page = await(client.cluster().nodes().log(source.address(), wanted.from(), wanted.to()));
        requireKept(source.id(), wanted, page.firstIndex());
        EntryLine line = EntryLine.of(page.entries(), page.commitIndex()).stream()
                .findFirst()
                .orElseThrow(() -> new Failure(
                        ClientExitCode.REFUSED,
                        "the log of " + source.id() + " ends at index " + page.lastIndex(),
                        Advice.run("log show --last 10")));
        client.print(EntryDetails.of(line));
    }

    @Command(name = "subscribe", description = "Prints committed entries as they arrive, until interrupted.")
    @Covers(Scope.GROUP)
    static final class Subscribe extends Verb {
        @Parameters(
                paramLabel = "PREFIX",
                arity = "0..1",
                description = "Prints only commands that change keys with this prefix; default: all entries.")
        private String prefix = "";

        @Option(names = "--from", paramLabel = "I", description = "The first index to print; default: the next one.")
        private Optional<Long> from = Optional.empty();

        @Override
        void run(ClientMain client) {
            long first = from.orElseGet(() -> nextIndex(client.cluster().view()));
            if (first < 1) {
                throw Failure.usage("--from must be 1 or more", "the log begins at index 1");
            }
            CompletableFuture<Void> printFailure = new CompletableFuture<>();
            // A subscription ends only with its connection, so it needs one that is closed when this line ends.
            CompletionStage<Void> ended = client.ownCluster().subscribe(first, entries -> {
                try {
                    printAll(client, entries);
                } catch (Output.ReaderGone | Output.NotWritten failed) {
                    printFailure.completeExceptionally(failed);
                }
            });
            untilInterrupted(() -> await(CompletableFuture.anyOf(printFailure, ended.toCompletableFuture())));
        }

        private static long nextIndex(ClusterView view) {
            return 1
                    + view.statuses().stream()
                            .mapToLong(status -> status.commitIndex())
                            .max()
                            .orElse(0);
        }

        private void printAll(ClientMain client, List<LogEntry> entries) {
            for (LogEntry entry : entries) {
                if (prefix.isEmpty() || changes(entry, bytes(prefix))) {
                    client.print(EntryLine.of(entry, true).toAnswer());
                }
            }
        }

        private static boolean changes(LogEntry entry, byte... keyPrefix) {
            return entry.payload() instanceof Payload.Command command
                    && changedKeys(command.command()).stream().anyMatch(key -> Bytes.startsWith(key, keyPrefix));
        }

        /** Returns the keys that a command writes; none when it is for another state machine. */
        private static List<byte[]> changedKeys(byte[] command) {
            boolean isNamed =
                    MachineAddress.isIn(command) && MachineAddress.name(command).equals(CoordinationMachines.KEYS);
            try {
                KvCommand write = KvCommand.decode(isNamed ? MachineAddress.content(command) : command);
                return write instanceof KvCommand.Transaction transaction
                        ? transaction.writes().stream().map(KvCommand::key).toList()
                        : List.of(write.key());
            } catch (MalformedException anotherMachine) {
                return List.of();
            }
        }
    }

    /**
     * A range of log indexes, both ends included.
     *
     * @param first how many entries to keep from the beginning
     * @param last how many entries to keep at the end
     */
    private record Range(long from, long to, long first, long last) {
        static Range of(Optional<Long> from, Optional<Long> to, Optional<Long> first, Optional<Long> last) {
            if (first.isPresent() && last.isPresent()) {
                throw Failure.usage("--first and --last exclude each other", "give one of them");
            }
            Range range = new Range(
                    from.orElse(1L),
                    to.orElse(Long.MAX_VALUE),
                    first.orElse(Long.MAX_VALUE),
                    last.orElse(Long.MAX_VALUE));
            if (range.from < 1 || range.to < range.from || range.first < 0 || range.last < 0) {
                throw Failure.usage(
                        "no entry can be in that range", "the log begins at index 1; --to is not below --from");
            }
            return range;
        }

        /** Returns the part of this range that a log from {@code firstIndex} to {@code lastIndex} holds. */
        Range within(long firstIndex, long lastIndex) {
            long begin = Math.max(from, firstIndex);
            long end = Math.min(to, lastIndex);
            long tailed = last > end - begin ? begin : end - last + 1;
            long headed = first > end - begin ? end : begin + first - 1;
            return new Range(tailed, headed, first, last);
        }
    }

    /** Shows this many entries from the beginning of the log, or all. */
    static void showFirst(ClientMain client, Optional<Long> count) {
        show(client, Range.of(Optional.empty(), Optional.empty(), count, Optional.empty()), Optional.empty());
    }

    private static void show(ClientMain client, Range wanted, Optional<String> node) {
        Cluster cluster = client.cluster();
        ClusterView.Node source = source(cluster.view(), node);
        LogPage extent = await(cluster.nodes().log(source.address(), 1, 1));
        requireKept(source.id(), wanted, extent.firstIndex());
        Range range = wanted.within(extent.firstIndex(), extent.lastIndex());
        LogListing listing = new LogListing(client.format());
        client.output().print(listing.begin(new LogListing.Extent(source.id(), extent)));
        read(client, source, range.from(), range.to(), lines -> client.output().print(listing.part(lines)));
        client.output().print(listing.end());
    }

    /** Passes the entries of a range to the reader, page by page. Names missing entries on standard error. */
    static void read(ClientMain client, ClusterView.Node source, long from, long to, Consumer<List<EntryLine>> reader) {
        long next = from;
        while (next <= to) {
            LogPage page = await(client.cluster().nodes().log(source.address(), next, to));
            long first =
                    page.entries().isEmpty() ? to + 1 : page.entries().first().index();
            if (first > next) {
                client.output()
                        .remark("note: entries " + next + " to " + (first - 1) + " are missing: " + source.id()
                                + " has just deleted them, or cannot read them. Another --node may have them");
            }
            if (page.entries().isEmpty()) {
                break;
            }
            reader.accept(EntryLine.of(page.entries(), page.commitIndex()));
            next = page.entries().last().index() + 1;
        }
    }

    /** Fails if a snapshot has replaced all wanted entries. This can only happen when {@code --to} is given. */
    private static void requireKept(String node, Range wanted, long firstIndex) {
        if (wanted.to() < firstIndex) {
            throw new Failure(
                    ClientExitCode.REFUSED,
                    "the log of " + node + " begins at index " + firstIndex
                            + "; a snapshot has replaced the earlier entries",
                    Advice.run("log show --from " + firstIndex));
        }
    }

    static ClusterView.Node source(ClusterView view, Optional<String> wanted) {
        if (wanted.isPresent()) {
            ClusterView.Node node = Optional.ofNullable(view.nodes().get(wanted.get()))
                    .orElseThrow(() -> Failure.notAMember(wanted.get()));
            if (node.status().isEmpty()) {
                throw Failure.unavailable("the member " + node.id() + " does not answer");
            }
            return node;
        }
        return view.logSource().orElseThrow(() -> Failure.unavailable("no member answers"));
    }
}
