package io.balsa.sim.effects;

import io.balsa.InternalApi;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.protocol.AppendEntries;
import io.balsa.sim.network.SimNetwork;
import io.balsa.sim.runtime.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The entries that leaders have sent. Each committed entry is among them. They are decoded only when asked for. */
@InternalApi
public final class SentEntries implements SimNetwork.Tap {
    private final List<AppendEntries.Request> unread = new ArrayList<>();
    private final Map<EntryId, Link> links = new HashMap<>();
    private long newestTime;

    private record Link(EntryId previous, long time) {}

    @Override
    public void onSend(SimNetwork.Transmission transmission) {
        if (transmission.message() instanceof AppendEntries.Request request && request.block().length > 0) {
            unread.add(request);
        }
    }

    /** Returns a log time that no server has applied yet. */
    long unusedTime() {
        read();
        return newestTime + 1;
    }

    /** Returns the time at each index of the log that ends with this entry. */
    long[] timesUpTo(EntryId last) {
        read();
        long[] times = new long[Math.toIntExact(last.index() + 1)];
        for (EntryId id = last; id.index() > 1; id = links.get(id).previous()) {
            if (!links.containsKey(id)) {
                throw new Violation("A committed entry was replicated", "no leader has sent " + id);
            }
            times[(int) id.index()] = links.get(id).time();
        }
        return times;
    }

    private void read() {
        for (AppendEntries.Request request : unread) {
            EntryId previous = request.previous();
            for (LogEntry entry : request.entries()) {
                links.put(entry.id(), new Link(previous, entry.time()));
                newestTime = Math.max(newestTime, entry.time());
                previous = entry.id();
            }
        }
        unread.clear();
    }
}
