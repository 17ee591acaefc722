package io.balsa.sim.checks;

import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.Payload;
import io.balsa.released.Levels;
import io.balsa.sim.checks.ReferenceLog.Committed;
import io.balsa.sim.runtime.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Works out when sessions end, from the log entries and their times alone. No command may be applied if its session was
 * never opened, was closed, or was unused for too long (thesis §6.3).
 */
public final class SessionChecks {
    private final Map<EntryId, LogEntry> travelled = new HashMap<>();
    private final Map<Long, Session> open = new HashMap<>();
    private final List<String> inOrder = new ArrayList<>();
    private boolean keepsOrder;
    private long now;
    private long expired;

    /** A session that is open. */
    private static final class Session {
        private final long expireAfter;
        private long usedAt;

        Session(long expireAfter, long usedAt) {
            this.expireAfter = expireAfter;
            this.usedAt = usedAt;
        }
    }

    void recordEntries(Entries entries) {
        entries.forEach(entry -> travelled.putIfAbsent(entry.id(), entry));
    }

    /** Sessions that were used after they had expired. */
    public long expired() {
        return expired;
    }

    /** Returns the words that {@link #check} has seen applied since the cluster began to keep each client's order. */
    public List<String> appliedInOrder() {
        return inOrder;
    }

    /**
     * @param committed all committed entries, in the order of the log
     * @param applied the commands that state machines have applied, by index
     */
    public void check(List<Committed> committed, Map<Long, String> applied) {
        for (Committed one : committed) {
            LogEntry entry = travelled.get(one.id());
            if (entry == null) {
                return; // the entry was never sent, so its content is not known here
            }
            now = Math.max(now, entry.time());
            check(entry, applied.get(entry.index()));
        }
    }

    private void check(LogEntry entry, String word) {
        if (entry.payload() instanceof Payload.OpenSession limits) {
            open.put(limits.idAt(entry.index()), new Session(limits.expireAfterMillis(), now));
        } else if (entry.payload() instanceof Payload.CloseSession close) {
            open.remove(close.session());
        } else if (entry.payload() instanceof Payload.Reconfigure change) {
            keepsOrder = change.configuration().formatLevel() >= Levels.EIGHTH;
        } else if (entry.payload() instanceof Payload.Command command && command.session() != 0) {
            if (keepsOrder && word != null) {
                inOrder.add(word);
            }
            boolean alive = use(command.session());
            if (!alive && word != null) {
                String seen = word + " at " + entry.index() + ", of session " + command.session();
                throw new Violation("Commands of ended sessions are not applied", seen);
            }
        }
    }

    private boolean use(long session) {
        Session found = open.get(session);
        if (found == null) {
            return false;
        }
        if (now - found.usedAt > found.expireAfter) {
            expired++;
            open.remove(session);
            return false;
        }
        found.usedAt = now;
        return true;
    }
}
