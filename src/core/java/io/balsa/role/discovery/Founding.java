package io.balsa.role.discovery;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.model.Configuration;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.protocol.Hello;
import io.balsa.protocol.PreVote;
import io.balsa.protocol.RequestVote;
import io.balsa.protocol.Rpc;
import io.balsa.role.state.Node;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * The rules by which servers with empty logs found one cluster and never a second one (decision 44).
 *
 * <p>An empty folder may be that of a new server, or a volume that is not mounted. So a server listens for a moment
 * before it founds a cluster. Once it has heard of a history with committed entries, it saves that. It then neither
 * founds a cluster nor helps to, and answers no client, until a leader has sent it that log.
 *
 * <p>The nodes of {@code raft.discovery} have more rules. An operator changes {@code raft.discovery.count} while a
 * cluster runs, so new servers with empty folders may be a majority of what they take for the founders. Therefore a
 * candidate with an empty log needs the votes of <em>all</em>
 * its founders. Of two sets of founders one contains the other, because both begin at the same number:
 *
 * <ul>
 *   <li>The larger set cannot found a second cluster. It contains a server with a log, which refuses its vote to a
 *       candidate without one (§5.4.1).
 *   <li>The smaller set cannot either, even if the log has not reached it. It contains the first leader, or has voted
 *       for it. In both cases one of its servers has saved the storage id of a founder outside the set.
 * </ul>
 *
 * <p>The first election of a shard needs all founders too. Two nodes whose volumes were set back to a time before the
 * shard would otherwise found it again while the third is down.
 *
 * <p>Later elections need a majority, as always. So does the first one of the servers in {@code raft.peers}.
 */
@InternalApi
public final class Founding {
    private static final String AWAITS_LOG =
            "it has heard of one with committed entries, and waits for its log. If this"
                    + " node has lost its data folder, see backup.md#an-empty-folder";

    private final Node node;
    private final Joining joining;
    private final boolean isShard;
    private final long startedAt;
    private OptionalLong greetedAt = OptionalLong.empty();
    private String reported = "";

    public Founding(Node node, Joining joining, boolean isShard) {
        this.node = node;
        this.joining = joining;
        this.isShard = isShard;
        this.startedAt = node.clock().now();
    }

    /** Whether this server uses discovery or is a shard, and its log is empty, so that it needs all founders. */
    public boolean isPending() {
        return (isShard || node.settings().membership().discovery().isPresent())
                && node.log().last().equals(EntryId.NONE);
    }

    /** The members of a new cluster. If all founders had to vote, it names the data folder of each. */
    public Configuration firstMembers() {
        Configuration first = node.settings().first();
        return isPending()
                ? new Configuration(
                        first.members(), first.voters(), first.outgoing(), first.leaving(), node.storageIdsOfVoters())
                : first;
    }

    /** Whether no election has reached this server yet. Until then, a founder may come back with another folder. */
    public boolean isUntouched() {
        return isPending() && node.currentTerm() == 0;
    }

    /** Whether the message serves an election that would found a cluster, which this server must not help to found. */
    public boolean forbids(Rpc rpc) {
        if (!node.log().isEmpty()) {
            return false;
        }
        if (rpc instanceof PreVote.Response || rpc instanceof RequestVote.Response) {
            return node.history().awaitsLog() || isListening();
        }
        return isFromEmptyCandidate(rpc)
                && ((isPending() && !founders().contains(rpc.from()))
                        || isListening()
                        || obstacle().isPresent());
    }

    /**
     * Whether this server may answer clients. It may not while it is empty and a cluster may exist, because its answers
     * would deny what that cluster has stored.
     */
    public boolean mayAnswer() {
        return !node.log().isEmpty() || !(node.history().awaitsLog() || isListening());
    }

    private static boolean isFromEmptyCandidate(Rpc request) {
        return (request instanceof RequestVote.Request vote && vote.last().equals(EntryId.NONE))
                || (request instanceof PreVote.Request ask && ask.last().equals(EntryId.NONE));
    }

    /** Whether these rules allow this server to begin an election. Logs each new reason why they do not. */
    public boolean allowsCampaign() {
        if (!node.log().isEmpty()) {
            return true;
        }
        if (isListening()) {
            return false;
        }
        Optional<String> reason = obstacle().or(this::missingFounders);
        if (reason.isPresent() && !reason.get().equals(reported)) {
            reported = reason.get();
            node.logger().info("{} does not bootstrap a cluster: {}", node.id(), reported);
        }
        return reason.isEmpty();
    }

    /** Notes that a peer has greeted this server. */
    public void onGreeting() {
        if (greetedAt.isEmpty()) {
            greetedAt = OptionalLong.of(node.clock().now());
        }
    }

    /**
     * Whether the server has just started, and still listens for an existing cluster before it founds one. If all
     * founders have lost their folders, only the greeting of a later member tells them that the cluster exists, and a
     * member greets a silent peer once in each probe interval. On a slow host the first messages take longer than that.
     * So while a founder is silent, the time counts from the first greeting instead of from the start.
     */
    private boolean isListening() {
        Settings.Timing timing = node.clock().timing();
        Duration span = timing.probe().multipliedBy(2).plus(timing.hello());
        if (!node.settings().membership().listenBeforeFounding()) {
            return isPending() && node.clock().isWithin(span, startedAt);
        }
        boolean missesFounder = founders().stream()
                .anyMatch(founder -> !founder.equals(node.id()) && node.peers().isQuiet(founder));
        return node.clock().isWithin(span, missesFounder ? greetedAt.orElse(startedAt) : startedAt);
    }

    /** The evidence that a cluster exists or may exist. */
    private Optional<String> obstacle() {
        Optional<String> ofDiscovery = isPending() ? obstacleOfDiscovery() : Optional.empty();
        return ofDiscovery.or(() -> node.history().awaitsLog() ? Optional.of(AWAITS_LOG) : Optional.empty());
    }

    private Optional<String> obstacleOfDiscovery() {
        Set<NodeId> others = new TreeSet<>(node.storageIds().keySet());
        others.removeAll(founders());
        if (!others.isEmpty()) {
            return Optional.of("it has taken part in an election with " + others + ", which are no founders by its"
                    + " settings; set raft.discovery.count back to what it was");
        }
        return joining.peerWithLog()
                .map(peer -> "it has heard of one from " + peer + ", and waits for its log. If this node has lost its"
                        + " data folder, run client.sh member replace " + node.id() + ". If it is new, the members"
                        + " need raft.discovery.allow-join = on");
    }

    /** Names the founders of a shard that are silent, or whose folder may not found it. */
    private Optional<String> missingReplicas() {
        Set<NodeId> missing = new TreeSet<>(founders());
        missing.removeIf(founder -> founder.equals(node.id())
                || (!node.peers().isQuiet(founder)
                        && node.peers().lastHello(founder).filter(Hello::fresh).isPresent()));
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of("it waits for " + missing + ". A shard needs all its nodes, with their first folders");
    }

    private Optional<String> missingFounders() {
        if (isShard) {
            return missingReplicas();
        }
        Set<NodeId> missing = new TreeSet<>(isPending() ? founders() : Set.of());
        missing.removeIf(founder -> founder.equals(node.id()) || joining.isReadyToFound(founder));
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of("it waits for " + missing + ". The first start needs all "
                        + founders().size() + " founders, with the same raft.discovery.count");
    }

    private Set<NodeId> founders() {
        return node.settings().bootstrap().members().keySet();
    }
}
