package io.balsa.http.monitoring;

import io.balsa.client.NodeAdmin;
import io.balsa.client.Survey;
import io.balsa.monitor.Health;
import io.balsa.protocol.reply.AdminReply.Peer;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.protocol.reply.Alarm;
import io.balsa.threads.TimerThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Looks for what stops writes although this node is ready: a full disk of the leader or of too many voters, or a
 * critical alarm of the leader. A voter that is only slow to answer is no reason.
 */
final class WriteCheck {
    private static final Duration TIMEOUT = Duration.ofMillis(500);

    private WriteCheck() {}

    /** Asks the voters that this node hears. The stage does not fail. */
    static CompletionStage<Health.Check> ask(Status own, NodeAdmin nodes) {
        Map<String, Boolean> full = new ConcurrentHashMap<>();
        List<Alarm> ofLeader = new CopyOnWriteArrayList<>();
        List<CompletionStage<?>> asked = new ArrayList<>();
        for (Peer peer : own.peers()) {
            if (peer.voter() && !peer.state().equals(Peer.QUIET)) {
                asked.add(isFull(peer, own, nodes).thenAccept(isFull -> full.put(peer.node(), isFull)));
            }
            if (own.leader().equals(Optional.of(peer.node()))) {
                asked.add(nodes.status(peer.address()).thenAccept(leader -> ofLeader.addAll(leader.alarms())));
            }
        }
        CompletableFuture<Void> all = CompletableFuture.allOf(
                asked.stream().map(CompletionStage::toCompletableFuture).toArray(CompletableFuture<?>[]::new));
        return TimerThread.completeAfter(all, null, TIMEOUT)
                .handle((done, silent) -> of(own, new TreeMap<>(full), ofLeader));
    }

    /** Only a node with state on disk also asks whether the voter is short of room for such state. */
    private static CompletionStage<Boolean> isFull(Peer voter, Status own, NodeAdmin nodes) {
        CompletionStage<Boolean> log = nodes.condition(voter.address()).thenApply(one -> one.fullMillis() >= 0);
        return own.store().isEmpty()
                ? log
                : log.thenCombine(nodes.status(voter.address()), (full, status) -> full || Health.isStoreFull(status));
    }

    /**
     * @param full for each voter that has answered, whether its disk is full
     */
    static Health.Check of(Status own, Map<String, Boolean> full, List<Alarm> ofLeader) {
        List<String> withoutRoom = full.keySet().stream().filter(full::get).toList();
        long voters = own.peers().stream().filter(Peer::voter).count();
        long withRoom = own.peers().stream()
                .filter(peer -> Survey.worksBothWays(peer) && !full.getOrDefault(peer.node(), true))
                .count();
        boolean majorityHasRoom = withRoom > voters / 2;
        if (!withoutRoom.isEmpty()
                && (!majorityHasRoom
                        || own.leader().filter(withoutRoom::contains).isPresent())) {
            return new Health.Check(
                    "cluster", false, "nothing is committed: the disk is full on " + String.join(", ", withoutRoom));
        }
        return ofLeader.stream()
                .filter(Alarm::critical)
                .findFirst()
                .map(alarm -> new Health.Check("cluster", false, "the leader has the alarm " + alarm.name()))
                .orElse(new Health.Check("cluster", true, "no voter reports anything that stops writes"));
    }
}
