package io.balsa.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.balsa.InternalApi;
import io.balsa.model.Allotment;
import io.balsa.model.DiskQuota;
import io.balsa.model.FormatLevel;
import io.balsa.model.NodeId;
import io.balsa.model.Sender;
import io.balsa.model.ShardSet;
import io.balsa.model.SkipCause;
import io.balsa.protocol.reply.Digests;
import io.balsa.protocol.reply.MachineVersion;
import java.util.List;
import java.util.Optional;

/**
 * Sent to all peers at intervals. It keeps the connection open, tells the peer how the sender is reached, and reveals
 * configuration mistakes early. It has no term, because it is not part of the Raft algorithm.
 *
 * @param bootstrap fingerprint of the configured first members; servers with empty logs must agree on it
 * @param fresh whether the sender is one of the first members and its log is still empty
 * @param address at which the sender is reached, for peers whose configuration does not contain it
 * @param priority how much the sender is preferred as a leader, 0 and up
 * @param offer the pass that the receiver must show to the sender from now on (see {@link Sender}); 0 for none
 * @param formats the format levels of the sender; the first release does not send them
 * @param replica the sender's copy of the state; versions below format level 4 do not send it
 * @param standing what a node of {@code raft.discovery} adds; other nodes and older versions do not send it
 * @param stamp what both sides need to measure how slow their link is; older versions do not send it
 * @param edition only in a shard, which greets a peer only until a {@link Pulse} of that peer names it
 */
