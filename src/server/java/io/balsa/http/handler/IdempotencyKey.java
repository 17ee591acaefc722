package io.balsa.http.handler;

import io.balsa.InternalApi;
import io.balsa.show.machine.SetSession;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * The session and sequence of an {@code Idempotency-Key} header. A command with a key is applied once, whichever node
 * it is sent to and whenever, because the key is stored in the replicated log.
 */
@InternalApi
public record IdempotencyKey(long session, long sequence) {
    public static final String HEADER = "Idempotency-Key";

    private static final Pattern FORM = Pattern.compile("\"?([1-9][0-9]{0,17}):([1-9][0-9]{0,17})\"?");

    public static Optional<IdempotencyKey> of(RoutedRequest routed) {
        return routed.header(HEADER).map(IdempotencyKey::parse);
    }

    /** Returns a request to a set with the key that it has in one of the shards. */
    public static RoutedRequest inShard(RoutedRequest routed, int shard, int count) {
        return routed.header(HEADER)
                .map(text -> {
                    String[] parts = text.replace("\"", "").split(":", 2);
                    String own = SetSession.parse(parts[0], count).ids().get(shard) + ":"
                            + (parts.length > 1 ? parts[1] : "");
                    return new RoutedRequest(
                            routed.request().removeHeader(HEADER).addHeader(RawHeader.create(HEADER, own)),
                            routed.words(),
                            routed.system(),
                            routed.limits());
                })
                .orElse(routed);
    }

    private static IdempotencyKey parse(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            throw HttpProblem.badRequest(
                    HEADER + " must be SESSION:SEQUENCE, two numbers from 1 on; POST /api/v1/sessions gives a session");
        }
        return new IdempotencyKey(Long.parseLong(form.group(1)), Long.parseLong(form.group(2)));
    }
}
