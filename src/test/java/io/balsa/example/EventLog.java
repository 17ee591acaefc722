package io.balsa.example;

import io.balsa.store.Store;
import io.balsa.store.StoreView;
import io.balsa.typed.Command;
import io.balsa.typed.DiskHandlers;
import io.balsa.typed.Query;
import io.balsa.typed.Table;
import io.balsa.typed.TypedDiskMachine;
import java.util.List;

public final class EventLog extends TypedDiskMachine {
    public sealed interface Request {}

    /** Is answered with the number of the event in its stream. */
    public record Append(String stream, String text) implements Request, Command<Long> {}

    /** Is answered with up to 100 events, from this number on. */
    public record Read(String stream, long from) implements Request, Query<List<Event>> {}

    public record Position(String stream, long number) {}

    public record Event(String text, long time) {}

    final Table<Position, Event> events = table("events", Position.class, Event.class);
    final Table<String, Long> lengths = table("lengths", String.class, Long.class);

    @Override
    protected DiskHandlers handlers() {
        return newHandlers().onCommand(Append.class, this::append).onQuery(Read.class, this::read);
    }

    private long append(Store store, Append append, Origin origin) {
        long number = lengths.get(store, append.stream()).orElse(0L) + 1;
        lengths.put(store, append.stream(), number);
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
