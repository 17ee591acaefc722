package io.balsa.cli;

import io.balsa.InternalApi;
import io.balsa.show.DurationText;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses durations such as {@code 500ms}, {@code 5s}, {@code 1.5s}, {@code 2m} and {@code 30d}; a number without a unit
 * is in seconds. The longest is one day.
 */
@InternalApi
public class Durations implements ITypeConverter<Duration> {
    private final Duration shortest;
    private final int longestDays;

    public Durations() {
        this(Duration.ofMillis(1), 1);
    }

    private Durations(Duration shortest, int longestDays) {
        this.shortest = shortest;
        this.longestDays = longestDays;
    }

    /** Parses times after which something ends, up to ten years. */
    public static final class Lifetimes extends Durations {
        public Lifetimes() {
            super(Duration.ofMillis(1), 3650);
        }
    }

    /** Parses how long to wait for something, from 0 on. */
    public static final class Waits extends Durations {
        public Waits() {
            super(Duration.ZERO, 3650);
        }
    }

    @Override
    public final Duration convert(String text) {
        Duration duration = DurationText.parse(text)
                .orElseThrow(
                        () -> new TypeConversionException("'" + text + "' is not a duration such as 500ms, 5s or 1m"));
        if (duration.compareTo(shortest) < 0 || duration.compareTo(Duration.ofDays(longestDays)) > 0) {
            throw new TypeConversionException("'" + text + "' must be " + (shortest.isZero() ? "" : "more than 0, and ")
                    + "at most " + longestDays + "d");
        }
        return duration;
    }
}
