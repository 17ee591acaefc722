package io.balsa.history;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Locale;

/**
 * One operation of the long run, as a line of its history. {@code verification.md} describes the format.
 *
 * @param value the answer if the operation was done, otherwise the reason. Here and in the arguments an empty text
 *     stands for a key without a value
 * @param invoked time of the call in nanoseconds, on one monotonic clock
 * @param returned time of the return. An operation with an unknown result may take effect later
 */
public record HistoryLine(
        String client,
        Kind kind,
        String key,
        List<String> arguments,
        Result result,
        String value,
        long invoked,
        long returned) {

    public enum Kind {
        GET,
        /** Has the new value. */
        PUT,
        /** Has the expected value and the new one, and answers whether it has stored that. */
        COMPARE_AND_SET,
        /** Adds one, and answers the sum. */
        INCREMENT,
        /** Has the next number of the feed, and answers whether it has published that: see {@link FeedCheck}. */
        TRANSACTION,
        /** A watch has delivered a value, with the index in the argument. */
        CHANGE,
        /** Answers the fence. */
        ACQUIRE,
        /** From call to return the client was told that it holds the lock. The value is the fence. */
        HOLD
    }

    public enum Result {
        DONE,
        NOT_DONE,
        UNKNOWN
    }

    public boolean isDone() {
        return result == Result.DONE;
    }

    /** Returns the name of a constant as the files of the run have it. */
    public static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the JSON object. */
    @Override
    public String toString() {
        ObjectNode line = JsonNodeFactory.instance.objectNode();
        line.put("client", client).put("kind", word(kind)).put("key", key);
        arguments.forEach(line.putArray("arguments")::add);
        line.put("result", word(result)).put(isDone() ? "value" : "reason", value);
        return line.put("call", invoked).put("return", returned).toString();
    }
}
