package io.balsa.role.admin;

import io.balsa.InternalApi;
import io.balsa.measure.Measures;
import io.balsa.measure.ProgramInfo;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.LogRead;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.AdminReply.MembersChanged;
import io.balsa.protocol.reply.AdminReply.Transferred.Refusal;
import io.balsa.role.admission.PeerAdmission;
import io.balsa.role.read.BackupAwaitingIndex;
import io.balsa.role.state.Node;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The answers to operators that are the same in every role, unless a leader has a rule of its own for the request. */
@InternalApi
public final class AdminAnswers {
    private final Node node;
    private final PeerAdmission admission;

    public AdminAnswers(Node node, PeerAdmission admission) {
        this.node = node;
        this.admission = admission;
    }

    /** Reports on the host that this server runs on, and on the peers whose messages it refuses. */
    public void onGetCondition(AdminRequest.GetCondition request) {
        long now = node.clock().now();
        Measures measures = node.measures();
        Measures.Recent syncs = measures.recentSyncs(now);
        request.replyTo()
                .tell(new AdminReply.Condition(
                        request.request(),
                        node.id().name(),
                        ProgramInfo.version(),
                        ProgramInfo.wallClockMillis(),
                        measures.fullMillis(now),
                        syncs.count(),
                        TimeUnit.NANOSECONDS.toMicros(syncs.mean()),
                        TimeUnit.NANOSECONDS.toMicros(syncs.largest()),
                        admission.refused(),
                        ProcessorCheck.shortage(measures, now),
                        measures.secrets()));
    }

    public void refuseForeign(AdminRequest request) {
        String cluster = node.settings().clusterId();
        request.replyTo()
                .tell(new AdminReply.Foreign(
                        request.request(), cluster, node.settings().group()));
    }

    public void onGetLog(AdminRequest.GetLog request) {
        LogRead.Page page = new LogRead.Page(request, node.log().durable().index(), node.commitIndex());
        node.workers().reader().tell(page);
    }

    public void onListSnapshots(AdminRequest.ListSnapshots request) {
        node.workers().reader().tell(new LogRead.Snapshots(request));
    }

    /** Sends the next piece of a backup that this server began as leader. Only a leader begins a new backup. */
    public void onGetBackup(AdminRequest.GetBackup request, boolean hasLeader) {
        if (request.piece() == 0) {
            new BackupAwaitingIndex(node, request).refuse();
        } else {
            node.backupSnapshots().check(hasLeader);
            node.workers().reader().tell(new LogRead.ContinueBackup(request));
        }
    }

    public void onTransfer(AdminRequest.Transfer request) {
        Optional<Refusal> refusal = Optional.of(Refusal.NOT_LEADER);
        request.replyTo().tell(new AdminReply.Transferred(request.request(), node.currentTerm(), refusal));
    }

    public void onChangeMembers(AdminRequest.ChangeMembers request) {
        Optional<MembersChanged.Refusal> refusal = Optional.of(MembersChanged.Refusal.NOT_LEADER);
        request.replyTo().tell(new MembersChanged(request.request(), node.log().configurationIndex(), refusal));
    }
}
