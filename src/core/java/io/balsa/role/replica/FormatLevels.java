package io.balsa.role.replica;

import io.balsa.model.Configuration;
import io.balsa.model.FormatLevel;
import io.balsa.model.NodeId;
import io.balsa.protocol.Hello;
import io.balsa.role.state.Node;
import java.util.Optional;

/** Which {@link FormatLevel} the members can read and agree to. The cluster writes only what all of them agree to. */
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

    /** Whether the peer has said that it cannot read the level of the committed configuration. */
    boolean isTooOld(NodeId peer) {
        Optional<Hello> hello = node.peers().lastHello(peer);
        return hello.isPresent()
                && formatsIn(hello.get()).newest()
                        < node.committedConfiguration().formatLevel();
    }

    /** The newest level that all members agree to; 0 while one of them is silent or has sent no {@link Hello}. */
    int agreed() {
        return others.otherMembers()
                .mapToInt(member ->
                        node.peers().isQuiet(member) ? 0 : agreedBy(member).orElse(0))
                .reduce(Math.min(own.agreed(), FormatLevel.NEWEST), Math::min);
    }

    /** Whether all members agree to a newer level than that of this configuration. */
    boolean isAheadOf(Configuration now) {
        return own.agreed() > now.formatLevel() && agreed() > now.formatLevel();
    }

    /** Whether the log is below this level, and no member has said that it must stay there. */
    boolean mayRiseTo(int level) {
        return node.configuration().formatLevel() < level
                && own.agreed() >= level
                && others.otherMembers().allMatch(member -> agreedBy(member).orElse(level) >= level);
    }

    private Optional<Integer> agreedBy(NodeId member) {
        return node.peers().lastHello(member).map(hello -> formatsIn(hello).agreed());
    }

    private static Hello.Formats formatsIn(Hello hello) {
        return hello.formats().orElse(Hello.Formats.FIRST);
    }
}
