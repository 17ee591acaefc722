package io.balsa.history;

import io.balsa.history.HistoryLine.Kind;
import io.balsa.history.HistoryLine.Result;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** A slot keeps its value. Only one client uses a slot, and it never writes the same value twice. */
public final class SlotCheck implements HistoryCheck {
    public static final String MAP = "slot";

    private final Map<String, String> values = new HashMap<>();

    /** Key and value of the writes with an unknown result that no read has seen. Each may still happen, once. */
    private final Set<Map.Entry<String, String>> unknown = new HashSet<>();

    @Override
    public void add(HistoryLine line) {
        if (!line.key().startsWith(MAP + "/")) {
            return;
        }
        if (line.kind() == Kind.GET && line.isDone()) {
            check(line);
        } else if (line.kind() == Kind.PUT && line.isDone()) {
            values.put(line.key(), line.arguments().get(0));
        } else if (line.kind() == Kind.PUT && line.result() == Result.UNKNOWN) {
            unknown.add(Map.entry(line.key(), line.arguments().get(0)));
        }
    }

    private void check(HistoryLine read) {
        String expected = values.getOrDefault(read.key(), "");
        if (!read.value().equals(expected) && !unknown.remove(Map.entry(read.key(), read.value()))) {
            throw new BrokenPromise("Nothing is lost", "expected \"" + expected + "\" in " + read);
        }
        values.put(read.key(), read.value());
    }
}
