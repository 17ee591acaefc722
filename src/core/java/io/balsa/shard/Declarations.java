package io.balsa.shard;

import io.balsa.model.NodeId;
import io.balsa.protocol.Edition;
import io.balsa.protocol.Hello;
import io.balsa.protocol.ShardReport;
import io.balsa.role.replica.PeerReplicas;
import io.balsa.role.state.Node;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What the members of the main group say about shards in their greetings. The reports of hundreds of shards would make
 * each greeting large, so a member gets only those that it has not confirmed.
 */
final class Declarations {

    private static final Hello.DeclaredShards NOTHING =
            new Hello.DeclaredShards(List.of(), "", List.of(), 0, 0, List.of(), Optional.empty(), Optional.empty());

    private final Node node;
    private final PeerReplicas others;
    private final LocalShards shards;
    private final SentTable<ShardReport> sent;
    private final Map<NodeId, ReceivedTable<ShardReport>> received = new TreeMap<>();
    private Hello.DeclaredShards own;

    Declarations(Node node, PeerReplicas others, ShardLayouts.Host host) {
        this.node = node;
        this.others = others;
        this.shards = host.shards();
        this.sent = new SentTable<>(host.start());
        this.own = host.declaresShards() ? shards.greeting(host.storedSets()) : NOTHING;
    }

    /** Returns what each member has said last, with all its reports. */
    Map<NodeId, Hello.DeclaredShards> ofMembers() {
        Map<NodeId, Hello.DeclaredShards> all = new TreeMap<>();
        others.ofMembers()
                .forEach((member, replica) ->
                        all.put(member, completed(member, replica.shards().orElse(NOTHING))));
        received.keySet().retainAll(all.keySet());
        List<ShardReport> led = shards.led();
        if (!led.equals(own.led())) {
            own = own.with(own.sets(), led, Optional.empty());
            led.forEach(report -> sent.put(report.group(), report));
            sent.removeIf(Predicate.not(led.stream().map(ShardReport::group).collect(Collectors.toSet())::contains));
        }
        all.put(node.id(), own);
        return all;
    }

    private Hello.DeclaredShards completed(NodeId member, Hello.DeclaredShards said) {
        if (said.changes().isEmpty()) {
            return said;
        }
        ReceivedTable<ShardReport> reports =
                received.computeIfAbsent(member, first -> new ReceivedTable<>(ShardReport::group));
        reports.merge(said.changes().get(), said.led());
        return said.with(said.sets(), List.copyOf(reports.rows().values()), Optional.empty());
    }

    /** Returns the part of a greeting, with the reports of the last call of {@link #ofMembers}. */
    Hello.DeclaredShards to(NodeId peer) {
        Edition confirmed = others.of(peer)
                .flatMap(Hello.Replica::shards)
                .flatMap(Hello.DeclaredShards::changes)
                .map(Edition.Changes::held)
                .orElse(Edition.NONE);
        Edition.Changes changes = sent.changesAfter(
                confirmed, received.containsKey(peer) ? received.get(peer).edition() : Edition.NONE);
        return own.with(own.sets(), sent.rowsOf(changes), Optional.of(changes));
    }
}
