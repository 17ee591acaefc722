package io.balsa.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.config.NodeConfig;
import io.balsa.model.EntryId;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ClientReply;
import java.io.NotSerializableException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With a node's configuration, another process receives exactly what was sent. */
final class WireFormatTest {
    static final ActorTestKit KIT = ActorTestKit.create("wire", config("jackson-cbor"));
    private static final EntryId LAST = new EntryId(7, 3);

    static Stream<Object> messages() {
        return new SampleMessages(KIT).all();
    }

    @ParameterizedTest
    @MethodSource("messages")
    void arrivesAsItWasSent(Object message) {
        Object arrived = KIT.serializationTestKit().verifySerialization(message, false);

        assertThat(arrived)
                .usingRecursiveComparison()
                .withEqualsForType(Object::equals, probe().getClass())
                .isEqualTo(message);
    }

    @Test
    void everyKindOfMessageIsTried() {
        Stream<Class<?>> remote = Stream.of(
                Rpc.class, Hello.class, ClientRequest.class, ClientReply.class, AdminRequest.class, AdminReply.class);
        List<Class<?>> tried = messages().<Class<?>>map(Object::getClass).toList();

        assertThat(remote.flatMap(WireFormatTest::kinds)).isNotEmpty().allSatisfy(kind -> assertThat(tried)
                .contains(kind));
        assertThat(tried).as("MessageSerializer reads these packages strictly").allMatch(kind -> kind.getName()
                .startsWith("io.balsa.protocol."));
    }

    @Test
    void oneServersPartsCannotBeAddressedFromOutside() {
        Local local = new Local.Persisted(1, LAST);

        assertThatThrownBy(() -> KIT.serializationTestKit().verifySerialization(local, false))
                .hasMessageContaining("Persisted");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "{\"sender\":null,\"term\":null,\"granted\":null}",
                "{\"sender\":null,\"term\":1,\"granted\":true}"
            })
    void whatIsMissingIsNeitherZeroNorNull(String json) throws NotSerializableException {
        ActorTestKit readable = ActorTestKit.create("readable", config("jackson-json"));
        try {
            Serialization serialization = SerializationExtension.get(readable.system());
            int format = serialization.serializerFor(RequestVote.Response.class).identifier();
            byte[] sent = json.getBytes(StandardCharsets.UTF_8);

            assertThatThrownBy(() -> serialization
                            .deserialize(sent, format, RequestVote.Response.class.getName())
                            .get())
                    .hasMessageContaining("RequestVote$Response");
        } finally {
            readable.shutdownTestKit();
        }
    }

    /** An application's actor system may contain all of Pekko's modules, and a server of ours. */
    @Test
    void serversWithAllOfPekkosModulesSendTheSameBytes() {
        Config all = ConfigFactory.defaultReference().withOnlyPath("pekko.serialization.jackson.jackson-modules");
        ActorTestKit other = ActorTestKit.create("others", all.withFallback(config("jackson-cbor")));
        try {
            Serialization serialization = SerializationExtension.get(other.system());
            List<Object> sent = messages().filter(Rpc.class::isInstance).toList();
            assertThat(sent).isNotEmpty().allSatisfy(message -> assertThat(
                            serialization.serialize(message).get())
                    .isEqualTo(encoded(message)));
        } finally {
            other.shutdownTestKit();
        }
    }

    private static Stream<Class<?>> kinds(Class<?> type) {
        return type.isSealed()
                ? Arrays.stream(type.getPermittedSubclasses()).flatMap(WireFormatTest::kinds)
                : Stream.of(type);
    }

    private static <T> ActorRef<T> probe() {
        return KIT.<T>createTestProbe().getRef();
    }

    /**
     * Encodes a message with the system that the actors in {@link #messages} belong to, because no other system can.
     */
    static byte[] encoded(Object message) {
        return SerializationExtension.get(KIT.system()).serialize(message).get();
    }

    /** A node's configuration, but with any free port. */
    static Config config(String serializer) {
        Config node = ConfigFactory.parseMap(Map.of(
                "raft.serializer", serializer,
                "raft.cluster-id", "c",
                "raft.node-id", "n1",
                "raft.peers.n1", "pekko://wire@127.0.0.1:7000/user/raft"));
        return ConfigFactory.parseMap(Map.of("pekko.remote.artery.canonical.port", 0))
                .withFallback(NodeConfig.of(node).actorSystemConfig());
    }
}
