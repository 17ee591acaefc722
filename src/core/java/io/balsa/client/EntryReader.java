package io.balsa.client;

import io.balsa.client.delivery.Outcome;
import io.balsa.model.Entries;
import io.balsa.protocol.reply.AdminReply;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.annotation.InternalApi;

/**
 * Committed entries for a consumer that asks for them one block at a time and never blocks. The reader confirms a block
 * when it is taken, so it holds at most {@code raft.subscription.window} bytes.
 */
@InternalApi
public final class EntryReader {
    private final Connection connection;
    private final Deque<Block> received = new ArrayDeque<>();
    private CompletableFuture<Void> cancelled = new CompletableFuture<>();
    private CompletableFuture<Entries> asked = CompletableFuture.completedFuture(Entries.EMPTY);
    private Optional<Throwable> failure = Optional.empty();
    private long next;
    private boolean answeredBefore;
    private boolean hasRead;

    private record Block(Entries entries, CompletableFuture<Void> taken) {}

    private EntryReader(Connection connection, long from) {
        this.connection = connection;
        this.next = from;
    }

    /**
     * @param from index of the first entry, from 1 on; the reader waits for one that is not committed yet
     */
    public static EntryReader open(ConnectionSource cluster, long from) {
        EntryReader reader = new EntryReader(cluster.connection(), from);
        reader.subscribe();
        return reader;
    }

    /**
     * Returns the next entries. Call it again only after the stage has completed.
     *
     * @return fails with a {@link LogGapException}, or as the requests of a {@link Connection} do
     */
    public synchronized CompletionStage<Entries> read() {
        asked = new CompletableFuture<>();
        answer();
        return asked;
    }

    /** Ends the subscription. */
    public synchronized void close() {
        cancelled.complete(null);
    }

    private synchronized void subscribe() {
        if (cancelled.isDone()) {
            return;
        }
        cancelled = new CompletableFuture<>();
        connection
                .<Void>ask(ended -> new RaftClient.SubscribeAsync(next, this::onEntries, cancelled, ended))
                .whenComplete((ended, why) -> onEnd(why));
    }

    private synchronized CompletionStage<Void> onEntries(Entries entries, long commitIndex) {
        // The actor of a subscription that has ended may deliver once more.
        Block block = new Block(entries.from(next), new CompletableFuture<>());
        next = Math.max(next, entries.last().index() + 1);
        hasRead = true;
        received.add(block);
        answer();
        return block.taken();
    }

    private void answer() {
        if (asked.isDone()) {
            return;
        }
        Block block = received.poll();
        if (block == null) {
            failure.ifPresent(asked::completeExceptionally);
        } else {
            block.taken().complete(null);
            asked.complete(block.entries());
        }
    }

    private synchronized void onEnd(Throwable why) {
        Throwable cause = why instanceof CompletionException ? why.getCause() : why;
        if (cause instanceof RefusedException refused && refused.refusal() == Outcome.Refusal.OUT_OF_RANGE) {
            answeredBefore = true;
            statuses().thenAccept(this::onOutOfRange);
        } else if (cause instanceof UnavailableException && answeredBefore && !connection.isClosed()) {
            subscribe();
        } else {
            fail(cause == null ? new UnavailableException("the client is closed") : cause);
        }
    }

    /** Servers refuse an index before their log in the same way as one that they have not applied yet. */
    private synchronized void onOutOfRange(List<AdminReply.Status> servers) {
        long oldestIndex =
                servers.stream().mapToLong(AdminReply.Status::firstIndex).min().orElse(0);
        if (oldestIndex > next) {
            fail(new LogGapException(next, oldestIndex));
        } else if (hasRead && isAheadOf(servers)) {
            fail(LogGapException.ahead(next, oldestIndex));
        } else {
            subscribe();
        }
    }

    /** A follower may lag, but a leader that hears a majority has every committed entry in its log (§5.4). */
    private boolean isAheadOf(List<AdminReply.Status> servers) {
        return servers.stream()
                        .anyMatch(server -> server.quorum() && server.leader().equals(Optional.of(server.node())))
                && servers.stream().allMatch(server -> server.last().index() < next - 1);
    }

    /** Returns the status of each server that answers. */
    private CompletionStage<List<AdminReply.Status>> statuses() {
        return connection
                .<List<String>>ask(RaftClient.ListServers::new)
                .exceptionally(closed -> List.of())
                .thenCompose(servers -> servers.stream()
                        .map(this::statusOf)
                        .reduce(
                                CompletableFuture.completedFuture(Stream.empty()),
                                (one, other) -> one.thenCombine(other, Stream::concat)))
                .thenApply(Stream::toList);
    }

    private CompletionStage<Stream<AdminReply.Status>> statusOf(String server) {
        return connection
                .<AdminReply.Status>ask(answer -> new RaftClient.AskStatus(server, answer))
                .handle((status, silent) -> Stream.ofNullable(status));
    }

    private synchronized void fail(Throwable cause) {
        failure = Optional.of(cause);
        answer();
    }
}
