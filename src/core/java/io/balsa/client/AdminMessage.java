package io.balsa.client;

import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Turns an {@link AdminQuestion} into the message for a server.
 *
 * @param timeout empty for that of the client
 */
record AdminMessage(AdminQuestion question, Optional<Duration> timeout) implements RaftClient.AskServer.Question {

    /** Returns whether the answer needs the connection for large messages. */
    boolean hasLargeAnswer() {
        return question instanceof AdminQuestion.Log || question instanceof AdminQuestion.Backup;
    }

    @Override
    public AdminRequest of(Target target, long request, ActorRef<AdminReply> replyTo) {
        if (question instanceof AdminQuestion.Log log) {
            return new AdminRequest.GetLog(target, request, replyTo, log.from(), log.to());
        } else if (question instanceof AdminQuestion.Backup backup) {
            return new AdminRequest.GetBackup(target, request, replyTo, backup.backup(), backup.piece());
        } else if (question instanceof AdminQuestion.Skip skip) {
            return new AdminRequest.Skip(target, request, replyTo, skip.index());
        } else if (question instanceof AdminQuestion.Transfer transfer) {
            return new AdminRequest.Transfer(target, request, replyTo, transfer.to());
        } else if (question instanceof AdminQuestion.ChangeMembers change) {
            return new AdminRequest.ChangeMembers(target, request, replyTo, change.members());
        }
        return switch ((AdminQuestion.Plain) question) {
            case STATUS -> new AdminRequest.GetStatus(target, request, replyTo);
            case CONDITION -> new AdminRequest.GetCondition(target, request, replyTo);
            case SNAPSHOTS -> new AdminRequest.ListSnapshots(target, request, replyTo);
            case TAKE_SNAPSHOT -> new AdminRequest.TriggerSnapshot(target, request, replyTo);
            case VERIFY -> new AdminRequest.Verify(target, request, replyTo);
            case REFILL -> new AdminRequest.Refill(target, request, replyTo);
        };
    }
}
