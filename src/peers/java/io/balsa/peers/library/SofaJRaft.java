package io.balsa.peers.library;

import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import io.balsa.peers.run.Place;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** SOFAJRaft with its defaults: Bolt between the nodes, and a log in RocksDB that is synced. */
public final class SofaJRaft implements Library {
    private final Node node;

    public SofaJRaft(Place place) {
        NodeOptions options = new NodeOptions();
        options.setInitialConf(JRaftUtils.getConfiguration(place.join(",", peer -> id(peer).toString())));
        options.setFsm(new NoState());
        options.setLogUri(place.folder().resolve("log").toString());
        options.setRaftMetaUri(place.folder().resolve("meta").toString());
        node = new RaftGroupService("compare", id(place), options).start();
    }

    /** It listens at all addresses, so the ports of the nodes must differ. */
    private static PeerId id(Place place) {
        return new PeerId(place.host(), place.port() + place.number());
    }

    @Override
    public CompletionStage<?> submit(byte[] command) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        node.apply(new Task(ByteBuffer.wrap(command), status -> {
            if (status.isOk()) {
                done.complete(null);
            } else {
                done.completeExceptionally(new IOException(status.getErrorMsg()));
            }
        }));
        return done;
    }

    @Override
    public boolean isLeader() {
        return node.isLeader();
    }

    private static final class NoState extends StateMachineAdapter {
        @Override
        public void onApply(Iterator entries) {
            for (; entries.hasNext(); entries.next()) {
                if (entries.done() != null) {
                    entries.done().run(Status.OK());
                }
            }
        }
    }
}
