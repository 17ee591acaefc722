package io.balsa.typed.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.InternalApi;
import java.util.Arrays;
import java.util.Optional;

/**
 * The query that asks a machine why it cannot read a request, for clients that lack its records. The refusal itself
 * gives no reason, because sessions keep it, and it must be the same on all nodes.
 */
@InternalApi
public record Explanation(boolean ofCommand, byte[] request) {
    private static final byte[] OF_COMMAND = "balsa.ExplainCommand ".getBytes(UTF_8);
    private static final byte[] OF_QUERY = "balsa.ExplainQuery ".getBytes(UTF_8);
    private static final byte[] REPLY = "#explained: ".getBytes(UTF_8);

    public byte[] encode() {
        return join(ofCommand ? OF_COMMAND : OF_QUERY, request);
    }

    /** Returns nothing for any other query. */
    public static Optional<Explanation> decode(byte[] query) {
        return after(OF_COMMAND, query)
                .map(request -> new Explanation(true, request))
                .or(() -> after(OF_QUERY, query).map(request -> new Explanation(false, request)));
    }

    /** @param reason empty when the machine can read the request */
    public static byte[] reply(String reason) {
        return join(REPLY, reason.getBytes(UTF_8));
    }

    /** Returns nothing for any other reply. */
    public static Optional<String> reasonIn(byte[] reply) {
        return after(REPLY, reply).map(reason -> new String(reason, UTF_8));
    }

    static byte[] join(byte[] mark, byte[] rest) {
        byte[] joined = Arrays.copyOf(mark, mark.length + rest.length);
        System.arraycopy(rest, 0, joined, mark.length, rest.length);
        return joined;
    }

    static Optional<byte[]> after(byte[] mark, byte[] bytes) {
        return bytes.length >= mark.length && Arrays.equals(bytes, 0, mark.length, mark, 0, mark.length)
                ? Optional.of(Arrays.copyOfRange(bytes, mark.length, bytes.length))
                : Optional.empty();
    }
}
