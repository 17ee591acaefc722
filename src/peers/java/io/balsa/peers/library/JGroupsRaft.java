package io.balsa.peers.library;

import io.balsa.peers.run.Place;
import java.io.DataInput;
import java.io.DataOutput;
import java.util.concurrent.CompletionStage;
import org.jgroups.JChannel;
import org.jgroups.raft.RaftHandle;
import org.jgroups.raft.StateMachine;

/** jgroups-raft over TCP, with its log in files. Syncing and TCP_NODELAY are off by default, and on here. */
public final class JGroupsRaft implements Library {
    private final RaftHandle raft;

    public JGroupsRaft(Place place) throws Exception {
        System.setProperty("node.host", place.host());
        System.setProperty("node.port", Integer.toString(place.port()));
        System.setProperty("node.hosts", place.join(",", peer -> peer.host() + "[" + peer.port() + "]"));
        System.setProperty("node.id", place.id());
        System.setProperty("node.folder", place.folder().toString());
        JChannel channel = new JChannel("jgroups.xml").name(place.id());
        raft = new RaftHandle(channel, new NoState());
        raft.raft().logUseFsync(true);
        channel.connect("compare");
    }

    @Override
    public CompletionStage<?> submit(byte[] command) throws Exception {
        return raft.setAsync(command, 0, command.length);
    }

    @Override
    public boolean isLeader() {
        return raft.isLeader() && raft.channel().view().size() == 3;
    }

    private static final class NoState implements StateMachine {
        private static final byte[] NOTHING = {};

        @Override
        public byte[] apply(byte[] data, int offset, int length, boolean serializeResponse) {
            return NOTHING;
        }

        @Override
        public void readContentFrom(DataInput in) {}

        @Override
        public void writeContentTo(DataOutput out) {}
    }
}
