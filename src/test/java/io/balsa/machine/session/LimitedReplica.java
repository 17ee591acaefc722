package io.balsa.machine.session;

import io.balsa.coordination.CoordinationMachines;
import io.balsa.kv.KeyValueMachine;
import io.balsa.kv.KvCommand;
import io.balsa.lock.protocol.LockCommand;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.StateMachine;
import io.balsa.machine.codec.StateHash;
import io.balsa.model.Configuration;
import io.balsa.model.Decisions;
import io.balsa.model.MachineAddress;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.protocol.SessionList;
import io.balsa.protocol.reply.Alarm;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Status;
import io.balsa.protocol.reply.RefusedCommand;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The sessions and the machines of a node, to which a test applies entries. Each entry takes a millisecond. */
public final class LimitedReplica {
    private final NamedMachines machines;
    private final Sessions sessions;
    private final Map<Long, Long> sequences = new HashMap<>();
    private final int maxSessions;
    private Configuration configuration;
    private long index;

    public LimitedReplica(int level, long quota, int maxSessions) {
        this(new KeyValueMachine(), level, quota, maxSessions);
    }

    public LimitedReplica(StateMachine main, int level, long quota, int maxSessions) {
        this.machines = CoordinationMachines.beside(main);
        this.sessions = new Sessions(HostedMachine.of(machines));
        this.maxSessions = maxSessions;
        configure(level, quota);
    }

    public void configure(int level, long quota) {
        configuration = Configuration.of(new TreeMap<>(Map.of(NodeId.of("n"), "pekko://raft@n:1/user/raft")))
                .atFormatLevel(level)
                .with(Decisions.NONE.withQuota(quota));
        machines.formatLevel(level, index);
        sessions.use(configuration);
    }

    /** Returns another replica, which has restored a snapshot of this one. */
    public LimitedReplica restored() throws IOException {
        LimitedReplica copy = new LimitedReplica(
                configuration.formatLevel(), configuration.decisions().quotaBytes(), maxSessions);
        copy.install(this);
        return copy;
    }

    /** Replaces the state by a snapshot of another replica. */
    public void install(LimitedReplica source) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        source.sessions.freeze().write(out);
        source.machines.snapshot(out);
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(out.toByteArray()));
        sessions.read(in);
        machines.restore(in);
        sequences.putAll(source.sequences);
        index = source.index;
    }

    public Sessions sessions() {
        return sessions;
    }

    /** Returns the id of a new session; 0 if there is no room. */
    public long open() {
        begin();
        return sessions.open(index, new Payload.OpenSession(index, maxSessions, 8192, 1 << 30, 64 << 20)) ? index : 0;
    }

    public void close(long session) {
        begin();
        sessions.close(session);
    }

    /** Applies a command with the next sequence of the session, and acknowledges no reply. */
    public CommandResult apply(long session, byte[] command) {
        return apply(session, sequences.merge(session, 1L, Long::sum), command);
    }

    public CommandResult apply(long session, long sequence, byte[] command) {
        begin();
        return sessions.apply(new Payload.Command(session, sequence, 0, command));
    }

    /** Applies a command, and returns {@code DONE}, the cause of its refusal, or another status. */
    public String outcome(long session, byte[] command) {
        CommandResult result = apply(session, command);
        return refusal(result)
                .map(refused -> refused.cause().name())
                .orElse(result.status().name());
    }

    public List<String> alarms() {
        return sessions.usage().alarms().stream().map(Alarm::name).toList();
    }

    public SessionList list(SessionList.Query query) {
        return SessionList.decode(sessions.query(query.encode()));
    }

    public static Optional<RefusedCommand> refusal(CommandResult result) {
        return RefusedCommand.in(
                new ClientReply.Submitted(
                        0, new Status[] {result.status()}, new long[1], new byte[][] {result.reply()}),
                0);
    }

    /** Returns a hash that is equal on all replicas that have applied the same entries. */
    public static long hashOf(Sessions sessions) {
        StateHash hash = new StateHash();
        try {
            sessions.write(new DataOutputStream(hash));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return hash.value();
    }

    public static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    public static byte[] put(String key, int size) {
        return new KvCommand.Put(bytes(key), new byte[size]).encode();
    }

    public static byte[] ephemeral(String key) {
        return new KvCommand.PutExpiring(bytes(key), 0, new byte[1]).encode();
    }

    public static byte[] acquire(String name) {
        return lock(new LockCommand.Acquire(name, 1, 1, 1, true, bytes("me")));
    }

    public static byte[] lock(LockCommand command) {
        return MachineAddress.put(CoordinationMachines.LOCKS, command.encode());
    }

    private void begin() {
        index++;
        sessions.begin(index, index);
    }
}