@InternalApi
public record Hello(
        Sender sender,
        long bootstrap,
        boolean fresh,
        String address,
        int priority,
        long offer,
        Optional<Formats> formats,
        Optional<Replica> replica,
        Optional<Standing> standing,
        Optional<Stamp> stamp,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Edition> edition)
        implements RaftMessage {

    /**
     * The times of a greeting, all in milliseconds. Each side compares moments only with its own clock.
     *
     * @param opened when the sender opened this link, on its monotonic clock; another value shows a restart
     * @param sent how long after that it sent this greeting
     * @param next the longest time until it sends the next one
     * @param echo {@code sent} of the last greeting that it has received, or {@link #NO_ECHO}
     * @param held how long ago it received that one
     * @param majorityDelay the delay with which the sender reaches a majority of the voters
     */
    public record Stamp(long opened, long sent, long next, long echo, long held, long majorityDelay) {
        /** The sender has received no greeting lately. */
        public static final long NO_ECHO = -1;
    }

    /**
     * How far a node of {@code raft.discovery} belongs to a cluster.
     *
     * @param emptyLog whether its log has no entry
     * @param asks whether it asks to become a voter, which it does until its data folder has had a vote
     * @param voters the names of its cluster's voters, if the receiver is no member; otherwise empty
     */
    public record Standing(boolean emptyLog, boolean asks, List<String> voters) {}

    /**
     * What the other members must know of the sender's copy of the state.
     *
     * @param quotaBytes how large the sender lets the state grow; 0 for no limit
     * @param digests its newest digests
     * @param suspended whether it answers no reads and does not lead, so that its digests do not count
     * @param appliedIndex the last entry that it has applied
     * @param poisonIndex the index of the command that its machine fails on; 0 for none
     * @param refillAfter if it wants the leader's state, the index that the snapshot must exceed; otherwise -1
     * @param skipped the commands that its committed configuration names as skipped
     * @param versions of its state machines that have versions
     * @param diskQuota how large the sender lets the state on disk grow
     * @param machines the names of its state machines that are not Balsa's own; older versions do not send them
     * @param shards only in the main group of a node that declares shards
     * @param revision only in a shard that can vote: that of the newest order in the sender's folder
     * @param schemas of its typed state machines; versions before 1.2.0 do not send them
     * @param diverged true if this process, as a learner, has built another state than the voters
     * @param skipCauses of the skipped commands, if any is known
     * @param wallMillis its clock in ms since 1970, if one of its state machines may keep the date
     * @param quotaOffer only from a node with shards; versions before 1.2.0 do not send it
     * @param wantedEntry the index after its log, if it needs an entry there in order to purge its files
     */
    public record Replica(
            long quotaBytes,
            Digests digests,
            boolean suspended,
            long appliedIndex,
            long poisonIndex,
            long refillAfter,
            List<Long> skipped,
            List<MachineVersion> versions,
            DiskQuota diskQuota,
            Optional<List<String>> machines,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<DeclaredShards> shards,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Long> revision,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<MachineCode.Schema>> schemas,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> diverged,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<SkipCause>> skipCauses,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Long> wallMillis,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<QuotaOffer> quotaOffer,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Long> wantedEntry) {

        /** The same without the figures that change with every entry, or with time. */
        public Replica withoutFigures() {
            return new Replica(
                    quotaBytes,
                    digests,
                    suspended,
                    0,
                    poisonIndex,
                    refillAfter,
                    skipped,
                    versions,
                    diskQuota,
                    machines,
                    shards,
                    revision,
                    schemas,
                    diverged,
                    skipCauses,
                    Optional.empty(),
                    Optional.empty(),
                    wantedEntry);
        }

        /** Empty if the sender's version is too old to say. */
        public Optional<MachineCode> code() {
            return schemas.flatMap(known -> machines.map(names -> new MachineCode(names, versions, known)));
        }
    }

    /**
     * What the leader of the main group must know of a node to place shards on it.
     *
     * @param sets those whose state machine the node has
     * @param zone the nodes of one zone may fail together; empty for none
     * @param stored the names of the sets of which the node had a folder when it started
     * @param quotaBytes for the state on the heap of all its groups together; 0 for no limit
     * @param diskQuotaBytes the same for the state on disk
     * @param led the shards that it leads
     * @param machines the state machine of each set; versions before 1.2.0 do not send them
     * @param changes which of the reports {@code led} has; all of them if this is missing
     */
    public record DeclaredShards(
            List<ShardSet> sets,
            String zone,
            List<String> stored,
            long quotaBytes,
            long diskQuotaBytes,
            List<ShardReport> led,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<SetMachine>> machines,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Edition.Changes> changes) {

        public DeclaredShards {
            sets = List.copyOf(sets);
            stored = List.copyOf(stored);
            led = List.copyOf(led);
        }

        public DeclaredShards with(
                List<ShardSet> otherSets, List<ShardReport> reports, Optional<Edition.Changes> part) {
            return new DeclaredShards(otherSets, zone, stored, quotaBytes, diskQuotaBytes, reports, machines, part);
        }

        public long limit(Allotment.Resource resource) {
            return resource.of(quotaBytes, diskQuotaBytes);
        }

        public Optional<SetMachine> machineOf(ShardSet set) {
            return machines.orElse(List.of()).stream()
                    .filter(machine -> machine.set().equals(set.name()))
                    .findFirst();
        }
    }

    /**
     * The state machine that a node has for a set of shards.
     *
     * @param type the name of its class
     * @param typeCounts whether another class is another state machine, as it is for an untyped one of {@code
     *     bin/node.sh}
     */
    public record SetMachine(String set, String type, boolean typeCounts, MachineCode code) {
        /** Does {@link MachineCode#differenceFrom}, and also compares the classes. */
        public Optional<String> differenceFrom(SetMachine other, NodeId otherNode) {
            return code.differenceFrom(other.code, otherNode)
                    .or(() -> Optional.of("runs " + type + ", and " + otherNode + " runs " + other.type)
                            .filter(any -> typeCounts && other.typeCounts && !type.equals(other.type)));
        }
    }

    /**
     * Two {@link FormatLevel}s of a server.
     *
     * @param newest the newest that the server can read
     * @param agreed the newest that the server's settings allow the cluster to reach
     */
    public record Formats(int newest, int agreed) {
        /** The levels of the first release. */
        public static final Formats FIRST = new Formats(FormatLevel.FIRST, FormatLevel.FIRST);
    }

    /** The same message with what belongs to one link: an offered pass, and a stamp. */
    public Hello onLink(long pass, Optional<Stamp> times) {
        return new Hello(sender, bootstrap, fresh, address, priority, pass, formats, replica, standing, times, edition);
    }

    /** Leaves out the offer, which must stay secret. */
    @Override
    public String toString() {
        return "Hello of " + sender + " at " + address;
    }
}
