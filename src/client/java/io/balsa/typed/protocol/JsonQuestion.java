package io.balsa.typed.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.InternalApi;
import io.balsa.model.Bytes;
import java.util.Optional;

/**
 * The query that asks a state machine what JSON from outside means, for clients that lack its records. The client then
 * sends the bytes of the answer, so the log has no date that a replica must guess at. If the request cannot be read,
 * the reply is that of an {@link Explanation}.
 */
@InternalApi
public record JsonQuestion(Explanation about) {
    private static final byte[] QUERY = "balsa.ReadJson ".getBytes(UTF_8);
    private static final byte[] WITH_DATES = "#means: ".getBytes(UTF_8);
    private static final byte[] WITHOUT_DATES = "#means, without dates: ".getBytes(UTF_8);

    /**
     * @param request the bytes to send
     * @param hasDates whether its record has a date, or another field that a replica could misread
     */
    public record Meaning(byte[] request, boolean hasDates) {
        public byte[] encode() {
            return Bytes.join(hasDates ? WITH_DATES : WITHOUT_DATES, request);
        }

        /** Returns nothing for any other reply. */
        public static Optional<Meaning> in(byte[] reply) {
            return Explanation.after(WITH_DATES, reply)
                    .map(request -> new Meaning(request, true))
                    .or(() -> Explanation.after(WITHOUT_DATES, reply).map(request -> new Meaning(request, false)));
        }
    }

    public byte[] encode() {
        return Bytes.join(QUERY, about.encode());
    }

    /** Returns nothing for any other query. */
    public static Optional<JsonQuestion> decode(byte[] query) {
        return Explanation.after(QUERY, query).flatMap(Explanation::decode).map(JsonQuestion::new);
    }
}
