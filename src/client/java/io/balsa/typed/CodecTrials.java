package io.balsa.typed;

import io.balsa.InternalApi;
import io.balsa.typed.json.ValueComparison;
import io.balsa.typed.json.Verdict;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds out whether a codec gives back what it has written. */
@InternalApi
public final class CodecTrials {
    private static final int DEEPEST_CAUSE = 20;
    private static final int LONGEST_MESSAGE = 400;

    private CodecTrials() {}

    static Verdict verdictOn(Codec<?> codec) {
        return codec instanceof JacksonCodecs.Json<?> json ? json.verdict().get() : Verdict.UNKNOWN;
    }

    /** Says how a value is lost in its bytes, which begin at {@code from}. Most types need no look at them. */
    public static <T> Optional<String> lossIfDoubtful(Codec<T> codec, T value, byte[] bytes, int from) {
        return verdictOn(codec).checksEachValue()
                ? loss(codec, value, new ByteArrayInputStream(bytes, from, bytes.length - from))
                : Optional.empty();
    }

    /** Says how the value that is read from these bytes differs, or why there is none. */
    static <T> Optional<String> loss(Codec<T> codec, T value, InputStream bytes) {
        try {
            return ValueComparison.change(value, codec.read(bytes));
        } catch (IOException | RuntimeException | StackOverflowError e) {
            return Optional.of("it cannot be read back: " + reason(e));
        }
    }

    /** Returns the message of a codec's failure in one short line. */
    static String reason(Throwable failure) {
        boolean overflows = causesOf(failure).anyMatch(StackOverflowError.class::isInstance);
        String text = overflows ? "it is nested too deeply for the stack" : failure.toString();
        return text.substring(0, Math.min(text.length(), LONGEST_MESSAGE)).replaceAll("\\p{Cc}", " ");
    }

    static Stream<Throwable> causesOf(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(DEEPEST_CAUSE);
    }
}
