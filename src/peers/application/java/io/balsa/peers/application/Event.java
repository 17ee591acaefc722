package io.balsa.peers.application;

import io.balsa.peers.run.Plan;
import java.nio.ByteBuffer;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.pekko.serialization.JSerializer;

/** The time of its creation, followed by random bytes, which no journal can compress. */
public final class Event {
    private final byte[] bytes;

    private Event(byte[] bytes) {
        this.bytes = bytes;
    }

    static Event create() {
        byte[] bytes = new byte[Plan.SIZE];
        ThreadLocalRandom.current().nextBytes(bytes);
        ByteBuffer.wrap(bytes).putLong(System.nanoTime());
        return new Event(bytes);
    }

    long ageInNanos() {
        return System.nanoTime() - ByteBuffer.wrap(bytes).getLong();
    }

    /** Stores the bytes as they are. */
    public static final class Serializer extends JSerializer {
        @Override
        public int identifier() {
            return 1001;
        }

        @Override
        public boolean includeManifest() {
            return false;
        }

        @Override
        public byte[] toBinary(Object event) {
            return ((Event) event).bytes;
        }

        @Override
        public Object fromBinaryJava(byte[] bytes, Class<?> manifest) {
            return new Event(bytes);
        }
    }
}
