package io.balsa.example;

import io.balsa.example.EventLog.Append;
import io.balsa.example.EventLog.Event;
import io.balsa.example.EventLog.Position;
import io.balsa.example.EventLog.Read;
import io.balsa.store.Store;
import io.balsa.store.StoreView;
import io.balsa.typed.DiskHandlers;
import io.balsa.typed.Query;
import io.balsa.typed.Table;
import io.balsa.typed.TypedDiskMachine;
import java.util.List;

/** The second version of the {@link EventLog}, which knows when each stream was last written. */
public final class EventLogV2 extends TypedDiskMachine {
    // begin second
    public record Head(long length, long time) {}

    public record GetHead(String stream) implements Query<Head> {}

    final Table<Position, Event> events = table("events", Position.class, Event.class);
    final Table<String, Head> heads = table("heads", String.class, Head.class);

    @Override
    protected DiskHandlers handlers() {
        return newHandlers()
                .after(new EventLog(), this::migrate)
                .onCommand(Append.class, this::append)
                .onQuery(Read.class, this::read)
                .onQuery(GetHead.class, (view, query) -> head(view, query.stream()));
    }

    private void migrate(EventLog old, Store store) {
        old.lengths.scan(store).rows().forEach(row -> {
            Event last = events.get(store, new Position(row.key(), row.value())).orElseThrow();
            heads.put(store, row.key(), new Head(row.value(), last.time()));
            old.lengths.delete(store, row.key());
        });
    }
    // end second

    private Head head(StoreView view, String stream) {
        return heads.get(view, stream).orElse(new Head(0, 0));
    }

    private long append(Store store, Append append, Origin origin) {
        long number = head(store, append.stream()).length() + 1;
        heads.put(store, append.stream(), new Head(number, origin.time()));
        events.put(store, new Position(append.stream(), number), new Event(append.text(), origin.time()));
        return number;
    }

    private List<Event> read(StoreView view, Read read) {
        Position first = new Position(read.stream(), read.from());
        return events.scan(view)
                .withLeading(read.stream())
                .from(first)
                .values()
                .limit(100)
                .toList();
    }
}
