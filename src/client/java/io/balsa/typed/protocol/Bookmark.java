package io.balsa.typed.protocol;

import io.balsa.InternalApi;
import java.math.BigInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A position together with the source of its event: one state machine in one group of one cluster. Programs store its
 * text, such as {@code 17@242674583658282}, so that must not change.
 *
 * @param source {@link #NO_SOURCE} for a bare position
 */
@InternalApi
public record Bookmark(long position, long source) {
    public static final long NO_SOURCE = 0;

    /** Stands for the position that the reader has confirmed. */
    public static final Bookmark CONFIRMED = new Bookmark(EffectRequest.CONFIRMED, NO_SOURCE);

    private static final Pattern FORM = Pattern.compile("(\\+?[0-9]+)(?:@([12][0-9]{14}))?");

    /** Returns a source of 15 digits that depends on all bits of a number. */
    public static long sourceOf(long nonce) {
        return (1L << 47) | ((nonce * 0x9E3779B97F4A7C15L) >>> 17);
    }

    /**
     * Parses a bookmark or a bare position. Blanks around it do not count, because a database may pad it.
     *
     * @throws IllegalArgumentException when the text is neither
     */
    public static Bookmark parse(String text) {
        Matcher form = FORM.matcher(text.strip());
        if (!form.matches() || new BigInteger(form.group(1)).bitLength() >= Long.SIZE) {
            throw new IllegalArgumentException("no event has the position " + text
                    + ": give the whole bookmark of an event," + " its position, or 0 before the first");
        }
        return new Bookmark(
                Long.parseLong(form.group(1)), form.group(2) == null ? NO_SOURCE : Long.parseLong(form.group(2)));
    }

    public boolean hasSource() {
        return source != NO_SOURCE;
    }

    @Override
    public String toString() {
        return position + (hasSource() ? "@" + source : "");
    }
}
