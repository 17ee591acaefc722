package io.balsa.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Bytes from other processes become messages and no other objects, whatever class they name. */
final class AllowedClassesTest {
    /** The id of Java serialization in Pekko. */
    private static final int JAVA = 1;

    private static final ActorTestKit KIT = ActorTestKit.create("allowed", WireFormatTest.config("jackson-json"));
    private static final Serialization WIRE = SerializationExtension.get(KIT.system());

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Test
    void javaSerializationIsOff() throws Exception {
        ByteArrayOutputStream sent = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(sent)) {
            out.writeObject(new ArrayList<>(List.of("x")));
        }

        assertThat(KIT.system().settings().config().getBoolean("pekko.actor.allow-java-serialization"))
                .isFalse();
        assertThat(WIRE.deserialize(sent.toByteArray(), JAVA, "").isFailure()).isTrue();
        assertThat(WIRE.serialize(new ArrayList<>(List.of("x"))).isFailure()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "java.util.ArrayList",
                "java.util.LinkedHashMap",
                "javax.script.ScriptEngineManager",
                "com.sun.rowset.JdbcRowSetImpl",
                "io.balsa.protocol.Local$Persisted",
                "io.balsa.config.Settings",
            })
    void noOtherClassIsMadeOfBytes(String name) throws Exception {
        int format = WIRE.serializerFor(Hello.class).identifier();
        byte[] sent = "{}".getBytes(StandardCharsets.UTF_8);

        assertThatThrownBy(() -> WIRE.deserialize(sent, format, name).get()).hasMessageContaining(name);
    }

    /** Pekko's own limit is off here, as in the versions that have none. */
    @Test
    void aFewCompressedBytesCannotFillTheHeap() throws Exception {
        byte[] large = gzip(new byte[17 << 20]);
        byte[] largeLz4 =
                ByteBuffer.allocate(16).putInt(0x87d96df6).putInt(17 << 20).array();

        assertThatThrownBy(() -> readHello(large)).hasMessageContaining("more than 16 MiB");
        assertThatThrownBy(() -> readHello(largeLz4)).hasMessageContaining("more than 16 MiB");
        assertThatThrownBy(() -> readHello(gzip(largeLz4))).hasMessageContaining("more than 16 MiB");
        assertThatThrownBy(() -> readHello(gzip(large))).hasMessageContaining("compressed twice");
    }

    private static Object readHello(byte[] bytes) throws IOException {
        return WIRE.deserialize(bytes, WIRE.serializerFor(Hello.class).identifier(), Hello.class.getName())
                .get();
    }

    private static byte[] gzip(byte[] bytes) throws IOException {
        ByteArrayOutputStream sent = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(sent)) {
            out.write(bytes);
        }
        return sent.toByteArray();
    }

    @Test
    void aMessageMayNotBeNestedDeeperThanTheDeepestKind() throws Exception {
        int format = WIRE.serializerFor(Hello.class).identifier();
        byte[] deep = ("{\"extra\":" + "[".repeat(100) + "]".repeat(100) + "}").getBytes(StandardCharsets.UTF_8);

        assertThatThrownBy(() ->
                        WIRE.deserialize(deep, format, Hello.class.getName()).get())
                .hasMessageContaining("nesting depth");
    }
}
