package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.EntryId;
import io.balsa.protocol.Members;
import io.balsa.protocol.reply.AdminReply.Peer;
import io.balsa.protocol.reply.AdminReply.Status;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

final class ShardRenewalTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final long LONG_AGO = LIMIT.multipliedBy(2).toMillis();

    private final List<String> renewed = new CopyOnWriteArrayList<>();

    @Test
    void aMemberThatTheLeaderHasNotMissedYetLosesItsVoteAsSoonAsItDoes() {
        Peer notMissed = member(true, LONG_AGO, "replicating");
        Peer missed = member(true, LONG_AGO, Peer.QUIET);

        assertThat(renew(LIMIT, notMissed, missed, member(false, LONG_AGO, Peer.QUIET)))
                .succeedsWithin(LIMIT);
        assertThat(renewed).containsExactly("n2");
    }

    @Test
    void aMemberThatIsHeardAgainKeepsItsVote() {
        assertThat(renew(LIMIT, member(true, LONG_AGO, "replicating"), member(true, 1, "replicating")))
                .succeedsWithin(LIMIT);
        assertThat(renewed).isEmpty();
    }

    @Test
    void itFailsIfTheLeaderNeitherHearsNorMissesTheMemberInTime() {
        assertThat(renew(Duration.ZERO, member(true, LONG_AGO, "replicating")))
                .failsWithin(LIMIT)
                .withThrowableThat()
                .withMessageContaining("the old folder of n2 may still have the vote");
    }

    /** @param reports what the leader says about n2 in each survey */
    private CompletionStage<Void> renew(Duration timeout, Peer... reports) {
        Iterator<Peer> next = List.of(reports).iterator();
        NodeAdmin nodes = (NodeAdmin) Proxy.newProxyInstance(
                NodeAdmin.class.getClassLoader(), new Class<?>[] {NodeAdmin.class}, (self, method, arguments) -> {
                    renewed.addAll(((Members) arguments[1]).renew());
                    return new CompletableFuture<>();
                });
        GroupAccess shard = new GroupAccess(
                nodes,
                () -> CompletableFuture.completedFuture(Map.of("a1", leader(next.next()))),
                timeout,
                Timers.OF_PROCESS);
        return new ShardRenewal(shard, List.of("n2"), () -> {}).run();
    }

    private static Peer member(boolean voter, long lastContactMs, String state) {
        return new Peer("n2", "a2", voter, false, 0, 0, lastContactMs, 0, state);
    }

    private static Status leader(Peer other) {
        EntryId last = new EntryId(1, 1);
        Optional<String> self = Optional.of("n1");
        List<Peer> peers = List.of(new Peer("n1", "a1", true, false, 0, 0, 0, 0, "self"), other);
        return new Status(
                1,
                "c",
                "s-0",
                "n1",
                "Leader",
                1,
                self,
                self,
                true,
                last,
                last,
                1,
                1,
                1,
                0,
                "ok",
                peers,
                Optional.empty(),
                Optional.empty());
    }
}
