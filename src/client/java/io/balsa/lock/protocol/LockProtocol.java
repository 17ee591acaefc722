package io.balsa.lock.protocol;

import io.balsa.InternalApi;
import io.balsa.model.ByteWriter;
import java.util.List;

/** What clients and nodes must know of the lock machine besides its commands, queries and replies. */
@InternalApi
public final class LockProtocol {
    /** The name under which every node hosts the lock machine. */
    public static final String MACHINE = "balsa.locks";

    /** The names of the elections of readers of events begin with this. */
    public static final String OF_READERS = "balsa.readers/";

    private LockProtocol() {}

    /**
     * Returns the first bytes of each command that must not wait behind other work. A late release holds up the next
     * owner, and a late renewal costs the session all its locks.
     */
    public static List<byte[]> urgentPrefixes() {
        return List.of(prefixOf(LockKinds.RELEASE), prefixOf(LockKinds.RENEW), releaseForPrefix());
    }

    /** Returns the first bytes of a {@link LockCommand.ReleaseFor}. */
    public static byte[] releaseForPrefix() {
        return prefixOf(LockKinds.RELEASE_FOR);
    }

    private static byte[] prefixOf(byte kind) {
        return ByteWriter.ofKind(kind).end();
    }
}
