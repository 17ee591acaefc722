package io.balsa.typed.json;

import static java.time.format.DateTimeFormatter.ISO_LOCAL_DATE_TIME;
import static java.time.format.DateTimeFormatter.ISO_OFFSET_DATE_TIME;
import static java.time.format.DateTimeFormatter.RFC_1123_DATE_TIME;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.ResolverStyle;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Turns the dates that Python, JavaScript and SQL print into ISO 8601. Each method returns a text that it does not
 * recognize unchanged, and throws a {@link DateTimeException} for one whose meaning would have to be guessed.
 */
final class ClearDates {
    private static final Pattern NUMBER = Pattern.compile("[+-]?\\d{1,30}(\\.\\d{1,30})?([eE][+-]?\\d{1,2})?");
    private static final Pattern DATE_AND_TIME = Pattern.compile("(?<date>\\d{4}-\\d\\d-\\d\\d)[Tt ]"
            + "(?<time>\\d\\d:\\d\\d(:\\d\\d(\\.\\d{1,9})?)?)"
            + "( ?(?<offset>[Zz]|UTC|GMT|[+-]\\d\\d(:?\\d\\d)?))?(?<zone>\\[.+])?");
    private static final Pattern OF_JAVASCRIPT = Pattern.compile("(\\w{3} \\w{3} .{16} GMT[+-]\\d{4})( \\(.*\\))?");
    private static final Pattern OF_HTTP = Pattern.compile("\\w{3}, .* (GMT|[+-]\\d{4})");
    private static final DateTimeFormatter JAVASCRIPT = DateTimeFormatter.ofPattern(
                    "EEE MMM dd uuuu HH:mm:ss 'GMT'xx", Locale.US)
            .withResolverStyle(ResolverStyle.STRICT);

    /** The years 1973 to 2286 in seconds. A day without separators has 8 digits, and one with a time 12 or 14. */
    private static final Set<Integer> DIGITS_OF_SECONDS = Set.of(9, 10);

    /** The years 2001 to 2286 in milliseconds. */
    private static final int DIGITS_OF_MILLIS = 13;

    private ClearDates() {}

    /** For a type that is a point in time. */
    static String withOffset(String text) {
        Matcher iso = DATE_AND_TIME.matcher(text);
        Matcher javaScript = OF_JAVASCRIPT.matcher(text);
        if (iso.matches() && iso.group("offset") != null) {
            return ISO_OFFSET_DATE_TIME.format(localIn(iso).atOffset(offsetIn(iso)))
                    + Optional.ofNullable(iso.group("zone")).orElse("");
        } else if (javaScript.matches()) {
            return ISO_OFFSET_DATE_TIME.format(OffsetDateTime.parse(javaScript.group(1), JAVASCRIPT));
        } else if (OF_HTTP.matcher(text).matches()) {
            return ISO_OFFSET_DATE_TIME.format(
                    OffsetDateTime.parse(text, RFC_1123_DATE_TIME.withResolverStyle(ResolverStyle.STRICT)));
        }
        return isNumber(text) ? sinceEpoch(text).toString() : text;
    }

    /** For {@link java.util.Date}, whose numbers are milliseconds unless they look like seconds or like a day. */
    static String ofLegacyDate(String text) {
        return text.matches("-?\\d{11}|-?[3-9]\\d{11}|-\\d{12}") ? text : withOffset(text);
    }

    /** For {@link LocalDateTime}, which would drop an offset. */
    static String withoutOffset(String text) {
        Matcher iso = DATE_AND_TIME.matcher(text);
        if (isNumber(text) || text.endsWith("Z") || (iso.matches() && iso.end("time") != text.length())) {
            throw unclear(text);
        }
        return iso.matches() ? ISO_LOCAL_DATE_TIME.format(localIn(iso)) : text;
    }

    /** For {@link LocalDate}. Midnight in the sender's zone is another day in UTC, so no other time is dropped. */
    static String ofDay(String text) {
        Matcher iso = DATE_AND_TIME.matcher(text);
        if (iso.matches() && localIn(iso).toLocalTime().equals(LocalTime.MIDNIGHT)) {
            return iso.group("date");
        } else if (isNumber(text) || text.contains(":")) {
            throw unclear(text);
        }
        return text;
    }

    /** Also true for more digits than any date has. */
    private static boolean isNumber(String text) {
        return text.chars().allMatch(next -> "0123456789+-.eE".indexOf(next) >= 0) && !text.matches(".+-\\d\\d-\\d\\d");
    }

    private static LocalDateTime localIn(Matcher iso) {
        return LocalDate.parse(iso.group("date")).atTime(LocalTime.parse(iso.group("time")));
    }

    private static ZoneOffset offsetIn(Matcher iso) {
        String offset = iso.group("offset");
        return Character.isLetter(offset.charAt(0)) ? ZoneOffset.UTC : ZoneOffset.of(offset);
    }

    private static Instant sinceEpoch(String text) {
        if (!NUMBER.matcher(text).matches()) {
            throw unclear(text);
        }
        BigDecimal number = new BigDecimal(text);
        int digits = number.precision() - number.scale();
        if (number.signum() != 0 && !DIGITS_OF_SECONDS.contains(digits) && digits != DIGITS_OF_MILLIS) {
            throw unclear(text);
        }
        BigDecimal seconds = digits == DIGITS_OF_MILLIS ? number.movePointLeft(3) : number;
        return Instant.ofEpochSecond(
                seconds.longValue(),
                seconds.remainder(BigDecimal.ONE).movePointRight(9).longValue());
    }

    private static DateTimeException unclear(String text) {
        return new DateTimeException("the meaning of " + text + " is not clear");
    }
}
