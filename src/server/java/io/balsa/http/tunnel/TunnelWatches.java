package io.balsa.http.tunnel;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.client.delivery.Outcome;
import io.balsa.client.tunnel.Frame;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The watches of one tunnel in the {@link SharedQueries}. The node continues a watch's query by itself only while the
 * client reads the answers, and only for a limited number of answers and a limited time, because a client does not say
 * when it closes a watch. Thread-safe.
 */
final class TunnelWatches {
    /** The answers to one request before its last one. A new request costs as much as several answers. */
    static final int MOST_CONTINUED = 256;

    private final SharedQueries queries;
    private final FrameSink outbox;

    /** The open queries that the node has sent by itself. Without this set, a late watch would get answers twice. */
    private final Set<ByteBuffer> continued = ConcurrentHashMap.newKeySet();

    TunnelWatches(SharedQueries queries, FrameSink outbox) {
        this.queries = queries;
        this.outbox = outbox;
    }

    /**
     * @param answer takes the last answer
     * @param alone sends a query that is not shared and does not wait, and passes its outcome to {@code answer}
     */
    void follow(long id, byte[] query, Consumer<Frame> answer, Consumer<byte[]> alone) {
        queries.join(query, List.of(new OpenWatch(id, answer, alone)));
    }

    /** One request. It is in one shared query at a time. */
    private final class OpenWatch implements SharedQueries.Watcher {
        private final long id;
        private final Consumer<Frame> last;
        private final Consumer<byte[]> alone;
        private final long end = System.nanoTime() + SharedQueries.WAIT.toNanos();
        private int answers;

        /** Its entry in {@link #continued}; null while it has none. */
        private ByteBuffer entry;

        OpenWatch(long id, Consumer<Frame> last, Consumer<byte[]> alone) {
            this.id = id;
            this.last = last;
            this.alone = alone;
        }

        @Override
        public boolean proceed(Applied answer, byte[] next) {
            leave();
            ByteBuffer key = ByteBuffer.wrap(next);
            if (answers++ >= MOST_CONTINUED || System.nanoTime() - end >= 0 || !continued.add(key)) {
                return false;
            }
            entry = key;
            return outbox.offer(
                    new Frame.Continued(id, answer.index(), answer.reply(), next, SharedQueries.WAIT.toMillis()));
        }

        @Override
        public void end(Outcome<Applied> outcome) {
            leave();
            last.accept(TunnelRequests.answerOf(id, Consistency.STALE, outcome));
        }

        @Override
        public void askAlone(byte[] query) {
            leave();
            alone.accept(query);
        }

        private void leave() {
            if (entry != null) {
                continued.remove(entry);
                entry = null;
            }
        }
    }
}
