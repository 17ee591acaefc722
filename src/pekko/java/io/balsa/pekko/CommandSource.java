package io.balsa.pekko;

import io.balsa.client.Connection;
import io.balsa.client.LogGapException;
import io.balsa.client.PerShard;
import io.balsa.typed.TypedClient;
import io.balsa.typed.protocol.Bookmark;
import io.balsa.typed.protocol.Bookmarks;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.NotUsed;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.stream.javadsl.Source;

/** The stream of a state machine's committed commands: it merges the {@link GroupCommands} of its shards. */
final class CommandSource {
    /** Stands for the oldest command that each shard still has. */
    static final Bookmarks OLDEST = Bookmarks.CONFIRMED;

    private CommandSource() {}

    /**
     * The next entry of a shard, or its failure. A failure stays an element until the shards are merged, so that it
     * overtakes no command.
     */
    private record Step(int shard, String log, StatusReply<GroupCommands.Entry> entry) {}

    /** @throws IllegalArgumentException when the text is not a bookmark */
    static Bookmarks parse(String bookmark) {
        String problem = "\"" + bookmark + "\" is not a place in the log: give the whole bookmark of a command, its"
                + " index, or 0 for the beginning";
        try {
            return Optional.of(Bookmarks.parse(bookmark))
                    .filter(parsed -> !parsed.all().contains(Bookmark.CONFIRMED))
                    .orElseThrow(IllegalArgumentException::new);
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException(problem, invalid);
        }
    }

    /** @throws IllegalArgumentException when no command can have this type */
    static <C> Source<CommittedCommand<C>, NotUsed> of(TypedClient client, Class<C> type, Bookmarks after) {
        CommandFormat<C> format = CommandFormat.of(client, type);
        Connection connection = client.connection();
        Source<PerShard<Connection>, NotUsed> groups = BalsaStreams.resource(
                        () -> client,
                        own -> Attempts.of(connection, own.groupConnections().thenApply(List::of)),
                        own -> {})
                .mapConcat(StatusReply::getValue)
                .take(1);
        return BalsaStreams.stopping(groups.flatMapConcat(all -> merged(all, format, after)), connection);
    }

    private static <C> Source<CommittedCommand<C>, NotUsed> merged(
            PerShard<Connection> groups, CommandFormat<C> format, Bookmarks after) {
        Bookmarks start = after.inShards(groups.count())
                .orElseThrow(() -> new IllegalArgumentException(
                        "the bookmark " + after + " has " + after.all().size()
                                + " places, but this state machine has " + groups.count()
                                + " logs: give the bookmark of one of its own commands"));
        // Until a shard has found its oldest command, its bookmark is 0. So a resume may get a gap, but skips nothing.
        AtomicReference<Bookmarks> reached = new AtomicReference<>(start.atLeast(parse("0")));
        return Source.range(0, groups.count() - 1)
                .flatMapMerge(groups.count(), shard -> steps(groups, shard, format, start.in(shard)))
                .mapConcat(step -> committed(step, format, reached));
    }

    private static Source<Step, NotUsed> steps(
            PerShard<Connection> groups, int shard, CommandFormat<?> format, Bookmark after) {
        String log = groups.set().isPresent() ? "the shard " + groups.group(shard) : "the log";
        return BalsaStreams.resource(
                        () -> new GroupCommands(groups.get(shard), log, format, after),
                        GroupCommands::next,
                        GroupCommands::close)
                .mapConcat(CommandSource::oneByOne)
                .map(entry -> new Step(shard, log, entry));
    }

    private static <T> List<StatusReply<T>> oneByOne(StatusReply<List<T>> block) {
        return block.isError()
                ? List.of(StatusReply.error(block.getError()))
                : block.getValue().stream().map(StatusReply::success).toList();
    }

    private static <C> Optional<C> decode(GroupCommands.Entry entry, String log, CommandFormat<C> format) {
        try {
            return entry.command().flatMap(format.decoder());
        } catch (IllegalArgumentException unreadable) {
            throw new IllegalStateException(
                    "the command at index " + entry.bookmark().position() + " of " + log + " cannot be read: "
                            + unreadable.getMessage() + ". Subscribe with the records and codecs that the nodes have",
                    unreadable);
        }
    }

    private static <C> List<CommittedCommand<C>> committed(
            Step step, CommandFormat<C> format, AtomicReference<Bookmarks> reached) {
        if (step.entry().isError() && step.entry().getError() instanceof LogGapException gap) {
            throw withAdvice(gap, step.shard(), reached.get());
        }
        GroupCommands.Entry entry = step.entry().getValue();
        Bookmarks after = reached.updateAndGet(all -> all.with(step.shard(), entry.bookmark()));
        return decode(entry, step.log(), format).stream()
                .map(command -> new CommittedCommand<>(
                        entry.bookmark().position(), entry.term(), command, step.shard(), after.toString()))
                .toList();
    }

    private static LogGapException withAdvice(LogGapException gap, int shard, Bookmarks reached) {
        Bookmark beyond = new Bookmark(gap.firstAvailable() - 1, Bookmark.NO_SOURCE);
        String advice = gap.firstAvailable() > gap.firstMissing()
                ? "To go on without them, subscribe after the bookmark \"" + reached.with(shard, beyond) + "\""
                : "To begin again with the oldest command, subscribe without a bookmark";
        return new LogGapException(
                gap.firstMissing(),
                gap.firstAvailable(),
                gap.getMessage() + ". " + advice + ". A reader that must miss nothing needs events or a watch");
    }
}
