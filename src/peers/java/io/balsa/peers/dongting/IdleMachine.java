package io.balsa.peers.dongting;

import com.github.dtprj.dongting.codec.DecodeContext;
import com.github.dtprj.dongting.codec.DecoderCallback;
import com.github.dtprj.dongting.common.ByteArray;
import com.github.dtprj.dongting.common.DtTime;
import com.github.dtprj.dongting.fiber.FiberFuture;
import com.github.dtprj.dongting.fiber.FiberGroup;
import com.github.dtprj.dongting.raft.server.RaftGroup;
import com.github.dtprj.dongting.raft.server.RaftInput;
import com.github.dtprj.dongting.raft.sm.Snapshot;
import com.github.dtprj.dongting.raft.sm.SnapshotInfo;
import com.github.dtprj.dongting.raft.sm.StateMachine;
import java.nio.ByteBuffer;

/** A state machine that does nothing. Its log is never shortened, so it needs no snapshots. */
final class IdleMachine implements StateMachine {
    @Override
    public FiberFuture<Object> exec(long index, long millis, long nanos, RaftInput command) {
        return FiberFuture.completedFuture(FiberGroup.currentGroup(), null);
    }

    @Override
    public DecoderCallback<ByteArray> createBodyCallback(int type, DecodeContext context) {
        return new ByteArray.Callback();
    }

    @Override
    public DecoderCallback<ByteArray> createHeaderCallback(int type, DecodeContext context) {
        return new ByteArray.Callback();
    }

    @Override
    public FiberFuture<Snapshot> takeSnapshot(SnapshotInfo info) {
        throw new UnsupportedOperationException("no snapshots");
    }

    @Override
    public FiberFuture<Void> installSnapshot(long index, int term, long offset, boolean last, ByteBuffer bytes) {
        throw new UnsupportedOperationException("no snapshots");
    }

    @Override
    public void setRaftGroup(RaftGroup group) {}

    @Override
    public void start() {}

    @Override
    public void stop(DtTime timeout) {}
}
