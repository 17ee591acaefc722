package io.balsa.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.config.NodeConfig;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.model.Sender;
import io.balsa.platform.MessageSerializer;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ClientReply;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.UncheckedIOException;
import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.Serialization$;
import org.apache.pekko.serialization.SerializationExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With a node's configuration, another process receives exactly what was sent. */
final class WireFormatTest {
    static final ActorTestKit KIT = ActorTestKit.create("wire", config("jackson-cbor"));
    private static final int HEADER = 28;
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

    @ParameterizedTest
    @MethodSource("messages")
    void arterysBuffersGetTheSameBytes(Object message) throws NotSerializableException {
        Serialization wire = SerializationExtension.get(KIT.system());
        ByteBuffer buffer = ByteBuffer.allocateDirect(1 << 20)
                .order(ByteOrder.LITTLE_ENDIAN)
                .position(HEADER);

        Serialization$.MODULE$.withTransportInformation(wire.system(), () -> {
            serializer(KIT).toBinary(message, buffer);
            return buffer;
        });

        assertThat(buffer.flip().position(HEADER)).isEqualTo(ByteBuffer.wrap(encoded(message)));
        assertThat(encoded(wire.deserializeByteBuffer(
                        buffer, serializer(KIT).identifier(), serializer(KIT).manifest(message))))
                .isEqualTo(encoded(message));
    }

    @ParameterizedTest
    @ValueSource(ints = {300, 60_000})
    void entriesThatDoNotFitAreReportedAsArteryExpects(int bytes) {
        assertThatThrownBy(() -> serializer(KIT).toBinary(append(bytes), ByteBuffer.allocate(bytes)))
                .isInstanceOf(BufferOverflowException.class);
    }

    @Test
    void aBufferIsReadStrictly() throws IOException {
        CBORMapper cbor = new CBORMapper();
        ObjectNode fields = (ObjectNode) cbor.readTree(encoded(append(1)));
        fields.remove("leaderCommit");
        ByteBuffer sent = ByteBuffer.wrap(cbor.writeValueAsBytes(cbor.convertValue(fields, Object.class)));

        assertThatThrownBy(() -> serializer(KIT).fromBinary(sent, AppendEntries.Request.class.getName()))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("leaderCommit");
    }

    @Test
    void entriesAreCompressedIfTheUserAsksForIt() {
        Config gzip =
                ConfigFactory.parseString("pekko.serialization.jackson.jackson-cbor.compression.algorithm = gzip");
        ActorTestKit other = ActorTestKit.create("compressing", gzip.withFallback(config("jackson-cbor")));
        ByteBuffer buffer = ByteBuffer.allocate(1000);
        try {
            serializer(other).toBinary(append(60_000), buffer);
        } finally {
            other.shutdownTestKit();
        }

        assertThat(encoded(serializer(KIT).fromBinary(buffer.flip(), AppendEntries.Request.class.getName())))
                .isEqualTo(encoded(append(60_000)));
    }

    private static AppendEntries.Request append(int bytes) {
        Sender sender = new Sender("c", "main", NodeId.of("n1"), NodeId.of("n2"), 1, 0);
        return new AppendEntries.Request(sender, 3, LAST, new byte[bytes], 7, 1, Optional.empty());
    }

    private static MessageSerializer serializer(ActorTestKit kit) {
        return (MessageSerializer) SerializationExtension.get(kit.system()).findSerializerFor(append(0));
    }

    @Test
    void everyKindOfMessageIsTried() {
        Stream<Class<?>> remote = Stream.of(
                Rpc.class, Hello.class, ClientRequest.class, ClientReply.class, AdminRequest.class, AdminReply.class);
        List<Class<?>> tried = messages().<Class<?>>map(Object::getClass).toList();

        assertThat(remote.flatMap(WireFormatTest::kinds))
                .isNotEmpty()
                .allSatisfy(kind -> assertThat(tried).contains(kind));
        assertThat(tried)
                .as("MessageSerializer reads these packages strictly")
                .allMatch(kind -> kind.getName().startsWith("io.balsa.protocol."));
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
            assertThat(sent)
                    .isNotEmpty()
                    .allSatisfy(message ->
                            assertThat(serialization.serialize(message).get()).isEqualTo(encoded(message)));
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
