package io.balsa.protocol;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.balsa.fuzz.Mutations;
import java.io.ByteArrayOutputStream;
import java.io.NotSerializableException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Bytes from other processes, with the name of the class that they claim to be. They become a valid message or none.
 */
final class WireFuzzTest {
    private static final ActorTestKit KIT = ActorTestKit.create("fuzz", quiet(WireFormatTest.config("jackson-cbor")));
    private static final Serialization WIRE = SerializationExtension.get(KIT.system());
    private static final List<Object> MESSAGES = new SampleMessages(KIT).all().toList();

    /** Class names that must never be created from bytes. */
    private static final List<String> FOREIGN =
            List.of("java.util.ArrayList", "io.balsa.protocol.Local$Persisted", "javax.script.ScriptEngineManager");

    private static final int FORMAT = format();

    /**
     * Turns logging off: each refusal would be logged, faster than the log can be written, and would fill the memory.
     */
    private static Config quiet(Config config) {
        return config.withValue("pekko.loglevel", ConfigValueFactory.fromAnyRef("OFF"));
    }

    private static int format() {
        try {
            return WIRE.serializerFor(Hello.class).identifier();
        } catch (NotSerializableException e) {
            throw new AssertionError(e);
        }
    }

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    /** The first byte chooses the class. */
    @MethodSource("seeds")
    @FuzzTest
    void read(byte[] bytes) {
        if (bytes.length == 0) {
            return;
        }
        int kind = Byte.toUnsignedInt(bytes[0]) % (MESSAGES.size() + FOREIGN.size());
        boolean ours = kind < MESSAGES.size();
        String name = ours ? MESSAGES.get(kind).getClass().getName() : FOREIGN.get(kind - MESSAGES.size());
        byte[] body = Arrays.copyOfRange(bytes, 1, bytes.length);
        Object arrived = asArteryReads(body, name);
        if (arrived != null && !(ours && MESSAGES.get(kind).getClass().isInstance(arrived))) {
            throw new IllegalStateException(name + " came out of bytes: " + arrived);
        }
    }

    /** Returns null for bytes that are refused. */
    private static Object asArteryReads(byte[] body, String name) {
        try {
            return WIRE.deserializeByteBuffer(ByteBuffer.wrap(body), FORMAT, name);
        } catch (Exception refused) {
            return null;
        }
    }

    static List<byte[]> seeds() {
        List<byte[]> seeds = new ArrayList<>();
        for (int kind = 0; kind < MESSAGES.size(); kind++) {
            ByteArrayOutputStream seed = new ByteArrayOutputStream();
            seed.write(kind);
            seed.writeBytes(WIRE.serialize(MESSAGES.get(kind)).get());
            seeds.add(seed.toByteArray());
        }
        return seeds;
    }

    @Test
    void nearlyRight() {
        Mutations.feed(getClass(), seeds(), this::read);
    }
}
