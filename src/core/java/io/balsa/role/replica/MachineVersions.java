package io.balsa.role.replica;

import io.balsa.machine.HostedMachines;
import io.balsa.machine.version.RecordedSchemas;
import io.balsa.machine.version.SupportedVersions;
import io.balsa.model.Configuration;
import io.balsa.model.Decisions;
import io.balsa.model.NodeId;
import io.balsa.model.OwnKeys;
import io.balsa.model.Sharding;
import io.balsa.protocol.Hello;
import io.balsa.protocol.MachineCode;
import io.balsa.protocol.reply.MachineVersion;
import io.balsa.role.state.Node;
import io.balsa.storage.ReplicaFiles;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Which versions of the state machines the members support. The cluster runs the newest that all of them do. */
final class MachineVersions {
    private final Node node;
    private final PeerReplicas others;
    private final FormatLevels levels;
    private final SupportedVersions supported;
    private final RecordedSchemas schemas;
    private final MachineCode code;

    /** The names of the machines that are {@link io.balsa.machine.VersionedByLevel}. */
    private final List<String> byLevel;

    /** A server that joins records no schemas before its first entry, so that it can still get the right code. */
    private boolean isBlank;

    /** Whether this server has begun the log with this code, so that no earlier code can have stored any data. */
    private final boolean isFounder;

    private boolean hasWarnedOfMovedKey;

    /** @throws io.balsa.storage.FolderRefusedException when the log has a version that the machines do not support */
    MachineVersions(Node node, PeerReplicas others, FormatLevels levels, LocalReplica.Code code, ReplicaFiles files) {
        this.node = node;
        this.others = others;
        this.levels = levels;
        this.supported = new SupportedVersions(code.described().versions());
        this.code = code.described();
        this.byLevel = HostedMachines.of(code.machine()).versioned().entrySet().stream()
                .filter(machine -> machine.getValue().isVersionedByLevel())
                .map(Map.Entry::getKey)
                .toList();
        node.log()
                .configurationsFrom(node.logCompaction().last().index())
                .forEach(next -> supported.require(next.decisions()));
        this.schemas = new RecordedSchemas(code.machine(), files);
        Decisions decisions = node.log().configuration().decisions();
        schemas.judgeTypes(
                        Optional.of(decisions).filter(any -> node.log().last().index() > 0),
                        node.settings().membership().join())
                .forEach(warning -> node.logger().warn("{}: {}", node.id(), warning));
        this.isBlank = node.settings().membership().join() && node.log().last().index() == 0;
        this.isFounder = !isBlank && node.log().last().index() == 0;
        if (!isBlank) {
            schemas.save(decisions);
        }
    }

    /** The versions that this server supports, and those that it runs. */
    List<MachineVersion> running() {
        return supported.running(node.committedConfiguration().decisions());
    }

    /** Records the schemas of the committed versions, with which the next start compares its code. */
    void saveSchemas() {
        isBlank &= node.log().last().index() == 0;
        if (!isBlank) {
            schemas.save(node.committedConfiguration().decisions());
        }
    }

    void beforeApplying() {
        if (isBlank) {
            saveSchemas();
        }
    }

    /** Whether the peer has said that its state machines do not support the cluster's versions yet. */
    boolean isBehind(NodeId peer) {
        return others.of(peer)
                .filter(other -> new SupportedVersions(other.versions())
                        .isBehind(node.configuration().decisions()))
                .isPresent();
    }

    /** Returns the first configuration of a new cluster. A silent founder may need its oldest versions. */
    Configuration first(Configuration members) {
        Decisions oldest = supported.atOldest(Decisions.NONE);
        Decisions newest = withOwnMachinesOf(supported.sharedWith(List.of(), oldest), oldest);
        return members.with(withinLevel(newest, oldest, members));
    }

    /** Keeps Balsa's own machines at versions that a release of the log's format level can run. */
    private Decisions withinLevel(Decisions wanted, Decisions now, Configuration log) {
        Decisions next = wanted;
        for (String machine : byLevel) {
            int allowed = Math.min(wanted.version(machine), log.rules().newestOwnVersion());
            next = next.playing(machine, Math.max(now.version(machine), allowed));
        }
        return next;
    }

    /** Returns the decisions with the versions that Balsa's own machines have in others. */
    private Decisions withOwnMachinesOf(Decisions others, Decisions decisions) {
        Decisions next = decisions;
        for (String machine : byLevel) {
            next = next.playing(machine, others.version(machine));
        }
        return next;
    }

    /**
     * Returns the configuration with the newest versions that all members support, if those are newer. A silent member
     * may be starting with other code than it has named, so the leader waits for it. A shard also waits for the
     * nodes without a replica: until the last node has the new code, an operator can go back to the old one.
     */
    Optional<Configuration> raised(Configuration now, Placement placement) {
        if (!supported.isAheadOf(now.decisions()) || !node.memberStatus().isVoter()) {
            return Optional.empty();
        }
        if (!levels.hearsAll()) {
            return Optional.empty();
        }
        Collection<Hello.Replica> members = others.ofMembers().values();
        return placement
                .codeOfHosts()
                .filter(hosts -> members.size() == now.members().size() - 1 && haveOwnRecords(hosts, members))
                .map(hosts -> Stream.concat(
                        hosts.stream().map(MachineCode::versions),
                        members.stream().map(Hello.Replica::versions)))
                .map(versions -> supported.sharedWith(
                        versions.map(SupportedVersions::new).toList(), now.decisions()))
                .map(next -> withinLevel(next, now.decisions(), now))
                .filter(next -> !next.equals(now.decisions()) && keepsRoutingKeys(now.decisions(), placement))
                .map(now::with);
    }

    /** A replica that has joined with such code was not refused at its start, because it had no log yet. */
    private boolean keepsRoutingKeys(Decisions now, Placement placement) {
        Optional<String> moved = isFounder || placement.ownKeys().isEmpty() ? Optional.empty() : schemas.movedKey(now);
        if (moved.isPresent() && !hasWarnedOfMovedKey) {
            hasWarnedOfMovedKey = true;
            node.logger().warn("{} does not upgrade the shard, because {}", node.id(), moved.get());
        }
        return moved.isEmpty();
    }

    /**
     * Returns the configuration from which on a shard accepts only its own keys, if that is due. It is not while a
     * member has other routing keys, because that member would refuse other commands. A silent member may have them.
     */
    Optional<Configuration> withOwnKeys(Configuration now, Placement placement) {
        Sharding logged = now.decisions().sharding();
        if (logged.ownKeys().isPresent()) {
            return Optional.empty();
        }
        Optional<OwnKeys> keys = placement.ownKeys();
        if (keys.isEmpty() || !levels.hearsAll()) {
            return Optional.empty();
        }
        return haveOwnRecords(List.of(), others.ofMembers().values())
                ? Optional.of(now.with(now.decisions().with(logged.owning(keys))))
                : Optional.empty();
    }

    private boolean haveOwnRecords(List<MachineCode> hosts, Collection<Hello.Replica> members) {
        return Stream.concat(hosts.stream(), members.stream().flatMap(member -> member.code().stream()))
                .allMatch(other -> other.otherRecordsThan(code, node.id()).isEmpty());
    }
}
