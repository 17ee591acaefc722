package io.balsa.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.balsa.InternalApi;
import io.balsa.protocol.reply.AdminReply;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The requests of operators to one server: about its state, its log and its snapshots, and, if it leads, for another
 * leader or other members.
 */
@InternalApi
public sealed interface AdminRequest extends RaftMessage {
    Target target();

    long request();

    ActorRef<AdminReply> replyTo();

    /** Returns the message that asks this question. */
    static AdminRequest of(AdminQuestion question, Target target, long request, ActorRef<AdminReply> replyTo) {
        if (question instanceof AdminQuestion.Log log) {
            return new GetLog(target, request, replyTo, log.from(), log.to());
        } else if (question instanceof AdminQuestion.Backup backup) {
            Optional<Boolean> withDeletedData = backup.withDeletedData() ? Optional.of(true) : Optional.empty();
            return new GetBackup(target, request, replyTo, backup.backup(), backup.piece(), withDeletedData);
        } else if (question instanceof AdminQuestion.Skip skip) {
            return new Skip(target, request, replyTo, skip.index());
        } else if (question instanceof AdminQuestion.Purge purge) {
            return new Purge(target, request, replyTo, purge.index());
        } else if (question instanceof AdminQuestion.Transfer transfer) {
            return new Transfer(target, request, replyTo, transfer.to());
        } else if (question instanceof AdminQuestion.ChangeMembers change) {
            return new ChangeMembers(target, request, replyTo, change.members());
        } else if (question instanceof AdminQuestion.MoveShards move) {
            return new MoveShards(target, request, replyTo, move.drain(), move.include(), move.dryRun());
        } else if (question instanceof AdminQuestion.RemoveShards removal) {
            return new RemoveShards(target, request, replyTo, removal.set(), removal.withData(), removal.dryRun());
        } else if (question instanceof AdminQuestion.OfGroup shard) {
            return of(shard.question(), new Target(target.cluster(), shard.group()), request, replyTo);
        }
        return ofPlain((AdminQuestion.Plain) question, target, request, replyTo);
    }

    private static AdminRequest ofPlain(
            AdminQuestion.Plain question, Target target, long request, ActorRef<AdminReply> replyTo) {
        return switch (question) {
            case STATUS -> new GetStatus(target, request, replyTo);
            case CONDITION -> new GetCondition(target, request, replyTo);
            case SNAPSHOTS -> new ListSnapshots(target, request, replyTo);
            case TAKE_SNAPSHOT -> new TriggerSnapshot(target, request, replyTo);
            case VERIFY -> new Verify(target, request, replyTo);
            case REFILL -> new Refill(target, request, replyTo);
            case SHARDS -> new ListShards(target, request, replyTo);
        };
    }

    /** Answered by {@link AdminReply.Status}, in any role. */
    record GetStatus(Target target, long request, ActorRef<AdminReply> replyTo) implements AdminRequest {}

    /** Answered by {@link AdminReply.Condition}, in any role. */
    record GetCondition(Target target, long request, ActorRef<AdminReply> replyTo) implements AdminRequest {}

    /**
     * Asks for a page of this server's own log, committed or not; answered by {@link AdminReply.LogPage}.
     *
     * @param from the first index wanted
     * @param to the last index wanted; the page may end earlier
     */
    record GetLog(Target target, long request, ActorRef<AdminReply> replyTo, long from, long to)
            implements AdminRequest {}

    /** Makes this server take a snapshot of its own state now (§7); answered by {@link AdminReply.SnapshotTaken}. */
    record TriggerSnapshot(Target target, long request, ActorRef<AdminReply> replyTo) implements AdminRequest {}

    /** Asks which snapshots this server has; answered by {@link AdminReply.Snapshots}. */
    record ListSnapshots(Target target, long request, ActorRef<AdminReply> replyTo) implements AdminRequest {}

    /**
     * Asks for a piece of a backup; answered by {@link AdminReply.BackupPiece}. Only the leader begins a backup, but it
     * sends the rest in any role. Servers without {@link AdminReply.Status#replica} do not know this request.
     *
     * @param backup a random number that names the download
     * @param piece 0 begins the download, and each request asks for the next piece or repeats the last one; {@link
     *     #CANCEL} ends it
     * @param withDeletedData true for the snapshot and the log that the server has. Otherwise it takes a new snapshot
     *     of the live data, and shows that by an empty piece 0. Servers up to 1.3.0 always send what they have
     */
    record GetBackup(
            Target target,
            long request,
            ActorRef<AdminReply> replyTo,
            long backup,
            long piece,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> withDeletedData)
            implements AdminRequest {
        public static final long CANCEL = -1;
    }

    /** Asks the leader to make all members digest their state at one index; answered by {@link AdminReply.Begun}. */
    record Verify(Target target, long request, ActorRef<AdminReply> replyTo) implements AdminRequest {}

    /**
     * Asks the leader to make all members skip the command that their machine fails on; answered by
     * {@link AdminReply.Begun}.
     */
    record Skip(Target target, long request, ActorRef<AdminReply> replyTo, long index) implements AdminRequest {}

    /** Answered by {@link AdminReply.ShardList}, in any role. Ask only servers whose status names shards. */
    record ListShards(Target target, long request, ActorRef<AdminReply> replyTo) implements AdminRequest {}

    /**
     * Asks the leader to plan moves; answered by {@link AdminReply.ShardList}, or refused by {@link
     * AdminReply.Begun}.
     */
    record MoveShards(
            Target target,
            long request,
            ActorRef<AdminReply> replyTo,
            List<String> drain,
            List<String> include,
            boolean dryRun)
            implements AdminRequest {
        public MoveShards {
            drain = List.copyOf(drain);
            include = List.copyOf(include);
        }
    }

    /**
     * Asks the leader to remove a set; answered by an {@link AdminReply.ShardList} of its shards, or refused by {@link
     * AdminReply.Begun}.
     */
    record RemoveShards(
            Target target, long request, ActorRef<AdminReply> replyTo, String set, boolean withData, boolean dryRun)
            implements AdminRequest {}

    /**
     * Makes this server remove from its files what the entries up to an index have deleted or overwritten. The leader
     * appends that entry if it is the next. Answered at once by {@link AdminReply.Begun}: without a refusal when the
     * files are gone, and with {@code NOT_READY} until then. The index in the answer is 0 unless the request has begun
     * a purge.
     */
    record Purge(Target target, long request, ActorRef<AdminReply> replyTo, long index) implements AdminRequest {}

    /** Makes this follower replace its state by the leader's; answered by {@link AdminReply.Begun}. */
    record Refill(Target target, long request, ActorRef<AdminReply> replyTo) implements AdminRequest {}

    /**
     * Makes the leader transfer its leadership to another voter (thesis §3.10); answered by
     * {@link AdminReply.Transferred}.
     *
     * @param to the voter that is to lead next; when empty, the leader chooses one
     */
    record Transfer(
            Target target,
            long request,
            ActorRef<AdminReply> replyTo,
            @JsonProperty(required = true) Optional<String> to)
            implements AdminRequest {}

    /** Makes the leader change the members of the cluster (§6); answered by {@link AdminReply.MembersChanged}. */
    record ChangeMembers(Target target, long request, ActorRef<AdminReply> replyTo, Members members)
            implements AdminRequest {}
}
