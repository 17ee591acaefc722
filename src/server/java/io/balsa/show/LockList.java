package io.balsa.show;

import io.balsa.InternalApi;
import io.balsa.lock.protocol.LockState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The list of locks, semaphores and elections that are in use: who holds them, and who waits for them. */
@InternalApi
public final class LockList {
    private LockList() {}

    public static Answer of(List<LockState> states) {
        TextTable table = new TextTable("NAME", "STATE", "FENCE", "PERMITS", "CLIENT");
        for (LockState state : states) {
            for (LockState.Holder holder : state.holders()) {
                String permits = holder.permits() + "/" + state.limit();
                table.row(state.name(), "held", holder.fence(), permits, holder.value());
            }
            addRest(table, state, "held", state.holderCount() - state.holders().size());
            state.waiting().forEach(value -> table.row(state.name(), "waiting", null, null, value));
            addRest(
                    table,
                    state,
                    "waiting",
                    state.waitingCount() - state.waiting().size());
        }
        return Answer.of(Map.of("locks", states.stream().map(LockList::fields).toList()), table);
    }

    /** Adds a row for the clients that the nodes do not list, because there are too many. */
    private static void addRest(TextTable table, LockState state, String what, int count) {
        if (count > 0) {
            table.row(state.name(), what, null, null, "and " + count + " more");
        }
    }

    /** Returns the fields of one lock. */
    public static Map<String, Object> fields(LockState state) {
        List<Map<String, Object>> holders = new ArrayList<>();
        for (LockState.Holder holder : state.holders()) {
            Map<String, Object> fields = client(holder.value());
            fields.put("fence", holder.fence());
            fields.put("permits", holder.permits());
            holders.add(fields);
        }
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("name", state.name());
        json.put("limit", state.limit());
        json.put("fence", state.fence());
        json.put("holders", holders);
        json.put("holderCount", state.holderCount());
        json.put("waiting", state.waiting().stream().map(LockList::client).toList());
        json.put("waitingCount", state.waitingCount());
        return json;
    }

    private static Map<String, Object> client(byte[] value) {
        Map<String, Object> fields = new LinkedHashMap<>();
        Answer.put(fields, "value", "encoding", value);
        return fields;
    }
}
