package io.balsa.http.handler;

import io.balsa.InternalApi;
import io.balsa.config.HttpSettings;
import io.balsa.show.DurationText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.Query;

/**
 * A request that matches a route, with methods that read and check its parameters, headers and body.
 *
 * @param words the values of the words in braces in the route's template
 */
@InternalApi
public record RoutedRequest(
        HttpRequest request, Map<String, String> words, ActorSystem<?> system, HttpSettings.Limits limits) {
    /** Replaces bytes that are not valid UTF-8. */
    private static final char REPLACEMENT = '\ufffd';

    public String word(String name) {
        String word = words.get(name);
        if (word.indexOf(REPLACEMENT) >= 0) {
            throw HttpProblem.badRequest("the path is not in UTF-8");
        }
        return word;
    }

    public Optional<String> query(String name) {
        return query().get(name);
    }

    /** Returns a parameter that must be in UTF-8. */
    public Optional<String> text(String name) {
        Optional<String> text = query(name);
        if (text.filter(value -> value.indexOf(REPLACEMENT) >= 0).isPresent()) {
            throw HttpProblem.badRequest(name + " is not in UTF-8");
        }
        return text;
    }

    private Query query() {
        return request.getUri().rawQueryString().isEmpty()
                ? Query.EMPTY
                : request.getUri().query();
    }

    /**
     * @throws HttpProblem when there are other parameters than these, or one of them twice
     */
    void allow(List<String> names) {
        if (request.getUri().rawQueryString().isEmpty()) {
            return;
        }
        query().toMultiMap().forEach((name, values) -> {
            if (!names.contains(name)) {
                throw HttpProblem.badRequest("the parameter " + name + " is not known here; " + describe(names));
            }
            if (values.size() > 1) {
                throw HttpProblem.badRequest("the parameter " + name + " is given twice; give it once");
            }
        });
    }

    static String describe(List<String> parameters) {
        return parameters.isEmpty()
                ? "send this request without parameters"
                : "the parameters of this request are " + String.join(", ", parameters);
    }

    /** Returns whether the method is GET or HEAD. */
    boolean isRead() {
        String method = request.method().value();
        return method.equals("GET") || method.equals("HEAD");
    }

    /** Returns a parameter that is an integer of at least {@code least}. */
    public OptionalLong number(String name, long least) {
        Optional<String> text = query(name);
        return text.isEmpty() ? OptionalLong.empty() : OptionalLong.of(number(name, text.get(), least));
    }

    public static long number(String what, String text, long least) {
        try {
            long number = Long.parseLong(text);
            if (number >= least) {
                return number;
            }
        } catch (NumberFormatException noNumber) {
            // Reported below.
        }
        throw HttpProblem.badRequest(what + " must be a whole number, " + least + " or more");
    }

    /** Returns a parameter that is a 32-bit integer from 1 on. */
    public int integer(String name, int defaultValue) {
        long number = number(name, 1).orElse(defaultValue);
        if (number > Integer.MAX_VALUE) {
            throw HttpProblem.badRequest(name + " must be at most " + Integer.MAX_VALUE);
        }
        return (int) number;
    }

    /** Parses a time such as {@code 500ms}, {@code 10s} or {@code 5m}. */
    public static Duration duration(String what, String text) {
        return DurationText.parse(text)
                .orElseThrow(() -> HttpProblem.badRequest(what + " must be a time such as 500ms, 1.5s, 5m, 2h or 7d"));
    }

    /** Parses a time of more than 0. */
    public static Duration positive(String what, String text) {
        Duration time = duration(what, text);
        if (time.isZero()) {
            throw HttpProblem.badRequest(what + " must be more than 0");
        }
        return time;
    }

    /** Returns a parameter that is true or false; false when it is missing. */
    public boolean flag(String name) {
        String text = query(name).orElse("false");
        if (!text.equals("true") && !text.equals("false")) {
            throw HttpProblem.badRequest(name + " must be true or false");
        }
        return text.equals("true");
    }

    /** Returns a header. One that is sent on several lines is a list (RFC 9110 §5.3). */
    public Optional<String> header(String name) {
        List<String> lines = new ArrayList<>();
        request.getHeaders().forEach(header -> {
            if (header.name().equalsIgnoreCase(name) && !header.value().isBlank()) {
                lines.add(header.value().strip());
            }
        });
        return lines.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", lines));
    }

    /**
     * Returns the media type of the body without its parameters; {@code application/octet-stream} if the client named
     * none.
     */
    public String mediaType() {
        return request.entity().getContentType().mediaType().toString();
    }

    /** Reads the whole body. Fails when it is larger than {@code raft.http.max-body-size} or arrives too slowly. */
    public CompletionStage<byte[]> body() {
        requireWhole();
        return body(limits.bodyBytes(), "raft.http.max-body-size");
    }

    /**
     * Reads a body. Fails as too large when it has more than {@code most} bytes, whether it comes with the head, after
     * it, or in chunks; and when it arrives too slowly.
     *
     * @param limit the name of this limit, for the client
     */
    public CompletionStage<byte[]> body(long most, String limit) {
        // Pekko has no limit for a body that came with the head, and calls a later one malformed if it is too long.
        long length = request.entity().getContentLengthOption().orElse(0);
        if (length > most) {
            discardBody();
            return CompletableFuture.failedFuture(
                    HttpProblem.of(ProblemType.TOO_LARGE, length + " bytes, more than " + limit + " " + most));
        }
        if (request.entity() instanceof HttpEntity.Strict whole) {
            return CompletableFuture.completedFuture(whole.getData().toArray());
        }
        return PekkoStages.direct(request.entity()
                        .withSizeLimit(most)
                        .toStrict(limits.bodyTimeout().toMillis(), most + 1, system))
                .thenApply(body -> body.getData().toArray());
    }

    /** Refuses a partial or encoded body: a part would replace the whole value, and the encoding would be lost. */
    private void requireWhole() {
        if (header("Content-Range").isPresent()) {
            discardBody();
            throw HttpProblem.badRequest("a value can only be replaced as a whole; send it without Content-Range");
        }
        String coding = header("Content-Encoding").orElse("identity");
        if (!coding.equalsIgnoreCase("identity")) {
            discardBody();
            throw HttpProblem.of(ProblemType.UNSUPPORTED_ENCODING, coding + "; send the bytes without an encoding");
        }
    }

    /** Returns the same request with a body that was read already. */
    public RoutedRequest with(byte[] body) {
        HttpRequest read = request.withEntity(request.entity().getContentType(), body);
        return new RoutedRequest(read, words, system, limits);
    }

    /** Discards the body, which no handler will read. */
    public void discardBody() {
        request.discardEntityBytes(system);
    }

    /** Whether the path begins with the name of a group. A route for the whole cluster then covers only that one. */
    public boolean namesGroup() {
        return request.getUri().path().startsWith("/groups/");
    }
}
