package io.balsa.machine.session;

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
                .limit(query.skipped() > 0 ? 1 : Long.MAX_VALUE)
                .toList();
        List<SessionList.Row> rows = new ArrayList<>();
        long bytes = 0;
        for (Map.Entry<Long, Session> session : sorted) {
            if (bytes >= SessionList.MAX_BYTES) {
                return new SessionList(rows, true);
            }
            SessionList.Row row = row(query, session, holders, now);
            if (query.lock().length == 0 || !row.holdings().isEmpty()) {
                rows.add(row);
                bytes += row.bytes();
            }
        }
        return new SessionList(rows, false);
    }

    /**
     * Returns the row of one session. It reads only the holdings that are shown, because a session may have more keys
     * than fit into memory.
     */
    private static SessionList.Row row(
            SessionList.Query query, Map.Entry<Long, Session> listed, Holders holders, long now) {
        long id = listed.getKey();
        Session session = listed.getValue();
        boolean all = query.lock().length == 0;
        List<Holding> held = all
                ? holders.heldBy(id)
                        .skip(query.skipped())
                        .limit(SessionList.MAX_SHOWN)
                        .toList()
                : holders.locksOf(id).filter(query::wants).toList();
        long count = all ? holders.countHeldBy(id) : held.size();
        List<Holding> shown = held.stream().limit(SessionList.MAX_SHOWN).toList();
        return new SessionList.Row(id, now - session.usedAt(), session.expireAfter(), session.bytes(), count, shown);
    }
}
