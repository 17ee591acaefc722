package io.balsa.cli.script;

import io.balsa.InternalApi;
import io.balsa.cli.failure.Failure;
import io.balsa.model.ByteOrderMark;
import java.io.Reader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Splits a script into its commands, and each into words. {@link ShellWord} has the rules for quoting. */
@InternalApi
public final class ShellWords {
    private final ScriptText text;
    private int line;

    public ShellWords(Reader script) {
        this.text = new ScriptText(script);
    }

    /**
     * Reads the next command. Skips empty lines, and those that begin with #.
     *
     * @return its words, of which there is at least one; empty at the end of the script
     * @throws Failure when a word is malformed or has two meanings
     */
    public Optional<List<String>> next() {
        List<String> words = new ArrayList<>();
        while (words.isEmpty() && text.peek() != ScriptText.END) {
            skipComment();
            line = text.place().line();
            readLine(words);
        }
        return words.isEmpty() ? Optional.empty() : Optional.of(words);
    }

    /** Returns the line in which the last command has begun. */
    public int line() {
        return line;
    }

    /** Each of several scripts that were joined may begin with a byte order mark. */
    private void skipComment() {
        while (text.isAtBlank() || text.peek() == ByteOrderMark.CHARACTER) {
            text.skip();
        }
        boolean isComment = text.peek() == '#';
        while (isComment && !text.isAtLineEnd()) {
            text.skip();
        }
    }

    private void readLine(List<String> words) {
        while (!text.isAtLineEnd()) {
            if (text.isAtBlank()) {
                text.skip();
            } else {
                String previous = words.isEmpty() ? "" : words.get(words.size() - 1);
                new ShellWord(text, previous).read().ifPresent(words::add);
            }
        }
        text.skip();
    }
}
