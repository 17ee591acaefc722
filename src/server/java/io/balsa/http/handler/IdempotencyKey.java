package io.balsa.http.handler;

import io.balsa.InternalApi;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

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

    private static IdempotencyKey parse(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            throw HttpProblem.badRequest(
                    HEADER + " must be SESSION:SEQUENCE, two numbers from 1 on; POST /api/v1/sessions gives a session");
        }
        return new IdempotencyKey(Long.parseLong(form.group(1)), Long.parseLong(form.group(2)));
    }
}
