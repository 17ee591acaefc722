package io.balsa.role.replica;

import io.balsa.model.Configuration;
import io.balsa.model.FormatLevel;
import io.balsa.model.NodeId;
import io.balsa.protocol.Hello;
import io.balsa.role.state.Node;
import java.util.Optional;

/** Which {@link FormatLevel} the members can read and agree to. A log rises above the floor only if all do. */
final class FormatLevels {
    private final Node node;
    private final PeerReplicas others;
    private final Hello.Formats own;

    FormatLevels(Node node, PeerReplicas others) {
        this.node = node;
        this.others = others;
        this.own = new Hello.Formats(
                FormatLevel.NEWEST, node.settings().membership().formatLevel());
    }

    Hello.Formats own() {
        return own;
    }

    /** Returns why the peer cannot share this log, if it has said which levels it reads. */
    Optional<String> objectionTo(NodeId peer) {
        int newest = formatsOf(peer).map(Hello.Formats::newest).orElse(FormatLevel.NEWEST);
        if (newest < FormatLevel.FLOOR) {
            return Optional.of(peer + LocalReplica.BELOW_FLOOR);
        }
        return newest < node.committedConfiguration().formatLevel()
                ? Optional.of(peer + LocalReplica.TOO_OLD)
                : Optional.empty();
    }

    /** The level of a new log. A founder that has not been heard is taken to run this version. */
    int first() {
        int lowest = others.otherMembers()
                .flatMap(member -> formatsOf(member).stream())
                .mapToInt(Hello.Formats::agreed)
                .reduce(own.agreed(), Math::min);
        return Math.max(lowest, FormatLevel.FLOOR);
    }

    /** Whether every other member sends greetings. A silent one may be starting with other code or settings. */
    boolean hearsAll() {
        return agreed() > 0;
    }

    /** The newest level that all members agree to; 0 while one of them is silent or has sent no {@link Hello}. */
    int agreed() {
        return others.otherMembers()
                .mapToInt(member -> node.peers().isQuiet(member)
                        ? 0
                        : formatsOf(member).map(Hello.Formats::agreed).orElse(0))
                .reduce(own.agreed(), Math::min);
    }

    /** Whether all members agree to a newer level than that of this configuration. */
    boolean isAheadOf(Configuration now) {
        return own.agreed() > now.formatLevel() && agreed() > now.formatLevel();
    }

    private Optional<Hello.Formats> formatsOf(NodeId peer) {
        return node.peers().lastHello(peer).map(hello -> hello.formats().orElse(Hello.Formats.FIRST));
    }
}
