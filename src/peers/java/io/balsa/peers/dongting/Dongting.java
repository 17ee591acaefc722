package io.balsa.peers.dongting;

import com.github.dtprj.dongting.common.ByteArray;
import com.github.dtprj.dongting.common.NoopPerfCallback;
import com.github.dtprj.dongting.fiber.Dispatcher;
import com.github.dtprj.dongting.net.NioServerConfig;
import com.github.dtprj.dongting.raft.server.DefaultRaftFactory;
import com.github.dtprj.dongting.raft.server.RaftCallback;
import com.github.dtprj.dongting.raft.server.RaftGroup;
import com.github.dtprj.dongting.raft.server.RaftGroupConfig;
import com.github.dtprj.dongting.raft.server.RaftGroupConfigEx;
import com.github.dtprj.dongting.raft.server.RaftInput;
import com.github.dtprj.dongting.raft.server.RaftServer;
import com.github.dtprj.dongting.raft.server.RaftServerConfig;
import com.github.dtprj.dongting.raft.sm.StateMachine;
import io.balsa.peers.library.Library;
import io.balsa.peers.run.Place;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Dongting with one group, which syncs by default. Its statistics are off, because they cost time for each command. */
public final class Dongting implements Library {
    private static final int GROUP = 0;

    private final RaftGroup group;

    public Dongting(Place place) {
        RaftServerConfig own = new RaftServerConfig();
        own.nodeId = place.number();
        own.servers = place.join(";", peer -> peer.number() + "," + peer.host() + ":" + port(peer));
        own.replicatePort = port(place);

        RaftGroupConfig shared = RaftGroupConfig.newInstance(GROUP, "1,2,3", "");
        shared.dataDir = place.folder().toString();
        shared.saveSnapshotSeconds = Integer.MAX_VALUE;
        shared.perfCallback = NoopPerfCallback.INSTANCE;

        RaftServer server = new RaftServer(own, List.of(shared), new Parts()) {
            @Override
            protected void customReplicateNioServer(NioServerConfig network) {
                network.perfCallback = NoopPerfCallback.INSTANCE;
            }
        };
        server.start();
        group = server.getRaftGroup(GROUP);
    }

    /** It listens at all addresses, so the ports of the nodes must differ. */
    private static int port(Place place) {
        return place.port() + place.number();
    }

    @Override
    public CompletionStage<?> submit(byte[] command) {
        Answer answer = new Answer();
        group.submitLinearTask(new RaftInput(0, null, new ByteArray(command), null, false), answer);
        return answer;
    }

    @Override
    public boolean isLeader() {
        return group.isLeader();
    }

    private static final class Parts extends DefaultRaftFactory {
        @Override
        public StateMachine createStateMachine(RaftGroupConfigEx config) {
            return new IdleMachine();
        }

        @Override
        public Dispatcher createDispatcher(RaftServerConfig server, RaftGroupConfig config) {
            return new Dispatcher("raft", poolFactory, NoopPerfCallback.INSTANCE);
        }
    }

    private static final class Answer extends CompletableFuture<Object> implements RaftCallback {
        @Override
        public void success(long index, Object reply) {
            complete(reply);
        }

        @Override
        public void fail(Throwable failure) {
            completeExceptionally(failure);
        }
    }
}
