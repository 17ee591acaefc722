package io.balsa.client;

import io.balsa.client.RaftClient.AskServer;
import io.balsa.model.PeerAddress;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.reply.AdminReply;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Sends the requests of a {@link NodeAdmin} through the client actor of a connection. */
record ConnectionNodeAdmin(Connection connection) implements NodeAdmin {
    @Override
    public CompletionStage<AdminReply.Status> status(String address) {
        String node = PeerAddress.checked(address);
        return connection.inquire(answer -> new RaftClient.AskStatus(node, answer));
    }

    @Override
    public CompletionStage<AdminReply.Condition> condition(String address) {
        return inquire(PeerAddress.checked(address), AdminRequest.GetCondition::new, AdminReply.Condition.class);
    }

    @Override
    public CompletionStage<AdminReply.LogPage> log(String address, long from, long to) {
        String node = PeerAddress.checked(address);
        return connection.inquire(answer -> new RaftClient.AskLog(node, from, to, answer));
    }

    @Override
    public CompletionStage<AdminReply.Transferred> transfer(String address, Optional<String> to) {
        String node = PeerAddress.checked(address);
        return connection.change(answer -> new RaftClient.AskTransfer(node, to, answer));
    }

    @Override
    public CompletionStage<AdminReply.SnapshotTaken> snapshot(String address) {
        return inquire(PeerAddress.checked(address), AdminRequest.TriggerSnapshot::new, AdminReply.SnapshotTaken.class);
    }

    @Override
    public CompletionStage<AdminReply.Snapshots> snapshots(String address) {
        return inquire(PeerAddress.checked(address), AdminRequest.ListSnapshots::new, AdminReply.Snapshots.class);
    }

    @Override
    public CompletionStage<AdminReply.MembersChanged> changeMembers(String address, AdminRequest.Members members) {
        String node = PeerAddress.checked(address);
        Map<String, String> add = new LinkedHashMap<>(members.add());
        add.replaceAll((id, added) -> PeerAddress.expand(added));
        AdminRequest.Members change = new AdminRequest.Members(
                add, members.promote(), members.demote(), members.remove(), members.renew(), members.withoutQuorum());
        AskServer.Question question =
                (target, request, replyTo) -> new AdminRequest.ChangeMembers(target, request, replyTo, change);
        return connection
                .<AdminReply>change(answer -> new AskServer(node, question, answer))
                .thenApply(AdminReply.MembersChanged.class::cast);
    }

    @Override
    public CompletionStage<AdminReply.BackupPiece> backup(String address, long backup, long piece) {
        return inquire(
                PeerAddress.checked(address), new BackupDownload.Question(backup, piece), AdminReply.BackupPiece.class);
    }

    private <T extends AdminReply> CompletionStage<T> inquire(String node, AskServer.Question question, Class<T> kind) {
        return connection
                .<AdminReply>inquire(answer -> new AskServer(node, question, answer))
                .thenApply(kind::cast);
    }
}
