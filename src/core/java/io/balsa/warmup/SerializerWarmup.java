package io.balsa.warmup;

import io.balsa.platform.MessageSerializer;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Hello;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.Rpc;
import io.balsa.protocol.Subscription;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ClientReply;
import java.io.NotSerializableException;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;

/**
 * Creates Jackson's readers and writers for all messages between processes. Jackson would create each at its first use,
 * which is slow.
 */
final class SerializerWarmup {
    private SerializerWarmup() {}

    /** Creates them for one actor system. Each system has its own. */
    static void warmUp(ActorSystem system) throws NotSerializableException {
        if (SerializationExtension.get(system).serializerFor(Hello.class) instanceof MessageSerializer serializer) {
            all().forEach(serializer::warmUp);
        }
    }

    /**
     * Returns a function that encodes and decodes the messages between servers with the serializers of a node. The
     * messages of a client stay as they are, because their actor refs belong to another actor system.
     */
    static UnaryOperator<RaftMessage> wireOf(ActorSystem node) {
        Serialization serialization = SerializationExtension.get(node);
        return message -> message instanceof Rpc ? copy(message, serialization) : message;
    }

    private static RaftMessage copy(RaftMessage message, Serialization serialization) {
        byte[] bytes = serialization.serialize(message).get();
        Serializer serializer = serialization.findSerializerFor(message);
        String manifest = Serializers.manifestFor(serializer, message);
        return (RaftMessage) serialization
                .deserialize(bytes, serializer.identifier(), manifest)
                .get();
    }

    static Stream<Class<?>> all() {
        return Stream.of(
                        Rpc.class,
                        Hello.class,
                        ClientRequest.class,
                        ClientReply.class,
                        AdminRequest.class,
                        AdminReply.class,
                        Subscription.Deliver.class,
                        Subscription.Processed.class)
                .flatMap(SerializerWarmup::messagesOf);
    }

    private static Stream<Class<?>> messagesOf(Class<?> message) {
        return message.isSealed()
                ? Stream.of(message.getPermittedSubclasses()).flatMap(SerializerWarmup::messagesOf)
                : Stream.of(message);
    }
}
