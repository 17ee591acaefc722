package io.balsa.show.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.InternalApi;
import io.balsa.client.RefusedException;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.model.ShardSet;
import io.balsa.show.Answer;
import io.balsa.show.TextTable;
import io.balsa.typed.Event;
import io.balsa.typed.Readers;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The answers to the readers of events, and to the operator who looks at them. */
@InternalApi
public final class ReaderAnswers {
    /** What to do when events are kept, and there is no reader. */
    public static final String WITHOUT_READER = "events are kept until the first reader is added: start one, or add one"
            + " and remove it again, which drops them and keeps no more";

    private ReaderAnswers() {}

    private record Row(String name, long confirmed, long behind, long lagMs) {}

    private record Position(boolean ok, Object confirmed) {}

    /** For a set, the numbers are sums. A sum is no position, so the answer also has the newest one of each shard. */
    static Answer list(List<Readers> groups, boolean isSet) {
        Readers readers = Readers.sumOf(groups);
        TextTable table = new TextTable("READER", "CONFIRMED", "BEHIND", "LAG");
        List<Row> rows = new ArrayList<>();
        for (Readers.Reader one : readers.readers()) {
            table.row(one.name(), one.confirmed(), one.behind(), one.lag().toSeconds() + " s");
            rows.add(
                    new Row(one.name(), one.confirmed(), one.behind(), one.lag().toMillis()));
        }
        String positions =
                groups.stream().map(group -> Long.toString(group.newest())).collect(Collectors.joining(","));
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("newest", readers.newest());
        if (isSet) {
            json.put("positions", positions);
        }
        json.put("kept", readers.kept());
        json.put("bytes", readers.bytes());
        json.put("readers", rows);
        String newest = isSet ? "newest positions " + positions + "\n" : "newest position " + positions + ", ";
        String title = newest + "events kept " + readers.kept() + ", in "
                + readers.bytes() + " bytes"
                + (rows.isEmpty() && readers.kept() > 0 ? "\n" + WITHOUT_READER : "");
        return Answer.of(json, title, table);
    }

    /** Returns the answer to a request that adds a reader or confirms, with the position in each group. */
    public static Answer confirmed(List<Long> positions) {
        String text = positions.stream().map(String::valueOf).collect(Collectors.joining(","));
        return Answer.of(
                new Position(true, positions.size() == 1 ? positions.get(0) : text), text, "OK  confirmed " + text);
    }

    /** @throws RefusedException when the reader has not existed */
    public static Answer removed(String reader, boolean hasExisted) {
        if (!hasExisted) {
            throw new RefusedException(Refusal.NO_READER, "the machine has no reader \"" + reader + "\"");
        }
        return Answer.of(Map.of("ok", true), "OK");
    }

    /**
     * @param events each is the name of its record, a blank, and the record
     * @param set that they are from; empty for a single group
     */
    public static Answer of(List<Event<byte[]>> events, Optional<ShardSet> set) {
        TextTable table = new TextTable(set.isPresent() ? "BOOKMARK" : "POSITION", "TYPE", "EVENT");
        List<Map<String, Object>> all = new ArrayList<>();
        for (Event<byte[]> event : events) {
            byte[] bytes = event.value();
            int blank = blankIn(bytes);
            Map<String, Object> json = new LinkedHashMap<>();
            set.ifPresent(known -> json.put("shard", known.group(event.shard())));
            json.put("position", event.position());
            json.put("index", event.index());
            json.put("timeMs", event.time());
            event.date().ifPresent(date -> json.put("date", date.toString()));
            json.put("bookmark", event.bookmark());
            json.put("version", event.version());
            json.put("type", new String(bytes, 0, blank, UTF_8));
            String line = JsonText.put(json, "event", Arrays.copyOfRange(bytes, blank + 1, bytes.length));
            table.row(json.get(set.isPresent() ? "bookmark" : "position"), json.get("type"), line);
            all.add(json);
        }
        return Answer.of(Map.of("events", all), table);
    }

    private static int blankIn(byte[] event) {
        int at = 0;
        while (event[at] != ' ') {
            at++;
        }
        return at;
    }
}
