package io.balsa.platform;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import io.balsa.InternalApi;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.serialization.ByteBufferSerializer;
import org.apache.pekko.serialization.jackson.JacksonObjectMapperProvider;

/**
 * Pekko's Jackson serializer, which reads Balsa's messages strictly and all others as it always does. Pekko creates it
 * for {@code jackson-cbor} and its siblings, because of balsa-pekko.conf.
 *
 * <p>Balsa cannot have a binding of its own, because released nodes send the ids of these, and Pekko allows one
 * serializer for an id. Nor can it change their settings, because an application in the same actor system reads its
 * messages and stored events with them.
 */
@InternalApi
public final class MessageSerializer extends PekkoInternals.Jackson implements ByteBufferSerializer {
    /** The package of all messages. They are sealed, so no class elsewhere is one. */
    private static final String MESSAGES = "io.balsa.protocol.";

    /** The name of the serializer that reads them, in {@code pekko.actor.serialization-identifiers}. */
    private static final String STRICT = "balsa-messages";

    /** A little more than the depth of any message. */
    private static final int DEEPEST = 32;

    private final PekkoInternals.Jackson strict;
    private final FrequentMessages frequent;
    private final boolean compresses;

    /** Called by Pekko. */
    public MessageSerializer(ExtendedActorSystem system, String binding) {
        super(system, binding, JacksonObjectMapperProvider.get(system).getOrCreate(binding, format(binding)));
        ObjectMapper own = JacksonObjectMapperProvider.get(system).create(binding, format(binding));
        strict = new PekkoInternals.Jackson(system, STRICT, makeStrict(own));
        frequent = new FrequentMessages(mapper(), own);
        compresses = !JacksonObjectMapperProvider.configForBinding(
                        binding, system.settings().config())
                .getString("compression.algorithm")
                .equals("off");
    }

    /** Pekko's default is JSON, also for {@code jackson-cbor-264}. */
    private static Optional<JsonFactory> format(String binding) {
        return binding.equals("jackson-cbor") ? Optional.of(new CBORFactory()) : Optional.empty();
    }

    /**
     * A number, a switch or a text that is null or missing is an error. Otherwise it would be read as 0 (term 0) or
     * false (vote not granted), or cause a failure elsewhere. Only fields with an Optional type may be missing, and
     * those of a newer version are ignored.
     */
    private static ObjectMapper makeStrict(ObjectMapper mapper) {
        StreamReadConstraints.Builder limits =
                mapper.getFactory().streamReadConstraints().rebuild();
        mapper.getFactory()
                .setStreamReadConstraints(limits.maxNestingDepth(DEEPEST).build());
        return mapper.enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) {
        return manifest.startsWith(MESSAGES)
                ? strict.fromBinary(CompressedMessages.limited(bytes), manifest)
                : super.fromBinary(bytes, manifest);
    }

    @Override
    public Object fromBinary(ByteBuffer buffer, String manifest) {
        if (FrequentMessages.isOne(buffer, manifest)) {
            return frequent.read(buffer, manifest);
        }
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return fromBinary(bytes, manifest);
    }

    @Override
    public void toBinary(Object message, ByteBuffer buffer) {
        if (FrequentMessages.isOne(message) && !compresses) {
            frequent.write(message, buffer);
        } else {
            buffer.put(toBinary(message));
        }
    }

    /** Creates Jackson's reader and writer for a message. Jackson would create each at its first use, which is slow. */
    public void warmUp(Class<?> message) {
        mapper().writerFor(message);
        strict.mapper().readerFor(message);
    }
}
