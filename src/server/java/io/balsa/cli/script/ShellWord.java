package io.balsa.cli.script;

import io.balsa.cli.failure.Failure;
import io.balsa.cli.script.ScriptText.Place;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Reads one word of a script as a POSIX shell does, but replaces no variables or patterns.
 *
 * <p>Scripts for earlier versions have words that a shell would change, but that no tool for quoting writes: with
 * quotation marks after bare text, as in JSON and {@code name="x"}, or with backslashes that {@code printf %q} would
 * not have set, as in {@code C:\data}. These stay as they are. So the word is read both ways at once, and its own
 * characters decide. A word with evidence for both readings is refused.
 */
final class ShellWord {
    /** The characters that {@code printf %q} escapes, besides blanks and quotation marks. */
    private static final String SPECIAL = "\\|&;()<>!{}*[?]^$`,#~=";

    /** The characters that {@code printf %q} of no shell leaves without a backslash. */
    private static final String ALWAYS_ESCAPED = "|&;()<>{}*[?]^$`";

    private static final Pattern OPTION = Pattern.compile("--[a-z-]+");

    /** The options whose value is {@code KEY=VALUE}. */
    private static final Set<String> PAIR_OPTIONS = Set.of("--if", "--put", "--put-keep-ttl");

    private static final String QUOTE_IT = "put the whole word in single quotes, and write '\\'' for each ' in it";

    private final ScriptText text;
    private final StringBuilder shell = new StringBuilder();
    private final StringBuilder literal = new StringBuilder();
    private boolean isForShell;
    private boolean isLiteral;
    private boolean hasBracket;
    private boolean hasBareSpecial;

    /** Whether the word has an escape that some shells write and others do not, such as in {@code C:\#x}. */
    private boolean hasRareEscape;

    private boolean hasBareComma;
    private boolean hasEscapedComma;

    /** Whether the next equals sign without quotes ends the name of an option, or the key of a pair. */
    private boolean isInName;

    /** The length of the word at which the value of an option or a pair begins. */
    private int valueStart = -1;

    private Part last = Part.NONE;

    /** The first place at which the two readings differ. */
    private Optional<Place> difference = Optional.empty();

    private enum Part {
        NONE,
        BARE,
        QUOTED
    }

    /** @param previous the word before this one; empty for the first of a line */
    ShellWord(ScriptText text, String previous) {
        this.text = text;
        this.isInName = PAIR_OPTIONS.contains(previous);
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
        boolean keepsEscapes = isLiteral || (!isForShell && (hasBareSpecial || (hasBareComma && hasEscapedComma)));
        if (difference.isPresent() && (isForShell ? isLiteral : hasRareEscape && !keepsEscapes)) {
            throw difference.get().mistake("this backslash may be an escape, or a part of the word", QUOTE_IT);
        }
        return Optional.of((keepsEscapes ? literal : shell).toString());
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
            readBare(letter, place);
        }
    }

    private void readBare(char letter, Place place) {
        hasBracket |= "{[(<".indexOf(letter) >= 0;
        hasBareSpecial |= ALWAYS_ESCAPED.indexOf(letter) >= 0;
        hasBareComma |= letter == ',';
        if (letter == '=' && isInName && shell.indexOf("=", valueStart) >= 0) {
            throw place.mistake("the key of this pair has an equals sign", "use put for such a key");
        }
        if (letter == '=' && (isInName || OPTION.matcher(shell).matches())) {
            isInName = !isInName && PAIR_OPTIONS.contains(shell.toString());
            valueStart = shell.length() + 1;
            hasBracket = false;
            hasBareSpecial = false;
        }
        add(letter + text.takePlain());
        last = Part.BARE;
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
        hasEscapedComma |= letter == ',';
        hasRareEscape |= (letter == '#' || letter == '=') && !shell.isEmpty();
        shell.append(letter);
        literal.append('\\').append(letter);
        difference = difference.or(() -> Optional.of(place));
    }

    private void readQuoted(char mark, Place place) {
        if (hasBracket || (last == Part.BARE && !beginsAValue())) {
            boolean isText = hasBracket || (!isForShell && (mark == '"' || isLiteral));
            if (!isText) {
                throw place.mistake("this quotation mark may begin a quoted part, or be a part of the word", QUOTE_IT);
            }
            copyWithMarks(mark, place);
            return;
        }
        isForShell = true;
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
        return shell.length() == valueStart || (!isLiteral && shell.charAt(shell.length() - 1) == '/');
    }

    private void readSingleQuoted(Place opening) {
        for (char letter = inside('\'', opening); letter != '\''; letter = inside('\'', opening)) {
            add(letter + text.takePlain());
        }
    }

    /**
     * In {@code "C:\data\"} the last mark is escaped, and the word must not take the following words or lines. Escaped
     * marks that come in pairs raise no such doubt.
     */
    private void readDoubleQuoted(Place opening) {
        Optional<Place> meantToClose = Optional.empty();
        boolean isUnpaired = false;
        for (char letter = inside('"', opening); letter != '"'; letter = inside('"', opening)) {
            if (letter == '\\' && text.peek() == '"') {
                Place place = text.place().before();
                readQuotedEscape();
                isUnpaired = !isUnpaired;
                meantToClose = isUnpaired && isAtWordEnd() ? Optional.of(place) : Optional.empty();
            } else if (letter == '\\') {
                readQuotedEscape();
            } else {
                add(letter + text.takePlain());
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

    private void readQuotedEscape() {
        if ("\"\\$`".indexOf(text.peek()) >= 0) {
            add(String.valueOf((char) text.take()));
        } else if (text.isAtLineEnd()) {
            text.skipLineEnd();
        } else {
            add("\\");
        }
    }

    /** Copies a text, such as one of JSON, with its quotation marks and escapes. It ends in its line. */
    private void copyWithMarks(char mark, Place opening) {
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
