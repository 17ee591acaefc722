package io.balsa.show;

import io.balsa.InternalApi;
import io.balsa.model.Holding;
import io.balsa.protocol.SessionList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The list of sessions, with a row for each thing that a session holds. */
@InternalApi
public final class SessionTable {
    private SessionTable() {}

    public static Answer of(List<SessionList.Row> sessions) {
        TextTable table = new TextTable("SESSION", "IDLE", "HOLDS", "NAME", "FENCE", "CLIENT");
        sessions.forEach(session -> addRows(table, session));
        return Answer.of(
                Map.of("sessions", sessions.stream().map(SessionTable::fields).toList()), table);
    }

    private static void addRows(TextTable table, SessionList.Row session) {
        String idle = session.idleMillis() / 1000 + "s";
        for (Holding one : session.holdings()) {
            Long fence = one.fence() == 0 ? null : one.fence();
            byte[] client = one.client().length == 0 ? null : one.client();
            table.row(session.id(), idle, kind(one), one.name(), fence, client);
        }
        long rest = session.holdingCount() - session.holdings().size();
        if (rest > 0 || session.holdings().isEmpty()) {
            table.row(session.id(), idle, rest > 0 ? rest + " more" : null, null, null, null);
        }
    }

    private static Map<String, Object> fields(SessionList.Row session) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("session", session.id());
        json.put("idleMs", session.idleMillis());
        json.put("ttlMs", session.ttlMillis());
        json.put("replyBytes", session.replyBytes());
        json.put("holdingCount", session.holdingCount());
        json.put(
                "holdings",
                session.holdings().stream().map(SessionTable::fields).toList());
        return json;
    }

    private static Map<String, Object> fields(Holding holding) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("kind", kind(holding));
        Answer.put(json, "name", "nameEncoding", holding.name());
        json.put("fence", holding.fence());
        Answer.put(json, "client", "clientEncoding", holding.client());
        return json;
    }

    private static String kind(Holding holding) {
        return holding.kind().name().toLowerCase(Locale.ROOT);
    }
}
