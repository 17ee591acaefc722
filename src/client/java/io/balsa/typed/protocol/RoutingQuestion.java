package io.balsa.typed.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.InternalApi;
import io.balsa.model.Bytes;
import java.util.Optional;

/**
 * The query that asks a state machine for the routing key of a request, for clients that lack its records. If there is
 * none, the reply is that of an {@link Explanation}.
 */
@InternalApi
public record RoutingQuestion(Explanation about) {
    private static final byte[] QUERY = "balsa.RoutingKey ".getBytes(UTF_8);
    private static final byte[] REPLY = "#routing key: ".getBytes(UTF_8);

    public byte[] encode() {
        return Bytes.join(QUERY, about.encode());
    }

    /** Returns nothing for any other query. */
    public static Optional<RoutingQuestion> decode(byte[] query) {
        return Explanation.after(QUERY, query).flatMap(Explanation::decode).map(RoutingQuestion::new);
    }

    public static byte[] reply(String key) {
        return Bytes.join(REPLY, key.getBytes(UTF_8));
    }

    /** Returns nothing for any other reply. */
    public static Optional<byte[]> keyIn(byte[] reply) {
        return Explanation.after(REPLY, reply);
    }
}
