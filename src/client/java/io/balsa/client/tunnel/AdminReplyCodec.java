package io.balsa.client.tunnel;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import io.balsa.machine.codec.ByteReader;
import io.balsa.machine.codec.ByteWriter;
import io.balsa.protocol.reply.AdminReply;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;

/** An admin reply in a tunnel is the name of its record and JSON, so it may grow as it does between nodes. */
final class AdminReplyCodec {
    private AdminReplyCodec() {}

    /** A class of its own, so that other requests never wait for Jackson to start. */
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

    /** An answer that cannot be read fails its own request, and no other. */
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
