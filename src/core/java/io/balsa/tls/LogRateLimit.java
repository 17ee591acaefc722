package io.balsa.tls;

import io.balsa.InternalApi;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Limits a log to one line of each kind per minute. Lines are of the same kind when they begin with the same words, up
 * to the first character that is neither a letter nor a space. Any thread may use it.
 */
@InternalApi
public final class LogRateLimit {
    private static final long MINUTE = TimeUnit.MINUTES.toMillis(1);
    private static final Pattern VARIABLE_PART = Pattern.compile("[^\\p{L} ].*", Pattern.DOTALL);

    /** Largest number of kinds to remember. The oldest one is forgotten first. */
    private static final int MOST_KINDS = 1000;

    private static final int LONGEST_KIND = 100;

    private final Map<String, Kind> kinds = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Kind> eldest) {
            return size() > MOST_KINDS;
        }
    };

    private record Kind(long last, long leftOut) {}

    /**
     * Decides whether a line may be logged.
     *
     * @param source source of the line; lines of different sources are of different kinds
     * @param millis the current time in milliseconds
     * @return how many lines of this kind were left out since the last one; empty if this line must be left out too
     */
    public synchronized OptionalLong pass(String source, String line, long millis) {
        String words = VARIABLE_PART.matcher(line).replaceFirst("");
        String name = source + ": " + words.substring(0, Math.min(words.length(), LONGEST_KIND));
        Kind kind = kinds.get(name);
        if (kind != null && millis - kind.last() < MINUTE) {
            kinds.put(name, new Kind(kind.last(), kind.leftOut() + 1));
            return OptionalLong.empty();
        }
        kinds.put(name, new Kind(millis, 0));
        return OptionalLong.of(kind == null ? 0 : kind.leftOut());
    }
}
