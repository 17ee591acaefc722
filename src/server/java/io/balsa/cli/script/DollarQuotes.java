package io.balsa.cli.script;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.cli.failure.Failure;
import io.balsa.cli.script.ScriptText.Place;
import io.balsa.show.Answer;
import java.io.ByteArrayOutputStream;

/** Reads the quotes {@code $'…'}, in which {@code printf %q} writes control characters and bytes as escapes. */
final class DollarQuotes {
    private static final String NAMES = "abeEfnrtv\\'\"?";
    private static final String NAMED = "\u0007\b\u001b\u001b\f\n\r\t\u000b\\'\"?";

    private final ScriptText text;
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    /** The characters since the last escape of a byte. */
    private final StringBuilder letters = new StringBuilder();

    private DollarQuotes(ScriptText text) {
        this.text = text;
    }

    /**
     * Reads from behind the opening mark to behind the closing one.
     *
     * @throws Failure when an escape is unknown, or the bytes are not UTF-8
     */
    static String read(ScriptText text, Place opening) {
        DollarQuotes quotes = new DollarQuotes(text);
        while (text.peek() != '\'') {
            if (text.peek() == ScriptText.END) {
                throw ShellWord.unclosed('\'', opening);
            }
            quotes.readLetter();
        }
        text.skip();
        quotes.flush();
        if (Answer.isBinary(quotes.bytes.toByteArray())) {
            throw opening.mistake("these bytes are not UTF-8", "give them with client.sh put KEY --stdin < FILE");
        }
        return quotes.bytes.toString(UTF_8);
    }

    private void readLetter() {
        Place place = text.place();
        int letter = text.take();
        if (letter != '\\') {
            letters.append((char) letter);
        } else if (text.peek() >= '0' && text.peek() <= '7') {
            addByte(number(8, 3, place));
        } else {
            readEscape(text.take(), place);
        }
    }

    private void readEscape(int name, Place place) {
        if (name == 'x') {
            addByte(number(16, 2, place));
        } else if (name == 'u' || name == 'U') {
            int point = number(16, name == 'u' ? 4 : 8, place);
            if (!Character.isValidCodePoint(point) || Character.getType(point) == Character.SURROGATE) {
                throw unknown(place);
            }
            letters.appendCodePoint(point);
        } else if (NAMES.indexOf(name) >= 0) {
            letters.append(NAMED.charAt(NAMES.indexOf(name)));
        } else {
            throw unknown(place);
        }
    }

    private int number(int radix, int mostDigits, Place place) {
        int number = 0;
        int digits = 0;
        for (; digits < mostDigits && text.peek() <= 'f' && Character.digit(text.peek(), radix) >= 0; digits++) {
            number = number * radix + Character.digit(text.skip(), radix);
        }
        if (digits == 0) {
            throw unknown(place);
        }
        return number;
    }

    private static Failure unknown(Place place) {
        return place.mistake("this escape is not known", "write \\\\ for a backslash, and \\xHH for a byte");
    }

    private void addByte(int octet) {
        flush();
        bytes.write(octet);
    }

    private void flush() {
        bytes.writeBytes(letters.toString().getBytes(UTF_8));
        letters.setLength(0);
    }
}
