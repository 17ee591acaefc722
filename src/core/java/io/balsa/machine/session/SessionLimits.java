package io.balsa.machine.session;

import io.balsa.machine.HostedMachine;
import io.balsa.machine.quota.Quota;
import io.balsa.machine.quota.StateGauges;
import io.balsa.machine.quota.Usage;
import io.balsa.model.Configuration;
import io.balsa.model.FormatLevel;
import io.balsa.model.Payload;
import io.balsa.protocol.reply.RefusedCommand;
import io.balsa.protocol.reply.RefusedCommand.Cause;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps the number of sessions and the size of their replies within the limits, which the entry that opens a session
 * contains. The least recently used sessions are removed first. A session that holds something is not removed for the
 * sake of others: when the replies are too large, it loses only those that were kept for it.
 *
 * <p>With {@link FormatLevel.Rules#evictsFairly}, one client cannot take the room of all others. A tenth of the table
 * is reserved for sessions that hold nothing. Barely used sessions are removed before others, and small replies are
 * spared.
 */
final class SessionLimits {
    private final Sessions sessions;
    private final HostedMachine machine;
    private final Holders holders;
    private final Quota quota;

    /** The sessions by id, least recently used first. */
    private final Map<Long, Session> table;

    private boolean fair;

    /** The limit in the last entry that opened a session; 0 if no entry has done so under the fair rules. */
    private int maxSessions;

    private long maxReplyBytes = Payload.OpenSession.UNLIMITED;

    SessionLimits(Sessions sessions, Map<Long, Session> table, HostedMachine machine, Holders holders) {
        this.sessions = sessions;
        this.table = table;
        this.machine = machine;
        this.holders = holders;
        this.quota = new Quota(machine.members());
    }

    void use(Configuration configuration) {
        fair = configuration.rules().evictsFairly();
        quota.use(configuration);
    }

    /** Makes room for the session that was just opened, or removes it. */
    void opened(Payload.OpenSession limits) {
        maxReplyBytes = limits.maxReplyBytes();
        if (fair) {
            maxSessions = Math.max(1, limits.maxSessions());
            evictReplies();
            evictSessions();
        } else {
            evict(Math.max(1, limits.maxSessions()));
        }
    }

    /** Makes room for the reply that was just kept. */
    void replyKept() {
        if (fair) {
            evictReplies();
        } else if (sessions.replyBytes() > maxReplyBytes) {
            evict(Integer.MAX_VALUE);
        }
    }

    /** Returns why there is no room for a command, in the {@link Quota} or among the holders; empty when there is. */
    Optional<RefusedCommand> refusal(long index, long time, Payload.Command command) {
        Optional<RefusedCommand> ofQuota = quota.refusal(index, time, command);
        boolean mayBeFull = ofQuota.isEmpty() && command.session() != 0 && table.size() > maxHolders();
        return mayBeFull && holders.mayAdd(command) && hasAllHolders()
                ? Optional.of(new RefusedCommand(Cause.SESSIONS_FULL, holders.count(), maxHolders()))
                : ofQuota;
    }

    Quota quota() {
        return quota;
    }

    Usage usage(boolean refusesOpening) {
        Usage.Room room = hasAllHolders() ? Usage.Room.NO_HOLDER : Usage.Room.ENOUGH;
        return quota.usage(table.size(), refusesOpening ? Usage.Room.NO_SESSION : room);
    }

    /** The limits that a snapshot has. */
    record Saved(long maxReplyBytes, int maxSessions, StateGauges.Readings readings) {}

    Saved save() {
        return new Saved(maxReplyBytes, maxSessions, quota.gauges().save());
    }

    void restore(Saved saved) {
        maxReplyBytes = saved.maxReplyBytes();
        maxSessions = saved.maxSessions();
        quota.gauges().restore(saved.readings());
    }

    /**
     * Removes the least recently used sessions until no more than {@code most} are left and their replies are within
     * the limit. Keeps sessions that hold something, but not their replies.
     */
    private void evict(int most) {
        Iterator<Map.Entry<Long, Session>> eldest = table.entrySet().iterator();
        while (eldest.hasNext() && (table.size() > most || sessions.replyBytes() > maxReplyBytes)) {
            Map.Entry<Long, Session> next = eldest.next();
            if (!machine.isHolder(next.getKey())) {
                eldest.remove();
                sessions.forget(next.getKey(), next.getValue());
            } else if (sessions.replyBytes() > maxReplyBytes) {
                sessions.dropReplies(next.getValue());
            }
        }
    }

    /** Returns how many sessions may be open under the fair rules. */
    private int capacity() {
        return Math.min(maxSessions, quota.maxSessions());
    }

    /** Returns the number of slots for sessions that hold nothing. */
    private int reserved() {
        return Math.max(1, capacity() / 10);
    }

    private int maxHolders() {
        return maxSessions == 0 ? Integer.MAX_VALUE : Math.max(1, capacity() - reserved());
    }

    private boolean hasAllHolders() {
        return holders.areAtLeast(maxHolders());
    }

    /**
     * Removes sessions that hold nothing while there are too many. Such sessions keep their reserved slots even when
     * there are more holders than allowed, as after an upgrade or when the limit was lowered.
     */
    private void evictSessions() {
        if (table.size() <= capacity()) {
            return;
        }
        int holding = holders.count();
        int most = Math.max(capacity(), holding + reserved());
        if (table.size() > most) {
            evictBarelyUsed((most - holding + 1) / 2);
        }
        evict(most);
    }

    /**
     * Removes the oldest barely used session among the first sessions that hold nothing. So a client that opens
     * sessions in a loop replaces its own, and a session that was just opened has time for its commands.
     *
     * <p>The holders that it passes count as used now, so that the next search need not pass them again.
     */
    private void evictBarelyUsed(int among) {
        List<Long> passed = new ArrayList<>();
        Iterator<Map.Entry<Long, Session>> eldest = table.entrySet().iterator();
        for (int left = among; left > 0 && eldest.hasNext(); ) {
            Map.Entry<Long, Session> next = eldest.next();
            if (machine.isHolder(next.getKey())) {
                passed.add(next.getKey());
            } else if (next.getKey() != sessions.recentId() && next.getValue().isBarelyUsed()) {
                sessions.close(next.getKey());
                break;
            } else {
                left--;
            }
        }
        passed.add(sessions.recentId()); // it must stay the last one
        passed.forEach(table::get);
    }

    /**
     * Drops the replies of the least recently used sessions, when all together are too large. It spares those with less
     * than half the mean, so that one client with large replies cannot end the small sessions of all others. It frees
     * an eighth of the room, so that it seldom has to look at all sessions.
     */
    private void evictReplies() {
        long limit = Math.min(maxReplyBytes, quota.share());
        if (sessions.replyBytes() <= limit) {
            return;
        }
        long mean = sessions.replyBytes()
                / table.values().stream().filter(session -> session.bytes() > 0).count();
        List<Map.Entry<Long, Session>> large = table.entrySet().stream()
                .filter(session -> session.getValue().bytes() >= mean / 2)
                .map(session -> Map.entry(session.getKey(), session.getValue()))
                .toList();
        for (int i = 0; i < large.size() && sessions.replyBytes() > limit - limit / 8; i++) {
            Map.Entry<Long, Session> next = large.get(i);
            if (machine.isHolder(next.getKey())) {
                sessions.dropReplies(next.getValue());
            } else {
                sessions.close(next.getKey());
            }
        }
    }
}
