package io.balsa.shard;

import io.balsa.model.NodeId;
import io.balsa.protocol.Local;
import io.balsa.protocol.RaftMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Tells the shards that a node has gone, a few at a time, and those that it has led first. Hundreds of elections at
 * once would delay the pulses between the remaining nodes, whose shards would then lose their leaders too.
 */
final class NodeDepartures {

    private static final int AT_ONCE = 16;

    /** An election that takes longer probably lacks a majority, and the shards that need none do not wait for it. */
    private static final int USUAL_TICKS = 5;

    private final Map<String, RunningShard> running;

    /** The shards that have not been told yet. All nodes take them in the same order. */
    private final SortedMap<String, Map<NodeId, List<RaftMessage>>> untold = new TreeMap<>();

    private final List<Election> elections = new ArrayList<>();
    private long ticks;
    private int toldInThisTick;

    private record Election(RunningShard shard, Optional<NodeId> lostLeader, long since) {

        boolean hasEnded() {
            return shard.leader().isPresent() && !shard.leader().equals(lostLeader);
        }
    }

    NodeDepartures(Map<String, RunningShard> running) {
        this.running = running;
    }

    /** Passes a row on at once. Its loss waits for {@link #proceed}, unless the row comes back before. */
    void onRow(String group, Local.PeerRow news) {
        if (running.containsKey(group) && news.row().isEmpty()) {
            untold.computeIfAbsent(group, first -> new TreeMap<>()).put(news.peer(), new ArrayList<>(List.of(news)));
        } else if (running.containsKey(group)) {
            untold.computeIfPresent(
                    group, (same, byNode) -> byNode.remove(news.peer()) != null && byNode.isEmpty() ? null : byNode);
            running.get(group).tell(news);
        }
    }

    /** A shard that has not relied on pulses is told at once, because nothing could take the news back later. */
    void onConnectionClosed(NodeId node, Local.ConnectionClosed closed) {
        running.forEach((group, shard) -> {
            List<RaftMessage> waiting = untold.getOrDefault(group, Map.of()).get(node);
            if (waiting == null && shard.leader().equals(Optional.of(node))) {
                shard.tell(closed);
            } else if (waiting != null && !waiting.contains(closed)) {
                waiting.add(closed);
            }
        });
    }

    /** Tells a shard out of turn, because another node has begun its election. */
    void tell(String group) {
        Map<NodeId, List<RaftMessage>> news = untold.remove(group);
        if (news != null && running.containsKey(group)) {
            news.values().stream().flatMap(List::stream).forEach(running.get(group)::tell);
        }
    }

    /** @param patience the ticks after which an election holds up no other */
    void tick(long patience) {
        ticks++;
        toldInThisTick = 0;
        elections.removeIf(election -> ticks - election.since() > patience);
        proceed();
    }

    void proceed() {
        elections.removeIf(Election::hasEnded);
        untold.keySet().retainAll(running.keySet());
        List<String> others = new ArrayList<>();
        for (String group : List.copyOf(untold.keySet())) {
            RunningShard shard = running.get(group);
            Optional<NodeId> lost = shard.leader().filter(untold.get(group)::containsKey);
            if (lost.isPresent() && elections.size() < AT_ONCE) {
                elections.add(new Election(shard, lost, ticks));
                tell(group);
            } else if (lost.isEmpty()) {
                others.add(group);
            }
        }
        long active = elections.stream()
                .filter(election -> ticks - election.since() < USUAL_TICKS)
                .count();
        for (String group : others) {
            if (active + toldInThisTick < AT_ONCE) {
                toldInThisTick++;
                tell(group);
            }
        }
    }
}
