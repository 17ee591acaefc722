package io.balsa.cli.script;

import io.balsa.cli.failure.Failure;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.CharBuffer;

/** The characters of a script, with their line and column. It waits for no more than it is asked, for a pipe. */
final class ScriptText {
    static final int END = -1;

    /** What Java has put in the place of bytes that are not UTF-8. */
    private static final char REPLACED = '\uFFFD';

    private final Reader reader;
    private final CharBuffer unread = CharBuffer.allocate(8192).flip();
    private boolean hasEnded;
    private int last = END;
    private int line = 1;
    private int column = 1;

    /** A line and a column, both counted from 1. */
    record Place(int line, int column) {
        /** Returns the place of the character before this one, in the same line. */
        Place before() {
            return new Place(line, column - 1);
        }

        /** Returns the failure for a mistake at this place. */
        Failure mistake(String what, String hint) {
            return Failure.usage("line " + line + ", column " + column + ": " + what, hint);
        }
    }

    ScriptText(Reader reader) {
        this.reader = reader;
    }

    /** Returns the next character without taking it; {@link #END} when there is none. */
    int peek() {
        try {
            while (!unread.hasRemaining() && !hasEnded) {
                hasEnded = reader.read(unread.clear()) < 0;
                unread.flip();
            }
            return hasEnded ? END : unread.get(unread.position());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Takes the next character of a word.
     *
     * @throws Failure when its bytes were not UTF-8
     */
    int take() {
        if (peek() == REPLACED || peek() == 0) {
            throw place().mistake(
                            "this is not text in UTF-8",
                            "save the script as UTF-8; other bytes need client.sh put KEY --stdin < FILE");
        }
        return skip();
    }

    /** Takes the ASCII letters and digits that follow and have already arrived. No rule of quoting concerns them. */
    String takePlain() {
        char[] letters = unread.array();
        int begin = unread.position();
        int end = begin;
        while (end < unread.limit() && letters[end] < 0x80 && Character.isLetterOrDigit(letters[end])) {
            last = letters[end++];
        }
        unread.position(end);
        column += end - begin;
        return new String(letters, begin, end - begin);
    }

    /** Takes the next character, whatever it is. */
    int skip() {
        int letter = peek();
        if (letter == '\r' || letter == '\n') {
            line += letter == '\n' && last == '\r' ? 0 : 1;
            column = 1;
        } else if (letter != END && !Character.isLowSurrogate((char) letter)) {
            column++;
        }
        last = letter;
        unread.position(unread.position() + (letter == END ? 0 : 1));
        return letter;
    }

    /** Skips the line end that follows, be it that of Unix or of Windows. */
    void skipLineEnd() {
        if (skip() == '\r' && peek() == '\n') {
            skip();
        }
    }

    boolean isAtLineEnd() {
        return peek() == '\n' || peek() == '\r' || peek() == END;
    }

    boolean isAtBlank() {
        return peek() == ' ' || peek() == '\t';
    }

    /** Returns the place of the next character. */
    Place place() {
        return new Place(line, column);
    }
}
