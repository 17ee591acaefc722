package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.protocol.Subscription;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Jackson's serializers in an application's actor system are strict for Balsa's messages, and unchanged for its own.
 * The parameters are the ids of these serializers.
 */
@Tag("long")
final class SharedSerializersTest {
    private static final int CBOR = 33;
    private static final String JACKSON = "pekko.serialization.jackson";
    private static final Config APPLICATION = ConfigFactory.parseString("""
            pekko.actor.provider = local
            pekko.actor.serialization-bindings."io.balsa.config.SharedSerializersTest$ItemAdded" = jackson-json
            """).withFallback(ConfigFactory.load());

    private static final ActorTestKit PLAIN = ActorTestKit.create("plain", APPLICATION);
    private static final ActorTestKit SHARED = ActorTestKit.create("shared", PekkoSettings.complete(APPLICATION));
    private static final Object DEEP =
            Stream.<Object>iterate("x", List::of).skip(100).findFirst().orElseThrow();

    record ItemAdded(String item, Object details, int discount) {}

    @AfterAll
    static void stop() {
        PLAIN.shutdownTestKit();
        SHARED.shutdownTestKit();
    }

    @ParameterizedTest
    @ValueSource(ints = {31, 32, CBOR})
    void anOldADeepAndALargeEventAreReadAsInPlainPekko(int id) throws IOException {
        List<byte[]> events = List.of(
                encode(id, Map.of("item", "tea")),
                encode(id, Map.of("item", "tea", "details", DEEP, "discount", 1)),
                gzip(encode(id, Map.of("item", "x".repeat(17 << 20), "details", "", "discount", 1))));

        for (byte[] event : events) {
            assertThat(read(SHARED, id, event, ItemAdded.class).equals(read(PLAIN, id, event, ItemAdded.class)))
                    .isTrue();
        }
    }

    @Test
    void anEventIsWrittenAsInPlainPekko() {
        ItemAdded compressed = new ItemAdded("x".repeat(100_000), null, 0);

        assertThat(of(SHARED).serialize(compressed).get())
                .isEqualTo(of(PLAIN).serialize(compressed).get());
    }

    @ParameterizedTest
    @ValueSource(ints = {31, 32, CBOR})
    void aMessageOfBalsaIsReadStrictly(int id) throws IOException {
        Class<?> type = Subscription.Processed.class;
        byte[] empty = encode(id, Map.of());
        byte[] deep = encode(id, Map.of("extra", DEEP));
        byte[] large = gzip(new byte[17 << 20]);

        assertThatThrownBy(() -> read(SHARED, id, empty, type)).hasMessageContaining("FAIL_ON_NULL");
        assertThatThrownBy(() -> read(SHARED, id, deep, type)).hasMessageContaining("nesting depth");
        assertThatThrownBy(() -> read(SHARED, id, large, type)).hasMessageContaining("more than 16 MiB");
    }

    @Test
    void jacksonsSettingsAndTheOrderOfItsModulesStay() {
        List<String> modules = Stream.concat(Stream.of("shop.Optionals"), RequiredPekkoEntries.MODULES.stream())
                .toList();
        Config own = ConfigFactory.parseMap(Map.of(RequiredPekkoEntries.JACKSON_MODULES, modules))
                .withFallback(APPLICATION);

        assertThat(PekkoSettings.complete(own).getObject(JACKSON)).isEqualTo(own.getObject(JACKSON));
    }

    private static Serialization of(ActorTestKit kit) {
        return SerializationExtension.get(kit.system());
    }

    private static Object read(ActorTestKit kit, int id, byte[] bytes, Class<?> type) {
        return of(kit).deserialize(bytes, id, type.getName()).get();
    }

    private static byte[] encode(int id, Map<String, ?> fields) throws IOException {
        return (id == CBOR ? new ObjectMapper(new CBORFactory()) : new ObjectMapper()).writeValueAsBytes(fields);
    }

    private static byte[] gzip(byte[] bytes) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
            out.write(bytes);
        }
        return packed.toByteArray();
    }
}
