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
import org.apache.pekko.stream.javadsl.Source;

/** The stream of a state machine's committed commands: it merges the {@link GroupCommands} of its shards. */
final class CommandSource {
    /** Stands for the oldest command that each shard still has. */
    static final Bookmarks OLDEST = Bookmarks.CONFIRMED;

    private CommandSource() {}

    /** A shard has got as far as a bookmark, with or without a command for the subscriber. */
    private record Step<C>(int shard, GroupCommands.Entry entry, Optional<C> command) {}

    /** The gap of one shard, on its way to the stage that knows how far the others have got. */
    private static final class ShardGap extends RuntimeException {
        private final int shard;
        private final LogGapException gap;

        ShardGap(int shard, LogGapException gap) {
            this.shard = shard;
            this.gap = gap;
        }

        LogGapException withAdvice(Bookmarks reached) {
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
                .mapConcat(found -> found)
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
                .mapConcat(step -> committed(
                        step,
                        reached.updateAndGet(
                                all -> all.with(step.shard(), step.entry().bookmark()))))
                .mapError(ShardGap.class, gap -> gap.withAdvice(reached.get()));
    }

    private static <C> Source<Step<C>, NotUsed> steps(
            PerShard<Connection> groups, int shard, CommandFormat<C> format, Bookmark after) {
        String log = groups.set().isPresent() ? "the shard " + groups.group(shard) : "the log";
        return BalsaStreams.resource(
                        () -> new GroupCommands(groups.get(shard), log, format, after),
                        GroupCommands::next,
                        GroupCommands::close)
                .mapError(LogGapException.class, gap -> new ShardGap(shard, gap))
                .mapConcat(entries -> entries)
                .map(entry -> new Step<>(shard, entry, decode(entry, log, format)));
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

    private static <C> List<CommittedCommand<C>> committed(Step<C> step, Bookmarks reached) {
        GroupCommands.Entry entry = step.entry();
        return step.command().stream()
                .map(command -> new CommittedCommand<>(
                        entry.bookmark().position(), entry.term(), command, step.shard(), reached.toString()))
                .toList();
    }
}
