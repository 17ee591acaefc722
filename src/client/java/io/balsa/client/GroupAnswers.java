package io.balsa.client;

import io.balsa.InternalApi;
import io.balsa.model.Advice;
import io.balsa.model.ShardSet;
import io.balsa.protocol.reply.AdminReply.Peer;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.protocol.reply.ShardStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The answers of one group's servers to a {@link Survey}.
 *
 * @param byAddress at least one
 */
@InternalApi
public record GroupAnswers(Map<String, Status> byAddress) {
    Status newest() {
        return Survey.newest(byAddress.values());
    }

    /** Whether a leader answers and takes requests. During a transfer it still has the role, but names no leader. */
    public boolean isLed() {
        return Survey.leads(newest()) && newest().leader().isPresent();
    }

    /** @throws AdminFailure unless the group {@link #isLed} */
    String leaderAddress() {
        if (!isLed()) {
            throw AdminFailure.unavailable(whyNoLeader());
        }
        return addressOf(newest());
    }

    String whyNoLeader() {
        Status newest = newest();
        return newest.leader()
                .map(silent -> "the leader " + silent + " does not answer")
                .orElse(
                        Survey.leads(newest)
                                ? newest.node() + " is transferring its leadership"
                                : "there is no leader in term " + newest.term());
    }

    String addressOf(Status answer) {
        return byAddress.keySet().stream()
                .filter(address -> byAddress.get(address).equals(answer))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the addresses of the servers that have answered, by their ids. */
    SortedMap<String, String> answering() {
        SortedMap<String, String> addresses = new TreeMap<>();
        byAddress.forEach((address, status) -> {
            if (!status.role().equals(ShardStatus.ABSENT)) {
                addresses.put(status.node(), address);
            }
        });
        return addresses;
    }

    Optional<Peer> member(String id) {
        return newest().peers().stream().filter(peer -> peer.node().equals(id)).findFirst();
    }

    /** Also accepts a server that answers without being a member. */
    void requireKnown(String id) {
        if (member(id).isEmpty() && !answering().containsKey(id)) {
            throw new AdminFailure(
                    AdminFailure.Kind.NO_SUCH_MEMBER,
                    id + " is not a member",
                    command("member list shows the members"));
        }
    }

    /** Returns the sets of shards that any of the servers knows. Only a main group has some. */
    public List<ShardSet> shardSets() {
        return byAddress.values().stream()
                .flatMap(status -> status.shards().stream())
                .distinct()
                .toList();
    }

    String command(String verb) {
        return Advice.command(newest().group(), verb);
    }
}
