package io.balsa.machine;

import io.balsa.model.Holding;
import io.balsa.protocol.SessionList;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Answers an operator's query for the open sessions. */
final class SessionListing {
    private SessionListing() {}

    /**
     * @param table is only iterated, because a look-up would change its order, which is part of the replicated state
     * @param now log time in ms
     */
    static SessionList page(SessionList.Query query, Map<Long, Session> table, Holders holders, long now) {
        List<Map.Entry<Long, Session>> sorted = table.entrySet().stream()
                .filter(session -> session.getKey() > query.after())
                .sorted(Map.Entry.comparingByKey())
                .toList();
        List<SessionList.Row> rows = new ArrayList<>();
        long bytes = 0;
        for (Map.Entry<Long, Session> session : sorted) {
            if (bytes >= SessionList.MAX_BYTES) {
                return new SessionList(rows, true);
            }
            List<Holding> held =
                    holders.heldBy(session.getKey()).filter(query::wants).toList();
            if (query.lock().length == 0 || !held.isEmpty()) {
                SessionList.Row row = row(session.getKey(), session.getValue(), held, now);
                rows.add(row);
                bytes += row.bytes();
            }
        }
        return new SessionList(rows, false);
    }

    private static SessionList.Row row(long id, Session session, List<Holding> held, long now) {
        List<Holding> shown = held.stream().limit(SessionList.MAX_SHOWN).toList();
        return new SessionList.Row(
                id, now - session.usedAt(), session.expireAfter(), session.bytes(), held.size(), shown);
    }
}
