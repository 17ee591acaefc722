package io.balsa.client;

import io.balsa.client.delivery.Outcome;
import io.balsa.model.PeerAddress;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.AdminQuestion.Plain;
import io.balsa.protocol.AdminRequest.Members;
import io.balsa.protocol.reply.AdminReply;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Sends the requests of a {@link NodeAdmin} through the transport of a connection. */
record ConnectionNodeAdmin(Connection connection) implements NodeAdmin {
    @Override
    public CompletionStage<AdminReply.Status> status(String address) {
        return inquire(address, Plain.STATUS, AdminReply.Status.class);
    }

    @Override
    public CompletionStage<AdminReply.Condition> condition(String address) {
        return inquire(address, Plain.CONDITION, AdminReply.Condition.class);
    }

    @Override
    public CompletionStage<AdminReply.LogPage> log(String address, long from, long to) {
        return inquire(address, new AdminQuestion.Log(from, to), AdminReply.LogPage.class);
    }

    @Override
    public CompletionStage<AdminReply.Transferred> transfer(String address, Optional<String> to) {
        return change(address, new AdminQuestion.Transfer(to), AdminReply.Transferred.class);
    }

    @Override
    public CompletionStage<AdminReply.SnapshotTaken> snapshot(String address) {
        return inquire(address, Plain.TAKE_SNAPSHOT, AdminReply.SnapshotTaken.class);
    }

    @Override
    public CompletionStage<AdminReply.Snapshots> snapshots(String address) {
        return inquire(address, Plain.SNAPSHOTS, AdminReply.Snapshots.class);
    }

    @Override
    public CompletionStage<AdminReply.MembersChanged> changeMembers(String address, Members members) {
        Map<String, String> add = new LinkedHashMap<>(members.add());
        add.replaceAll((id, added) -> PeerAddress.expand(added));
        Members change = new Members(
                add, members.promote(), members.demote(), members.remove(), members.renew(), members.withoutQuorum());
        return change(address, new AdminQuestion.ChangeMembers(change), AdminReply.MembersChanged.class);
    }

    @Override
    public CompletionStage<AdminReply.BackupPiece> backup(String address, long backup, long piece) {
        return inquire(address, new AdminQuestion.Backup(backup, piece), AdminReply.BackupPiece.class);
    }

    <T extends AdminReply> CompletionStage<T> change(String address, AdminQuestion question, Class<T> kind) {
        String node = PeerAddress.checked(address);
        return connection.change(answer -> ask(node, question, kind, answer));
    }

    private <T extends AdminReply> CompletionStage<T> inquire(String address, AdminQuestion question, Class<T> kind) {
        String node = PeerAddress.checked(address);
        return connection.inquire(answer -> ask(node, question, kind, answer));
    }

    private <T extends AdminReply> void ask(
            String node, AdminQuestion question, Class<T> kind, OutcomeFuture<T> answer) {
        connection.transport().ask(node, question, outcome -> {
            if (!(outcome instanceof Outcome.Done<AdminReply> done)) {
                answer.completeExceptionally(OutcomeFuture.failure(outcome));
            } else if (kind.isInstance(done.value())) {
                answer.complete(kind.cast(done.value()));
            } else {
                answer.completeExceptionally(new UnavailableException(node + " sent an unexpected answer"));
            }
        });
    }
}
