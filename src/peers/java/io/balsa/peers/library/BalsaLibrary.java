package io.balsa.peers.library;

import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.machine.StateMachine;
import io.balsa.peers.run.Place;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.CompletionStage;

/** Balsa with its default settings. Unlike those of the other libraries, its commands have sessions. */
public final class BalsaLibrary implements Library {
    private final Raft raft;

    public BalsaLibrary(Place place) {
        raft = Raft.start(ConfigFactory.load(ConfigFactory.parseString(place.hocon())), new NoState());
    }

    @Override
    public CompletionStage<?> submit(byte[] command) {
        return raft.submit(command);
    }

    @Override
    public boolean isLeader() {
        return raft.isLeader();
    }

    /** A state machine that does nothing. */
    public static final class NoState implements StateMachine {
        private static final byte[] NOTHING = {};

        @Override
        public byte[] apply(long index, byte[] command) {
            return NOTHING;
        }

        @Override
        public byte[] query(byte[] query) {
            return NOTHING;
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }
}
