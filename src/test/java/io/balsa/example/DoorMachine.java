package io.balsa.example;

import io.balsa.machine.SessionMachine;
import io.balsa.machine.Watchable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** Locks by name. Each grant has a fence, larger than those of all grants before: the index of its command. */
public final class DoorMachine implements SessionMachine, Watchable {
    private static final int MOST_BYTES = 1_000;

    private final Map<String, Grant> grants = new TreeMap<>();

    private record Grant(String owner, long session, long fence) {}

    /** {@code acquire LOCK OWNER} or {@code release LOCK}. */
    @Override
    public byte[] apply(Origin origin, byte[] command) {
        if (origin.session() == 0 || command.length > MOST_BYTES) {
            return bytes("what?");
        }
        String[] words = text(command).split(" ", -1);
        if (words.length == 3 && words[0].equals("acquire")) {
            return bytes(acquire(words[1], new Grant(words[2], origin.session(), origin.index())));
        }
        if (words.length == 2 && words[0].equals("release")) {
            return bytes(release(words[1], origin.session()));
        }
        return bytes("what?");
    }

    private String acquire(String lock, Grant wanted) {
        Grant grant = grants.computeIfAbsent(lock, free -> wanted);
        return grant.session() == wanted.session() ? "granted " + grant.fence() : "held by " + grant.owner();
    }

    private String release(String lock, long session) {
        Grant grant = grants.get(lock);
        if (grant == null || grant.session() != session) {
            return "not yours";
        }
        grants.remove(lock);
        return "released";
    }

    /** Who holds the lock of this name. */
    @Override
    public byte[] query(byte[] lock) {
        Grant grant = grants.get(text(lock));
        return bytes(grant == null ? "free" : "held by " + grant.owner());
    }

    /** The owner has closed its session, or has died. */
    @Override
    public void sessionEnded(Origin origin) {
        grants.values().removeIf(grant -> grant.session() == origin.session());
    }

    @Override
    public boolean isHolder(long session) {
        return grants.values().stream().anyMatch(grant -> grant.session() == session);
    }

    /** Only sessions expire here. */
    @Override
    public long nextExpiry() {
        return NEVER;
    }

    @Override
    public void expire(Origin origin) {}

    /** A client that waits gets its answer when the lock is free. */
    @Override
    public BooleanSupplier readyFor(byte[] lock) {
        String name = text(lock);
        return () -> !grants.containsKey(name);
    }

    @Override
    public void snapshot(OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        data.writeInt(grants.size());
        for (Map.Entry<String, Grant> entry : grants.entrySet()) {
            data.writeUTF(entry.getKey());
            data.writeUTF(entry.getValue().owner());
            data.writeLong(entry.getValue().session());
            data.writeLong(entry.getValue().fence());
        }
        data.flush();
    }

    @Override
    public void restore(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        Map<String, Grant> saved = new TreeMap<>();
        for (int left = data.readInt(); left > 0; left--) {
            saved.put(data.readUTF(), new Grant(data.readUTF(), data.readLong(), data.readLong()));
        }
        grants.clear();
        grants.putAll(saved);
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
