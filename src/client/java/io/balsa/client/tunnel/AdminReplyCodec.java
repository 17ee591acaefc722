package io.balsa.client.tunnel;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import io.balsa.model.ByteReader;
import io.balsa.model.ByteWriter;
import io.balsa.protocol.reply.AdminReply;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;

/**
 * Encodes an admin reply in a tunnel as the name of its record and JSON. So a reply may get new fields, as it may
 * between nodes.
 */
final class AdminReplyCodec {
    private AdminReplyCodec() {}

    /** Holds the mapper in a class of its own, so that Jackson is loaded only for the first admin reply. */
    private static final class Json {
        static final ObjectMapper MAPPER = JsonMapper.builder()
                .addModule(new Jdk8Module())
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .build();

        private Json() {}
    }

    static void write(AdminReply reply, ByteWriter out) {
        try {
            out.text(reply.getClass().getSimpleName()).bytes(Json.MAPPER.writeValueAsBytes(reply));
        } catch (IOException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** Reads an admin reply. One that cannot be read fails only its own request, and does not end the tunnel. */
    static Frame read(long id, ByteReader<RuntimeException> in) {
        String name = in.text();
        byte[] json = in.bytes();
        Optional<Class<?>> kind = Arrays.stream(AdminReply.class.getPermittedSubclasses())
                .filter(one -> one.getSimpleName().equals(name))
                .findFirst();
        try {
            return kind.isPresent()
                    ? new Frame.Answered(id, (AdminReply) Json.MAPPER.readValue(json, kind.get()))
                    : unreadable(id, "is of a later version");
        } catch (IOException malformed) {
            return unreadable(id, "cannot be read: " + malformed.getMessage());
        }
    }

    private static Frame unreadable(long id, String problem) {
        return new Frame.Failed(id, true, Optional.empty(), "upgrade this client; the node's answer " + problem);
    }
}
