package io.balsa.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.balsa.released.Release;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * While a cluster is upgraded node by node, nodes and clients of two versions exchange messages. This version must read
 * what a released version sends, and still send everything that the released version needs.
 */
final class ReleasedMessagesTest {
    private static final ActorTestKit KIT = ActorTestKit.create("today", WireFormatTest.config("jackson-cbor"));
    private static final Serialization WIRE = SerializationExtension.get(KIT.system());

    /** The last release reads this message, but only older clients send it. */
    private static final String NEVER_SENT = "io.balsa.protocol.ClientRequest$Bundle";

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    static Stream<Arguments> messages() throws IOException {
        Release release = Release.last();
        return SentMessage.of(release).stream()
                .filter(sent -> !NEVER_SENT.equals(name(sent)))
                .map(sent -> Arguments.of(release, sent));
    }

    @ParameterizedTest(name = "{1} of {0}")
    @MethodSource("messages")
    void isReadAndSentWithAllThatItHad(Release release, SentMessage sent) throws IOException {
        Object message = read(release, sent);

        SentMessage today = SentMessage.of(message, sent.serializer(), WIRE);

        assertThat(name(today))
                .as("the name of %s on the wire, the only one that %s knows", message.getClass(), release)
                .isEqualTo(name(sent));
        assertThat(lost(name(sent), tree(sent), tree(today)))
                .as("what nodes of %s need and are not sent: keep its name on the wire with @JsonProperty", release)
                .isEmpty();
    }

    private static Object read(Release release, SentMessage sent) throws IOException {
        try {
            return WIRE.deserializeByteBuffer(ByteBuffer.wrap(sent.bytes()), sent.serializer(), sent.manifest());
        } catch (Exception e) {
            return fail(advice(release, sent), e);
        }
    }

    private static String advice(Release release, SentMessage sent) throws IOException {
        String name = name(sent);
        List<String> fields = new ArrayList<>();
        tree(sent).fieldNames().forEachRemaining(fields::add);
        try {
            fields.removeAll(fields(Class.forName(name)));
        } catch (ClassNotFoundException gone) {
            return "message " + name + " is gone: its class name is its name on the wire, and nodes of " + release
                    + " know no other";
        }
        return fields.isEmpty()
                ? name + " as nodes of " + release + " send it is not read: a field that it lacks needs a default"
                : name + " no longer has " + fields + ": nodes of " + release
                        + " need it; keep its name on the wire with @JsonProperty";
    }

    /** The field names that a message has on the wire today. */
    private static List<String> fields(Class<?> message) {
        ObjectMapper mapper = new ObjectMapper();
        BeanDescription today = mapper.getSerializationConfig().introspect(mapper.constructType(message));
        return today.findProperties().stream()
                .map(BeanPropertyDefinition::getName)
                .toList();
    }

    /** The class name, without the version that Pekko appends when there is a migration. */
    private static String name(SentMessage sent) {
        return sent.manifest().split("#", 2)[0];
    }

    private static JsonNode tree(SentMessage sent) throws IOException {
        return (sent.isJson() ? new ObjectMapper() : new CBORMapper()).readTree(sent.bytes());
    }

    /** The fields that are missing or have another value. New fields do not matter. */
    private static List<String> lost(String path, JsonNode sent, JsonNode today) {
        if (sent.isObject() && today.isObject()) {
            return sent.properties().stream()
                    .flatMap(field ->
                            lost(path + "." + field.getKey(), field.getValue(), today.path(field.getKey())).stream())
                    .toList();
        }
        if (sent.isArray() && sent.size() == today.size()) {
            return IntStream.range(0, sent.size())
                    .boxed()
                    .flatMap(i -> lost(path + "[" + i + "]", sent.get(i), today.get(i)).stream())
                    .toList();
        }
        return sent.equals(today) ? List.of() : List.of(path + " was " + sent + " and is " + today);
    }
}
