package io.balsa.http.tunnel;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Applied;
import io.balsa.client.delivery.Outcome;
import io.balsa.client.tunnel.Frame;
import io.balsa.client.tunnel.SampleFrames;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.kv.SampleReplies;
import io.balsa.model.MachineAddress;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The watches of several tunnels, against a leader that the test plays. */
final class TunnelWatchesTest {
    private static final byte[] KEY = {'k'};
    private static final long GENERATION = 3;

    private final Deque<Asked> atLeader = new ArrayDeque<>();
    private final SharedQueries queries = new SharedQueries((query, answer) -> atLeader.add(new Asked(query, answer)));
    private final TunnelBacklog backlog = new TunnelBacklog(1 << 24);
    private final Client one = new Client();
    private final Client other = new Client();

    private record Asked(byte[] query, Consumer<Outcome<Applied>> answer) {}

    /** A tunnel as its client sees it. */
    private final class Client {
        private final TunnelOutbox outbox = new TunnelOutbox(backlog);
        private final TunnelWatches watches = new TunnelWatches(queries, outbox.channel(0, () -> true));
        private final List<Frame> lastAnswers = new ArrayList<>();
        private final List<byte[]> askedAlone = new ArrayList<>();

        void follow(long id, long after) {
            watches.follow(id, query(after), lastAnswers::add, askedAlone::add);
        }

        List<Frame> read() throws ProtocolException {
            SampleFrames reader = new SampleFrames(false, Integer.MAX_VALUE);
            reader.read(outbox.take().toArray(), 4096);
            return reader.frames();
        }
    }

    @Test
    void aChangeCostsTheLeaderOneQueryAndTheClientsNone() throws ProtocolException {
        one.follow(1, 10);
        other.follow(2, 10);

        answer(10, change(11, 1));
        answer(11, change(12, 1));

        assertThat(other.read())
                .usingRecursiveComparison()
                .isEqualTo(List.of(
                        new Frame.Continued(2, 99, change(11, 1), query(11), 25_000),
                        new Frame.Continued(2, 99, change(12, 1), query(12), 25_000)));
        assertThat(one.read()).hasSize(2);
        assertThat(one.lastAnswers).isEmpty();
    }

    @Test
    void aWatchThatWasLateGetsLaterChangesOnce() throws ProtocolException {
        one.follow(1, 10);
        answer(10, change(11, 1));
        one.follow(2, 9);

        atLeader.removeLast().answer().accept(done(change(11, 1)));
        answer(11, change(12, 1));

        assertThat(one.lastAnswers).extracting(Frame::id).containsExactly(2L);
        assertThat(one.read()).extracting(Frame::id).containsExactly(1L, 1L);
    }

    @Test
    void aClientThatDoesNotReadMustAskAgain() throws ProtocolException {
        one.follow(1, 0);
        other.follow(1, 0);

        for (int index = 1; index <= 10; index++) {
            answer(index - 1, change(index, 1500));
            assertThat(other.read()).hasSize(1);
        }

        assertThat(one.read()).hasSize(2);
        assertThat(one.lastAnswers).singleElement().isInstanceOf(Frame.Replied.class);
    }

    @Test
    void aRequestEndsAfterSomeAnswers() throws ProtocolException {
        one.follow(1, 0);

        for (int index = 0; index <= TunnelWatches.MOST_CONTINUED; index++) {
            answer(index, change(index + 1, 1));
            one.read();
        }

        assertThat(one.lastAnswers).hasSize(1);
        assertThat(atLeader).isEmpty();
    }

    @Test
    void aClosedTunnelLeavesNoQuery() {
        one.follow(1, 10);
        one.outbox.abort();

        answer(10, change(11, 1));

        assertThat(one.lastAnswers).as("what frees its memory").hasSize(1);
        assertThat(atLeader).isEmpty();
    }

    @Test
    void aGapAndAHugeValueAreReadByEachWatchInItsTurn() {
        for (byte[] reply : List.of(page(List.of(), 11, true), change(11, 600_000))) {
            one.follow(1, 10);
            other.follow(1, 10);
            answer(10, reply);
        }

        assertThat(one.lastAnswers).hasSize(2);
        assertThat(other.lastAnswers).isEmpty();
        assertThat(other.askedAlone).containsExactly(query(10), query(10));
    }

    @Test
    void everyOtherOutcomeEndsAllRequests() {
        List<Outcome<Applied>> outcomes = List.of(
                done(page(List.of(), 10, false)),
                done(change(11, 3000)),
                done(new KvReply(KvReply.Status.MALFORMED, new byte[0]).encode()),
                done(MachineAddress.unknown()),
                new Outcome.Unavailable<>("no leader"));

        for (Outcome<Applied> outcome : outcomes) {
            one.follow(1, 10);
            other.follow(1, 10);
            atLeader.remove().answer().accept(outcome);
        }

        assertThat(Stream.of(one, other)).allMatch(client -> client.lastAnswers.size() == outcomes.size());
        assertThat(atLeader).isEmpty();
    }

    @Test
    void onlyLongWaitsForChangesAreShared() {
        byte[] get = MachineAddress.put(CoordinationMachines.KEYS, new KvQuery.Get(KEY).encode());

        assertThat(SharedQueries.mayShare(query(1), Duration.ofSeconds(29))).isTrue();
        assertThat(SharedQueries.mayShare(query(1), Duration.ofSeconds(5))).isFalse();
        assertThat(SharedQueries.mayShare(get, Duration.ofSeconds(29))).isFalse();
        assertThat(SharedQueries.mayShare(new byte[1], Duration.ofSeconds(29))).isFalse();
    }

    /** Answers the only query that the leader has, which must ask for the changes after this index. */
    private void answer(long after, byte[] reply) {
        assertThat(atLeader).extracting(Asked::query).containsExactly(query(after));
        atLeader.remove().answer().accept(done(reply));
    }

    private static Outcome<Applied> done(byte[] reply) {
        return new Outcome.Done<>(new Applied(99, reply));
    }

    private static byte[] query(long after) {
        KvQuery query = new KvQuery.ChangesInGeneration(new KvQuery.Changes(KEY, false, after, 1000), GENERATION);
        return MachineAddress.put(CoordinationMachines.KEYS, query.encode());
    }

    private static byte[] change(long index, int bytes) {
        return page(List.of(new KvReply.Change(index, KEY, Optional.of(new byte[bytes]))), index, false);
    }

    private static byte[] page(List<KvReply.Change> changes, long next, boolean gap) {
        return SampleReplies.of(new KvReply.Changes(changes, next, gap, false, GENERATION));
    }
}
