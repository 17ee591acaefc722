package io.balsa.config;

import com.typesafe.config.ConfigOrigin;
import io.balsa.model.ByteSize;
import io.balsa.model.PeerAddress;
import java.time.Duration;
import java.util.Optional;

/** Checks whether values that are valid on their own fit together. Skips values that could not be read. */
final class CrossChecks {
    private static final String HEARTBEAT = "raft.heartbeat-interval";
    private static final String ELECTION_MIN = "raft.election-timeout.min";
    private static final String ELECTION_MAX = "raft.election-timeout.max";
    private static final String COMMAND = "raft.max-command-size";
    private static final String BATCH = "raft.replication.max-batch-size";
    private static final String CHUNK = "raft.snapshot.chunk-size";
    private static final String PENDING = "raft.max-pending";
    private static final String UNSYNCED = "raft.storage.max-unsynced";
    private static final String LARGE_FRAME = "pekko.remote.artery.advanced.maximum-large-frame-size";

    /** Upper estimate of the bytes that a message adds to its command: paths, class names, ids. */
    private static final long ENVELOPE = 16 * 1024;

    private final ConfigReader configReader;

    private CrossChecks(ConfigReader configReader) {
        this.configReader = configReader;
    }

    static void check(ConfigReader configReader, Settings settings) {
        CrossChecks crossChecks = new CrossChecks(configReader);
        crossChecks.timing(settings.timing());
        crossChecks.sizes(settings);
        configReader.count("raft.link.max-connections", 100_000);
        configReader.size("raft.link.max-incomplete-size", 64 * 1024, 1L << 40);
    }

    /** Checks the HTTP settings. The node's own port and the HTTP port are on the same host, so they must differ. */
    static void check(ConfigReader configReader, Settings settings, HttpSettings http) {
        boolean same = PeerAddress.isFull(String.valueOf(settings.address()))
                && PeerAddress.parse(settings.address()).port() == http.port();
        if (same && http.enabled()) {
            configReader.reject("raft.http.port", "is the port of the node's own address in raft.peers");
        }
        CrossChecks.access(configReader, http.access());
        HttpSettings.Limits of = http.limits();
        Value streams = new Value("raft.http.max-event-streams", of.eventStreams());
        Value connections = new Value("raft.http.max-connections", of.connections());
        new CrossChecks(configReader).require(of.eventStreams() <= of.connections(), streams, "at most", connections);
    }

    /** Refuses a request to protect reads where no client could authenticate. */
    private static void access(ConfigReader configReader, HttpSettings.Access access) {
        String key = "raft.http.protect-reads";
        if (access.readers() && !access.asks() && configReader.origin(key).isPresent() && configReader.usable(key)) {
            configReader.reject(key, "needs a raft.tls.secret-file, a raft.http.token-file, or raft.http.tls = on");
        }
    }

    private void timing(Settings.Timing timing) {
        Value min = new Value(ELECTION_MIN, timing.electionMin());
        boolean often = timing.heartbeat().multipliedBy(3).compareTo(timing.electionMin()) <= 0;
        require(often, new Value(HEARTBEAT, timing.heartbeat()), "at most a third of", min);
        boolean range = timing.electionMax().compareTo(timing.electionMin()) > 0;
        require(range, new Value(ELECTION_MAX, timing.electionMax()), "more than", min);
    }

    private void sizes(Settings settings) {
        long frame = configReader.read(LARGE_FRAME, ValueType.SIZE);
        long command = settings.limits().maxCommandBytes();
        // What a command has stored must fit into an answer, which may have one envelope less than a frame.
        fitsIntoFrame(COMMAND, command, 2 * ENVELOPE, frame);
        fitsIntoFrame(CHUNK, settings.snapshots().chunkBytes(), ENVELOPE, frame);
        fitsIntoFrame(BATCH, settings.replication().maxBatchBytes(), ENVELOPE, frame);
        fitsOneCommand(PENDING, settings.limits().maxPendingBytes(), command);
        fitsOneCommand(UNSYNCED, settings.storage().maxUnsyncedBytes(), command);
    }

    private void fitsIntoFrame(String key, long bytes, long spare, long frame) {
        String room = "at least " + ByteSize.exact(spare) + " less than";
        require(bytes + spare <= frame, new Value(key, bytes), room, new Value(LARGE_FRAME, frame));
    }

    private void fitsOneCommand(String key, long bytes, long command) {
        require(bytes >= command, new Value(key, bytes), "at least", new Value(COMMAND, command));
    }

    private void require(boolean fulfilled, Value value, String relation, Value other) {
        if (!fulfilled && configReader.usable(value.key(), other.key())) {
            String rule = " must be " + relation + " " + other.key() + " (" + other.shown() + ")";
            Optional<ConfigOrigin> place = configReader.origin(value.key()).or(() -> configReader.origin(other.key()));
            configReader.add(place, value.key() + " " + value.shown() + rule);
        }
    }

    private record Value(String key, Object value) {
        String shown() {
            if (value instanceof Duration duration) {
                return ValueType.showDuration(duration);
            }
            return value instanceof Long bytes ? ByteSize.exact(bytes) : value.toString();
        }
    }
}
