package io.balsa.show.diagnosis;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.balsa.InternalApi;
import io.balsa.model.Scope;
import io.balsa.protocol.reply.Alarm;
import io.balsa.show.RaisedAlarm;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One problem.
 *
 * @param where a member, an address, or the cluster
 * @param since how long the problem has existed, if this is known
 * @param what the problem in one line, without a full stop
 * @param next what to do about it
 * @param shards those that have the problem; none if the main group has it
 */
@InternalApi
public record Finding(
        Kind kind, String where, Optional<Duration> since, String what, String next, List<String> shards) {
    /**
     * The kinds of problems, the worst first. The comment of each says, in Markdown, what it means and what to do.
     * {@code MonitoringPageTest} writes the table of {@code monitoring.md} from these comments.
     */
    public enum Kind {
        // Nodes of [two histories](backup.md#two-histories) have met, and may give different answers or grant the same
        // locks. Choose one, and delete nothing before that.
        OTHER_HISTORY(Scope.GROUP),
        // The node has started on [an empty folder](backup.md#an-empty-folder), and answers nothing. Check its volume.
        EMPTY_FOLDER(Scope.GROUP),
        // Files of a running node have disappeared.
        // [Save a backup before you stop it](monitoring.md#a-lost-data-folder).
        FOLDER_LOST(Scope.GROUP),
        // Too few voters answer, or the leader reaches too few. Start the nodes or [pods](kubernetes.md#alerts), and
        // check the network. [Recover](backup.md#the-loss-of-a-majority) only if they are permanently lost; shards
        // need [other steps](shards-operations.md#disaster-recovery-with-shards).
        NO_QUORUM(Scope.GROUP),
        // The cluster or a shard commits nothing. If a majority is up, wait a few seconds and ask again.
        NO_LEADER(Scope.GROUP),
        // The state machine fails on a command. [Fix the code, or skip the command](monitoring.md#a-poison-command).
        POISON_COMMAND(Scope.GROUP),
        // The node answers no reads, because its state [differs](monitoring.md#replicas-differ) or is
        // [damaged](monitoring.md#a-damaged-file).
        REPLICA_SUSPENDED(Scope.GROUP),
        // Nodes may give different answers. [Refill the wrong one, and find the cause](monitoring.md#replicas-differ).
        REPLICAS_DIFFER(Scope.GROUP),
        // Only some members have a state machine, so its requests wait. Start all with
        // [the same ones](deploy.md#your-own-state-machine). A difference only in records or in shards is just a
        // warning.
        MACHINES_DIFFER(Scope.GROUP),
        // Writes that add data are refused. [Delete data, or raise the quota](monitoring.md#the-state-is-full). If the
        // room is kept for groups out of reach, [reconnect the missing nodes](shards-operations.md#the-quota).
        QUOTA_EXCEEDED(Scope.GROUP),
        // No further session gets a lock or owns a key.
        // [Close leaked sessions](monitoring.md#a-client-holds-too-many-sessions).
        SESSIONS_FULL(Scope.GROUP),
        // New connections fail, so the next pause may stop all writes.
        // [Replace the certificate](security.md#certificate-expiry) now.
        CERTIFICATE_EXPIRED(Scope.NODE),
        // A shard has too few replicas, or a later version raises an alarm that this client does not know. Follow the
        // advice in the finding.
        ALARM(Scope.GROUP),
        // A member may be unreachable, because it or a node's settings name another address than the recorded one.
        // [Complete the move](members.md#moving-to-other-addresses), or correct `raft.peers`.
        ADDRESS_DIFFERS(Scope.GROUP),
        // A node has other secrets than the rest. Give it the same file before the next step of a
        // [rotation](security.md#rotating-the-secret).
        SECRETS_DIFFER(Scope.NODE),
        // A member does not respond to the client or to Prometheus. Start it, or read its log.
        NODE_DOWN(Scope.NODE),
        // [Give the node more CPU](deploy.md#cores). Right after a start, the finding may clear by itself.
        SHORT_OF_CPU(Scope.NODE),
        // A member is running, but is slow or paused. Read its log, and ask again with `--timeout 30s`.
        NO_ANSWER(Scope.NODE),
        // Another node or cluster answers at a member's address. Correct `raft.peers`.
        WRONG_ENTRY(Scope.NODE),
        // A node refuses the messages of another. [Look up its reason](troubleshooting.md#refuses-messages-from).
        REFUSED(Scope.GROUP),
        // A member answers the client, but other members do not hear from it. Check firewalls and addresses.
        CUT_OFF(Scope.NODE),
        // The disk has no room for the log. [Free some space](monitoring.md#low-disk-space).
        DISK_FULL(Scope.GROUP),
        // The disk has too little room for RocksDB. [Free some space](monitoring.md#low-disk-space).
        STORE_FULL(Scope.GROUP),
        // The leader applies nothing. Look at its state machine (`jstack`), and at the disks.
        STALLED(Scope.GROUP),
        // [Renew the certificate](security.md#certificate-expiry) that the finding names.
        CERTIFICATE_EXPIRING(Scope.NODE),
        // The old keys or tokens remain in effect. Correct the [changed file](security.md#rotation) before the node
        // restarts.
        RELOAD_REFUSED(Scope.NODE),
        // 80 % of the quota is used. [Delete data, or raise the quota](monitoring.md#the-state-is-full).
        QUOTA_WARNING(Scope.GROUP),
        // A set is not placed, or was removed but is still declared; a [move](shards-operations.md#grow-and-shrink) is
        // stuck; or a shard has too few replicas, or two in one zone. Follow the advice in the finding.
        SHARD_PLACEMENT(Scope.CLUSTER),
        // [Dates](state-machines.md#dates) and their timers go wrong unless most clocks are right. Synchronize the
        // hosts' clocks.
        CLOCK_DIFFERS(Scope.GROUP),
        // A timer is a minute late: free the quota that unconfirmed events occupy. Or
        // [a skip](guarantees.md#poison-commands) has set it aside: fix its handler in a new version.
        TIMERS_OVERDUE(Scope.GROUP),
        // Commands are answered at once instead of [waiting](state-machines.md#timers-sessions-and-waiting). Let fewer
        // clients wait, or make the replies smaller.
        STASH_FULL(Scope.GROUP),
        // A [reader](events.md#read-them) is stuck on an event. Fix its handler, or skip the event with the command in
        // the finding.
        READER_STUCK(Scope.GROUP),
        // Unconfirmed events span an hour (15 minutes for the alert), or take a tenth of the quota. Start their
        // reader, or [remove it](events.md#readers-that-have-gone). If it runs, let it
        // [ask only for events with results](events.md#exactly-once-into-a-database).
        READER_BEHIND(Scope.GROUP),
        // The node takes no snapshot, so its log grows.
        // [Replace the value](troubleshooting.md#would-not-come-back-from-a-snapshot) that would not survive
        // serialization.
        SNAPSHOT_REFUSED(Scope.GROUP),
        // [Deleted data](guarantees.md#deleted-data) stays in the node's files. Follow the advice in the finding.
        PURGE_OVERDUE(Scope.GROUP),
        // Syncs (fsync) take more than 100 ms on average. Run `iostat -x 1`.
        SLOW_DISK(Scope.GROUP),
        // A node's log is far behind. Watch `bin/client.sh replication`.
        LAGGING(Scope.GROUP),
        // The state machine's `apply` is slow, or the node has just started.
        APPLY_LAG(Scope.GROUP),
        // RocksDB is far behind. Write less, or give it a faster disk or more `raft.store.memory`.
        COMPACTION_LAG(Scope.GROUP),
        // A member has no vote. Run `bin/client.sh member promote ID`.
        NOT_PROMOTED(Scope.CLUSTER),
        // [Add](members.md#adding-and-removing) this node, or stop it.
        NOT_A_MEMBER(Scope.CLUSTER),
        // A clock differs from the others. Use NTP, because [dates](state-machines.md#dates) and their timers follow
        // the clocks of the voters.
        CLOCK_DRIFT(Scope.NODE),
        // Finish the upgrade of [Balsa](upgrade.md#upgrading-a-cluster) or of
        // [your state machine](state-machines.md#versions).
        VERSION_MIX(Scope.GROUP),
        // Finish [moving the key-value store](deploy.md#moving-the-key-value-store).
        STORE_MIX(Scope.GROUP),
        // The node keeps the folder of a shard that has moved away.
        // [Delete it](shards-operations.md#a-folder-stays-after-a-move) if the shard has all your data.
        FOLDER_KEPT(Scope.NODE);

        private final Scope scope;

        Kind(Scope scope) {
            this.scope = scope;
        }

        /** All groups of a node repeat a finding about that node. One about the cluster means nothing in a shard. */
        Scope scope() {
            return scope;
        }

        /** Returns the name for people and scripts, such as {@code no-quorum}. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    static Finding of(Kind kind, String where, String what, String next) {
        return new Finding(kind, where, Optional.empty(), what, next, List.of());
    }

    /** Returns the finding for an alarm, in the words of the node that has raised it. */
    static Finding of(RaisedAlarm raised) {
        Alarm alarm = raised.alarm();
        return Stream.of(Kind.values())
                .filter(kind -> kind.toString().equals(alarm.name()))
                .findFirst()
                .map(kind -> of(kind, raised.where(), alarm.problem(), alarm.nextStep()))
                .orElseGet(
                        () -> of(Kind.ALARM, raised.where(), alarm.name() + ": " + alarm.problem(), alarm.nextStep()));
    }

    /** Returns the same finding with its age. */
    Finding since(long millis) {
        return new Finding(kind, where, Optional.of(Duration.ofMillis(millis)), what, next, shards);
    }

    /** A finding in JSON. */
    record Fields(
            String kind,
            String where,
            Optional<Long> sinceMs,
            String what,
            String next,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> shards) {}

    Fields fields() {
        return new Fields(kind.toString(), where, since.map(Duration::toMillis), what, next, shards);
    }

    /** Returns the age, such as {@code 12 s}; null when it is unknown. */
    String age() {
        return since.map(Finding::rounded).orElse(null);
    }

    private static String rounded(Duration age) {
        long seconds = age.toSeconds();
        if (seconds < 120) {
            return seconds + " s";
        }
        return seconds < 7200 ? age.toMinutes() + " min" : age.toHours() + " h";
    }
}
