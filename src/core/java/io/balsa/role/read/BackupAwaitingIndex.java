package io.balsa.role.read;

import io.balsa.InternalApi;
import io.balsa.model.EntryId;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.LogRead;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.role.state.Node;

/**
 * A backup that waits for its read index, like a linearizable read (thesis §6.4). It then has every entry that was
 * committed when its request arrived.
 */
@InternalApi
public record BackupAwaitingIndex(Node node, AdminRequest.GetBackup request) implements ReadAwaitingIndex {
    /**
     * Begins a backup that includes the commit index. That index has reached the read index, and unlike the read index
     * it cannot have been compacted away.
     */
    @Override
    public void read(long readIndex) {
        begin(new EntryId(node.commitIndex(), node.log().termAt(node.commitIndex())));
    }

    private void begin(EntryId last) {
        node.workers().reader().tell(new LogRead.BeginBackup(request, node.currentTerm(), last));
        if (!request.withDeletedData().orElse(false)) {
            node.backupSnapshots().request(last.index());
        }
    }

    /**
     * Refuses the backup, unless this server's data folder is lost. Such a server may hold the last copy of the data,
     * and may never have a leader again. So it sends its whole log, as a backup from the folder of a stopped server
     * would, if the operator accepts deleted data.
     */
    @Override
    public void refuse() {
        if (node.hasLostFolder()) {
            begin(node.workers().storage().log().last());
            return;
        }
        String reason = node.id() + " does not lead, or a majority has not confirmed that it does; try again";
        request.replyTo().tell(AdminReply.BackupPiece.refused(request.request(), reason));
    }
}
