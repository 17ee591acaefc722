package io.balsa.threads;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The lines of one kind in a {@link LogQueue}, oldest first, and the number of those dropped. Not thread-safe. */
final class WaitingLines {
    static final int MOST_LINES = 4_096;
    static final int MOST_CHARACTERS = 2_000_000;

    private final Deque<Numbered> lines = new ArrayDeque<>();
    private long characters;
    private long dropped;
    private long reported;

    private record Numbered(long number, LogLine line) {}

    /** Adds a line, and drops the oldest ones to make room for it. */
    void addDroppingOldest(long number, LogLine line) {
        while (!fits(line) && !lines.isEmpty() && line.characters() <= MOST_CHARACTERS) {
            removeFirst();
            countDropped();
        }
        addOrDrop(number, line);
    }

    /** Adds a line, or drops it if there is no room. */
    void addOrDrop(long number, LogLine line) {
        if (fits(line)) {
            lines.add(new Numbered(number, line));
            characters += line.characters();
        } else {
            countDropped();
        }
    }

    private boolean fits(LogLine line) {
        return lines.size() < MOST_LINES && characters + line.characters() <= MOST_CHARACTERS;
    }

    boolean isHalfFull() {
        return lines.size() >= MOST_LINES / 2 || characters >= MOST_CHARACTERS / 2;
    }

    /** Returns the number of the oldest line, or the largest number if there is none. */
    long firstNumber() {
        return lines.isEmpty() ? Long.MAX_VALUE : lines.getFirst().number();
    }

    LogLine removeFirst() {
        LogLine line = lines.removeFirst().line();
        characters -= line.characters();
        return line;
    }

    int size() {
        return lines.size();
    }

    List<LogLine> all() {
        return lines.stream().map(Numbered::line).toList();
    }

    void countDropped() {
        dropped++;
    }

    long dropped() {
        return dropped;
    }

    /** Returns how many of the dropped lines the log has not been told of. */
    long unreported() {
        return dropped - reported;
    }

    void countReported(long count) {
        reported += count;
    }
}
