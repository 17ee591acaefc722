package io.balsa.cli;

import io.balsa.cli.ScriptText.Place;
import java.util.Optional;

/**
 * Reads one word of a script as a POSIX shell does, but replaces no variables or patterns.
 *
 * <p>Scripts for earlier versions have words that a shell would change: JSON without quotes around it, and backslashes
 * as in {@code C:\data}. These stay as they are. So the word is read both ways at once, and its own characters decide:
 * only a shell's writer escapes a blank or a quotation mark, and none escapes a letter. A word that differs between the
 * two readings, and has evidence for both or for neither, is refused.
 */
final class ShellWord {
    /** The characters that {@code printf %q} escapes, besides blanks and quotation marks. */
    private static final String SPECIAL = "\\|&;()<>!{}*[?]^$`,#~=";

    private static final String QUOTE_IT = "put the whole word in single quotes, and write '\\'' for each ' in it";

    private final ScriptText text;
    private final boolean followsOption;
    private final StringBuilder shell = new StringBuilder();
    private final StringBuilder literal = new StringBuilder();
    private boolean isForShell;
    private boolean isLiteral;
    private boolean hasBracket;
    private Part last = Part.NONE;

    /** The first place at which the two readings differ. */
    private Optional<Place> difference = Optional.empty();

    private enum Part {
        NONE,
        BARE,
        QUOTED
    }

    /** @param followsOption whether the word before this one is the name of an option, such as {@code --put} */
    ShellWord(ScriptText text, boolean followsOption) {
        this.text = text;
        this.followsOption = followsOption;
    }

    /**
     * Returns the word; empty when it is only the backslash that continues a line.
     *
     * @throws Failure when the word is malformed or has two meanings
     */
    Optional<String> read() {
        while (!text.isAtBlank() && !text.isAtLineEnd()) {
            Place place = text.place();
            char letter = (char) text.take();
            if (letter == '\\' && last == Part.NONE && text.isAtLineEnd() && text.peek() != ScriptText.END) {
                text.skipLineEnd();
                return Optional.empty();
            }
            read(letter, place);
        }
        if (difference.isPresent() && isForShell == isLiteral) {
            throw difference.get().mistake("this backslash may be an escape, or a part of the word", QUOTE_IT);
        }
        return Optional.of((isLiteral ? literal : shell).toString());
    }

    private void read(char letter, Place place) {
        if (letter == '\\') {
            readEscape(place);
        } else if (letter == '\'' || letter == '"') {
            readQuoted(letter, place);
        } else if (letter == '$' && text.peek() == '\'') {
            text.skip();
            add(DollarQuotes.read(text, place));
            isForShell = true;
            last = Part.QUOTED;
        } else if (Character.isWhitespace(letter)) {
            throw place.mistake("this white space is neither a blank nor a tab", "replace it, or " + QUOTE_IT);
        } else {
            add(String.valueOf(letter));
            hasBracket |= letter == '{' || letter == '[';
            last = Part.BARE;
        }
    }

    private void readEscape(Place place) {
        boolean isCertain = text.isAtBlank() || text.peek() == '\'' || text.peek() == '"';
        if (isCertain || SPECIAL.indexOf(text.peek()) >= 0) {
            isForShell |= isCertain;
            addEscaped(place);
            last = Part.QUOTED;
            return;
        }
        if (text.isAtLineEnd() && !isLiteral) {
            throw place.mistake("this backslash may continue the line, or be a part of the word", QUOTE_IT);
        }
        isLiteral = true;
        add("\\");
        last = Part.BARE;
    }

    private void addEscaped(Place place) {
        char letter = (char) text.take();
        shell.append(letter);
        literal.append('\\').append(letter);
        difference = difference.or(() -> Optional.of(place));
    }

    private void readQuoted(char mark, Place place) {
        if (hasBracket) {
            copyJsonText(mark, place);
            return;
        }
        if (last == Part.BARE && !beginsAValue()) {
            throw place.mistake("this quotation mark may begin a quoted part, or be a part of the word", QUOTE_IT);
        }
        if (mark == '\'') {
            readSingleQuoted(place);
        } else {
            readDoubleQuoted(place);
        }
        if (text.peek() == mark) {
            throw text.place().mistake("a doubled quotation mark is no escape", QUOTE_IT);
        }
        last = Part.QUOTED;
    }

    /** Returns whether the word so far is the prefix of a key, or the part of an option before its value. */
    private boolean beginsAValue() {
        String before = shell.toString();
        return before.endsWith("/") || (before.endsWith("=") && (followsOption || before.startsWith("--")));
    }

    private void readSingleQuoted(Place opening) {
        for (char letter = inside('\'', opening); letter != '\''; letter = inside('\'', opening)) {
            add(String.valueOf(letter));
        }
    }

    /** In {@code "C:\data\"} the last mark is escaped, and the word must not take the following words or lines. */
    private void readDoubleQuoted(Place opening) {
        Optional<Place> meantToClose = Optional.empty();
        for (char letter = inside('"', opening); letter != '"'; letter = inside('"', opening)) {
            if (letter == '\\') {
                Place place = text.place().before();
                boolean isMark = text.peek() == '"';
                readQuotedEscape(place);
                meantToClose = isMark && isAtWordEnd() ? Optional.of(place) : meantToClose;
            } else {
                add(String.valueOf(letter));
            }
            refuseIf(text.isAtLineEnd(), meantToClose);
        }
        refuseIf(!isAtWordEnd(), meantToClose);
    }

    private static void refuseIf(boolean goesOn, Optional<Place> meantToClose) {
        if (goesOn && meantToClose.isPresent()) {
            throw meantToClose.get().mistake("this backslash keeps the quotation mark from closing the word", QUOTE_IT);
        }
    }

    private void readQuotedEscape(Place place) {
        if ("\"\\$`".indexOf(text.peek()) >= 0) {
            isForShell |= text.peek() == '"';
            addEscaped(place);
        } else if (text.isAtLineEnd()) {
            text.skipLineEnd();
        } else {
            add("\\");
        }
    }

    /** Copies a text of JSON with its quotation marks and escapes. It ends in its line. */
    private void copyJsonText(char mark, Place opening) {
        add(String.valueOf(mark));
        boolean isEscaped = false;
        boolean isClosed = false;
        while (!isClosed) {
            if (text.isAtLineEnd()) {
                throw unclosed(mark, opening);
            }
            char letter = (char) text.take();
            add(String.valueOf(letter));
            isClosed = letter == mark && !isEscaped;
            isEscaped = letter == '\\' && mark == '"' && !isEscaped;
        }
        isLiteral = true;
        last = Part.BARE;
    }

    private char inside(char mark, Place opening) {
        if (text.peek() == ScriptText.END) {
            throw unclosed(mark, opening);
        }
        return (char) text.take();
    }

    static Failure unclosed(char mark, Place opening) {
        return opening.mistake("this quotation mark is not closed", "close " + mark + ", or " + QUOTE_IT);
    }

    private boolean isAtWordEnd() {
        return text.isAtBlank() || text.isAtLineEnd();
    }

    private void add(String part) {
        shell.append(part);
        literal.append(part);
    }
}
