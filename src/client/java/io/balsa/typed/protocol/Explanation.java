package io.balsa.typed.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.InternalApi;
import io.balsa.model.Bytes;
import java.util.Arrays;
import java.util.Optional;

/**
 * The query that asks a machine why it refuses a request. The refusal itself gives no reason, because sessions keep it,
 * and it must be the same on all nodes.
 */
@InternalApi
public record Explanation(boolean ofCommand, byte[] request) {
    private static final byte[] OF_COMMAND = "balsa.ExplainCommand ".getBytes(UTF_8);
    private static final byte[] OF_QUERY = "balsa.ExplainQuery ".getBytes(UTF_8);
    private static final byte[] REPLY = "#explained: ".getBytes(UTF_8);

    /** The beginning of the reason for a request that only another shard accepts. */
    private static final String WRONG_SHARD = "wrong shard: ";

    public byte[] encode() {
        return Bytes.join(ofCommand ? OF_COMMAND : OF_QUERY, request);
    }

    /** Returns nothing for any other query. */
    public static Optional<Explanation> decode(byte[] query) {
        return after(OF_COMMAND, query)
                .map(request -> new Explanation(true, request))
                .or(() -> after(OF_QUERY, query).map(request -> new Explanation(false, request)));
    }

    /** @param reason empty when the machine can read the request */
    public static byte[] reply(String reason) {
        return Bytes.join(REPLY, reason.getBytes(UTF_8));
    }

    /** Returns the reason for a request that the machine can read, but whose routing key is not its shard's. */
    public static String ofWrongShard(String objection, String set) {
        return WRONG_SHARD + objection + "; send it to the set, with TypedClient.ofSet, --set " + set + " or /sets/"
                + set + ", from a client that has the same @RoutingKey as the nodes";
    }

    public static boolean isOfWrongShard(String reason) {
        return reason.startsWith(WRONG_SHARD);
    }

    /** Returns nothing for any other reply. */
    public static Optional<String> reasonIn(byte[] reply) {
        return after(REPLY, reply).map(reason -> new String(reason, UTF_8));
    }

    static Optional<byte[]> after(byte[] mark, byte[] bytes) {
        return Bytes.startsWith(bytes, mark)
                ? Optional.of(Arrays.copyOfRange(bytes, mark.length, bytes.length))
                : Optional.empty();
    }
}
