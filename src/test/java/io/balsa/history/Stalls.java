package io.balsa.history;

import io.balsa.history.HistoryLine.Kind;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Knows which clients make no progress. A read is none, because it needs no commit. */
public final class Stalls implements HistoryCheck {
    /** When each client has called its newest operation that was done. */
    private final Map<String, Long> newestCalls = new TreeMap<>();

    public void expect(String client) {
        newestCalls.put(client, Long.MIN_VALUE);
    }

    @Override
    public void add(HistoryLine line) {
        if (line.isDone() && line.kind() != Kind.GET && line.kind() != Kind.HOLD) {
            newestCalls.merge(line.client(), line.invoked(), Math::max);
        }
    }

    /** Returns the clients that have completed nothing that they have called after this time. */
    public List<String> since(long time) {
        return newestCalls.keySet().stream()
                .filter(client -> newestCalls.get(client) <= time)
                .toList();
    }
}
