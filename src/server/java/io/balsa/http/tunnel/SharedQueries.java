package io.balsa.http.tunnel;

import io.balsa.Applied;
import io.balsa.client.delivery.Outcome;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.kv.MalformedException;
import io.balsa.model.MachineAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The queries of the watches in all tunnels of a node. Equal ones are one query to the leader, and after a change the
 * node sends the next one by itself. So a change costs the leader one answer for each node, and the node one message
 * for each tunnel. Thread-safe.
 *
 * <p>A query asks for the changes after an index, and the next one begins where the answer ends. So a watch misses
 * nothing, however old the answer is that it shares.
 */
final class SharedQueries {
    /**
     * How long each shared query waits. It is less than a watch allows, so a watch that joins an open query gets its
     * answer in time.
     */
    static final Duration WAIT = Duration.ofSeconds(25);

    /** A large answer is shared only if its copies for all watchers have at most this many bytes together. */
    private static final long COPIED_BYTES = 1024 * 1024;

    private final BiConsumer<byte[], Consumer<Outcome<Applied>>> leader;
    private final Map<ByteBuffer, List<Watcher>> open = new HashMap<>();

    /** The request of one watch. */
    interface Watcher {
        /** Passes on an answer, and goes on with the next query. Returns false if it has done neither. */
        boolean proceed(Applied answer, byte[] next);

        /** Ends the request. */
        void end(Outcome<Applied> outcome);

        /**
         * Ends the request with the answer to a query that is not shared. The node runs only a few such queries at a
         * time.
         */
        void askAlone(byte[] query);
    }

    /** @param leader sends a linearizable query that waits for {@link #WAIT} */
    SharedQueries(BiConsumer<byte[], Consumer<Outcome<Applied>>> leader) {
        this.leader = leader;
    }

    /** Returns whether a query asks for changes of keys, and may wait for as long as a shared one does. */
    static boolean mayShare(byte[] query, Duration wait) {
        return wait.compareTo(WAIT) >= 0 && changesIn(query).isPresent();
    }

    /** Lets watchers share the answer to a query that {@link #mayShare}. Sends it unless an equal one is open. */
    void join(byte[] query, List<Watcher> watchers) {
        if (!watchers.isEmpty() && add(query, watchers)) {
            leader.accept(query, outcome -> onOutcome(query, remove(query), outcome));
        }
    }

    /** Adds watchers to a query. Returns whether they are its first ones, so that the caller must send it. */
    private synchronized boolean add(byte[] query, List<Watcher> watchers) {
        List<Watcher> all = open.computeIfAbsent(ByteBuffer.wrap(query), first -> new ArrayList<>());
        all.addAll(watchers);
        return all.size() == watchers.size();
    }

    private synchronized List<Watcher> remove(byte[] query) {
        return open.remove(ByteBuffer.wrap(query));
    }

    /**
     * Passes the leader's answer to the watchers. An answer that is too large to copy, or has the whole state after a
     * gap, goes only to the first of them, and the others ask by themselves. A shared state could be older than a part
     * of the state that one of those watches has read since.
     */
    private void onOutcome(byte[] query, List<Watcher> watchers, Outcome<Applied> outcome) {
        if (!(outcome instanceof Outcome.Done<Applied> done)) {
            watchers.forEach(watcher -> watcher.end(outcome));
            return;
        }
        int bytes = done.value().reply().length;
        Optional<KvReply.Changes> page = pageIn(done.value().reply());
        boolean tooLarge = bytes > TunnelOutbox.SMALL && (long) bytes * watchers.size() > COPIED_BYTES;
        if (tooLarge || page.filter(KvReply.Changes::gap).isPresent()) {
            watchers.get(0).end(outcome);
            watchers.stream().skip(1).forEach(watcher -> watcher.askAlone(query));
        } else if (page.isEmpty() || page.get().changes().isEmpty() || bytes > TunnelOutbox.SMALL) {
            watchers.forEach(watcher -> watcher.end(outcome));
        } else {
            proceed(watchers, done, after(page.get(), changesIn(query).orElseThrow()));
        }
    }

    private void proceed(List<Watcher> watchers, Outcome.Done<Applied> done, byte[] next) {
        List<Watcher> proceeding = new ArrayList<>(watchers.size());
        for (Watcher watcher : watchers) {
            if (watcher.proceed(done.value(), next)) {
                proceeding.add(watcher);
            } else {
                watcher.end(done);
            }
        }
        join(next, proceeding);
    }

    /** Returns the query that a watch sends after this page. */
    private static byte[] after(KvReply.Changes page, KvQuery.Changes asked) {
        KvQuery.Changes rest = new KvQuery.Changes(asked.key(), asked.prefix(), page.next(), asked.limit());
        return MachineAddress.put(
                CoordinationMachines.KEYS, new KvQuery.ChangesInGeneration(rest, page.generation()).encode());
    }

    private static Optional<KvQuery.Changes> changesIn(byte[] query) {
        if (!MachineAddress.isIn(query) || !MachineAddress.name(query).equals(CoordinationMachines.KEYS)) {
            return Optional.empty();
        }
        try {
            return KvQuery.decode(MachineAddress.content(query)) instanceof KvQuery.ChangesInGeneration asked
                    ? Optional.of(asked.changes())
                    : Optional.empty();
        } catch (MalformedException malformed) {
            return Optional.empty();
        }
    }

    /** Returns the changes in an answer; empty if the machine has refused the query. */
    private static Optional<KvReply.Changes> pageIn(byte[] answer) {
        try {
            KvReply reply = KvReply.decode(answer);
            return reply.isOk() ? Optional.of(reply.changes()) : Optional.empty();
        } catch (MalformedException malformed) {
            return Optional.empty();
        }
    }
}
