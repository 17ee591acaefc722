package io.balsa.machine;

import io.balsa.model.Configuration;
import io.balsa.model.FormatLevel;
import io.balsa.model.Invariant;
import io.balsa.model.Payload;
import io.balsa.protocol.SessionList;
import io.balsa.protocol.reply.ClientReply.Status;
import io.balsa.protocol.reply.RefusedCommand;
import io.balsa.protocol.reply.RefusedCommand.Cause;
import io.balsa.storage.SnapshotPart;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Makes commands exactly once: applies each command of a session at most once, and returns the same reply for every
 * repetition (§8, thesis §6.3).
 *
 * <p>The table is part of the replicated state, so every decision here depends only on the log. The entry that opens a
 * session contains the limits. When there are too many sessions, or their replies are too large, the least recently
 * used ones are removed, in the order of the log. A session expires by the times in the entries. A command of a removed
 * session is never applied, because it may be a repetition.
 *
 * <p>A {@link SessionMachine} releases what a session holds when the session ends, so sessions end at the same entry on
 * every server: at the first one whose time is past their expiry. A session that holds something is not removed for the
 * sake of others. When the replies are too large, it loses only those that were kept for it.
 *
 * <p>From {@link FormatLevel#FOURTH} on, one client cannot take the room of all others. The {@link Quota} refuses
 * commands that make a full state grow. A tenth of the table is reserved for sessions that hold nothing. Barely used
 * sessions are removed before others, and small replies are spared.
 */
final class Sessions {
    /** After so many commands the sessions free the room that bursts of replies have left behind. */
    private static final int TRIM_INTERVAL = 32_768;

    private final StateMachine machine;
    private final Quota quota;
    private final Holders holders;
    private final UsageReport report = new UsageReport();

    /** Least recently used first. */
    private final LinkedHashMap<Long, Session> table = new LinkedHashMap<>(16, 0.75f, true);

    /**
     * The session that was used last, which is also the last one in the table. It saves a look-up for most commands of
     * a batch.
     */
    private long recentId;

    private Session recent = new Session(1, Payload.OpenSession.UNLIMITED, 0);

    /** Log time of the entry that is being applied, in ms. */
    private long now;

    /** Index of the entry that is being applied. */
    private long index;

    /** No session ends before this log time. It may be too low, because sessions that are used end later. */
    private long earliestEnd;

    /** The same for sessions that hold something; {@link SessionMachine#NEVER} when none does. */
    private long earliestRelease = SessionMachine.NEVER;

    /** The index of the command that an operator had skipped last. */
    private long skipped;

    /** Whether the rules of format level 4 apply. */
    private boolean fair;

    /** The limit in the last entry that opened a session; 0 if no entry has done so at format level 4. */
    private int maxSessions;

    /** Whether the last attempt to open a session has failed, and none has ended since. Only an alarm depends on it. */
    private boolean refusesOpening;

    private int untilTrim = TRIM_INTERVAL;
    private long replyBytes;
    private long maxReplyBytes = Payload.OpenSession.UNLIMITED;

    /** The sessions of a machine that has applied nothing yet. */
    Sessions(StateMachine machine) {
        this.machine = machine;
        NamedMachines machines = NamedMachines.of(machine);
        this.quota = new Quota(machines);
        this.holders = new Holders(machines);
    }

    /**
     * Begins to apply the entry at {@code index}. First ends everything that has expired at its log time, in ms.
     */
    void begin(long index, long time) {
        this.index = index;
        now = Math.max(now, time);
        if (now >= earliestEnd) {
            endExpired();
        }
        if (machine instanceof SessionMachine timed && now >= timed.nextExpiry()) {
            timed.expire(origin(0));
        }
    }

    /** Returns the log time at which something will expire that a client may wait for; may be too low. */
    long nextExpiry() {
        return machine instanceof SessionMachine timed
                ? Math.min(earliestRelease, timed.nextExpiry())
                : SessionMachine.NEVER;
    }

    /**
     * Opens a session, and removes others if there are too many.
     *
     * @return false when there is no room, because all others hold something
     */
    boolean open(long id, Payload.OpenSession limits) {
        Session session = new Session(limits.window(), limits.expireAfterMillis(), now);
        close(id);
        table.put(id, session);
        recentId = id;
        recent = session;
        maxReplyBytes = limits.maxReplyBytes();
        earliestEnd = Math.min(earliestEnd, session.end());
        if (fair) {
            maxSessions = Math.max(1, limits.maxSessions());
            evictReplies();
            evictSessions();
        } else {
            evict(Math.max(1, limits.maxSessions()));
        }
        refusesOpening = !table.containsKey(id);
        return !refusesOpening;
    }

    void close(long session) {
        Session closed = table.remove(session);
        if (closed != null) {
            forget(session, closed);
        }
    }

    /** Closes all sessions, the least recently used first. */
    void closeAll() {
        List.copyOf(table.keySet()).forEach(this::close);
    }

    int count() {
        return table.size();
    }

    /** Returns the size of all kept replies in bytes. */
    long replyBytes() {
        return replyBytes;
    }

    /** Uses the format level and the decisions of a configuration, from the entry that holds it on. */
    void use(Configuration configuration) {
        fair = configuration.formatLevel() >= FormatLevel.FOURTH;
        quota.limit(fair ? configuration.decisions().quotaBytes() : 0);
        quota.limitDisk(configuration.decisions().diskQuota());
    }

    /** Returns how much of its limits the state uses. */
    Usage usage() {
        UsageReport.Room room = hasAllHolders() ? UsageReport.Room.NO_HOLDER : UsageReport.Room.ENOUGH;
        return report.of(
                quota.used(),
                quota.limit(),
                table.size(),
                refusesOpening ? UsageReport.Room.NO_SESSION : room,
                quota.usedOnDisk());
    }

    /** Answers a query: an operator's for the sessions here, any other by the machine. */
    byte[] query(byte[] query) {
        return SessionList.Query.isIn(query)
                ? SessionListing.page(SessionList.Query.decode(query), table, holders, now)
                        .encode()
                : machine.query(query);
    }

    /** Makes {@link #apply} refuse the command of the current entry, without calling the machine. */
    void skipCurrent() {
        skipped = index;
    }

    /** Applies the command of the current entry, unless it was applied before or its session refuses it. */
    CommandResult apply(Payload.Command command) {
        if (command.session() == 0) {
            return result(command);
        }
        if (!touch(command.session())) {
            return CommandResult.refused(Status.SESSION_EXPIRED, index);
        }
        replyBytes -= recent.settle(command.firstUnacknowledged());
        CommandResult result = applyOnce(command);
        trimIfDue();
        long end = recent.end();
        if (end < earliestRelease && isHolder(command.session())) {
            earliestRelease = end;
        }
        return result;
    }

    /** Returns whether a repetition of the command that was applied last would get its reply again. */
    boolean keepsReplyTo(Payload.Command command) {
        return recentId != 0 && command.session() == recentId && !recent.isSettled(command.sequence());
    }

    void write(DataOutput out) throws IOException {
        out.writeLong(now);
        out.writeLong(maxReplyBytes);
        if (maxSessions > 0) {
            out.writeInt(-maxSessions); // the sign tells it from the number of sessions
        }
        out.writeInt(table.size());
        for (Map.Entry<Long, Session> session : table.entrySet()) {
            out.writeLong(session.getKey());
            session.getValue().write(out);
        }
    }

    /** Returns a copy of the table, which may be written on any thread while this one changes. */
    SnapshotPart freeze() {
        Sessions frozen = new Sessions(machine);
        frozen.now = now;
        frozen.maxReplyBytes = maxReplyBytes;
        frozen.maxSessions = maxSessions;
        table.forEach((id, session) -> frozen.table.put(id, session.copy()));
        return out -> frozen.write(new DataOutputStream(out));
    }

    /** Replaces the whole table by one that {@link #write} has written. */
    void read(DataInput in) throws IOException {
        table.clear();
        holders.forgetCount();
        recentId = 0;
        replyBytes = 0;
        earliestEnd = 0;
        earliestRelease = 0;
        now = in.readLong();
        maxReplyBytes = in.readLong();
        refusesOpening = false;
        int first = in.readInt();
        maxSessions = Math.max(0, -first);
        for (int left = first < 0 ? in.readInt() : first; left > 0; left--) {
            long id = in.readLong();
            Session session = Session.read(in);
            replyBytes += session.bytes();
            table.put(id, session);
        }
    }

    /** Returns a hash that is equal on all replicas that have applied the same entries. */
    long hash() {
        StateHash hash = new StateHash();
        try {
            write(new DataOutputStream(hash));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return hash.value();
    }

    private CommandResult applyOnce(Payload.Command command) {
        long sequence = command.sequence();
        if (recent.isSettled(sequence)) {
            return CommandResult.refused(Status.SETTLED, index);
        }
        if (recent.isBeyondWindow(sequence)) {
            return CommandResult.refused(Status.BEYOND_WINDOW, index);
        }
        int kept = recent.find(sequence);
        if (kept >= 0) {
            return recent.kept(kept);
        }
        CommandResult result = result(command);
        replyBytes += recent.keep(sequence, result);
        if (fair) {
            evictReplies();
        } else if (replyBytes > maxReplyBytes) {
            evict(Integer.MAX_VALUE);
        }
        return result;
    }

    private void trimIfDue() {
        if (--untilTrim == 0) {
            untilTrim = TRIM_INTERVAL;
            table.values().forEach(Session::trim);
        }
    }

    /**
     * Records the use of a session and makes it the recent one. Returns false when there is no such session.
     */
    private boolean touch(long session) {
        Session found = session == recentId ? recent : table.get(session);
        if (found == null) {
            return false;
        }
        recentId = session;
        recent = found;
        found.usedAt(now);
        return true;
    }

    /**
     * Removes the least recently used sessions until no more than {@code most} are left and their replies are within
     * the limit. Keeps sessions that hold something, but not their replies.
     */
    private void evict(int most) {
        Iterator<Map.Entry<Long, Session>> eldest = table.entrySet().iterator();
        while (eldest.hasNext() && (table.size() > most || replyBytes > maxReplyBytes)) {
            Map.Entry<Long, Session> next = eldest.next();
            if (!isHolder(next.getKey())) {
                eldest.remove();
                forget(next.getKey(), next.getValue());
            } else if (replyBytes > maxReplyBytes) {
                replyBytes -= next.getValue().settleAll();
            }
        }
    }

    /** Returns how many sessions may be open at format level 4. */
    private int capacity() {
        return Math.min(maxSessions, quota.maxSessions());
    }

    /** Returns the number of places for sessions that hold nothing. */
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
     * Removes sessions that hold nothing while there are too many. They keep their reserved places also when the
     * holders have more than their own, as after an upgrade or with a lower limit.
     */
    private void evictSessions() {
        if (table.size() <= capacity()) {
            return;
        }
        int held = holders.count();
        int most = Math.max(capacity(), held + reserved());
        if (table.size() > most) {
            evictBarelyUsed((most - held + 1) / 2);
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
            if (isHolder(next.getKey())) {
                passed.add(next.getKey());
            } else if (next.getKey() != recentId && next.getValue().isBarelyUsed()) {
                close(next.getKey());
                break;
            } else {
                left--;
            }
        }
        passed.add(recentId); // it must stay the last one
        passed.forEach(table::get);
    }

    /**
     * Drops the replies of the least recently used sessions, when all together are too large. It spares those with less
     * than half the mean, so that one client with large replies cannot end the small sessions of all others. It frees
     * an eighth of the room, so that it seldom has to look at all sessions.
     */
    private void evictReplies() {
        long limit = Math.min(maxReplyBytes, quota.share());
        if (replyBytes <= limit) {
            return;
        }
        long mean = replyBytes
                / table.values().stream().filter(session -> session.bytes() > 0).count();
        List<Map.Entry<Long, Session>> large = table.entrySet().stream()
                .filter(session -> session.getValue().bytes() >= mean / 2)
                .map(session -> Map.entry(session.getKey(), session.getValue()))
                .toList();
        for (int i = 0; i < large.size() && replyBytes > limit - limit / 8; i++) {
            Map.Entry<Long, Session> next = large.get(i);
            if (isHolder(next.getKey())) {
                replyBytes -= next.getValue().settleAll();
            } else {
                close(next.getKey());
            }
        }
    }

    /** Ends expired sessions, the least recently used first, and finds out when the next ones end. */
    private void endExpired() {
        table.entrySet().removeIf(entry -> {
            boolean expired = now >= entry.getValue().end();
            if (expired) {
                forget(entry.getKey(), entry.getValue());
            }
            return expired;
        });
        earliestEnd = SessionMachine.NEVER;
        earliestRelease = SessionMachine.NEVER;
        table.forEach((id, session) -> {
            earliestEnd = Math.min(earliestEnd, session.end());
            if (isHolder(id)) {
                earliestRelease = Math.min(earliestRelease, session.end());
            }
        });
    }

    private boolean isHolder(long session) {
        return machine instanceof SessionMachine timed && timed.isHolder(session);
    }

    private void forget(long id, Session session) {
        replyBytes -= session.bytes();
        refusesOpening = false;
        if (id == recentId) {
            recentId = 0;
        }
        if (machine instanceof SessionMachine timed) {
            holders.beforeChange(id);
            timed.sessionEnded(origin(id));
            holders.afterChange(id);
        }
    }

    private SessionMachine.Origin origin(long session) {
        return new SessionMachine.Origin(index, now, session);
    }

    private CommandResult result(Payload.Command command) {
        if (index == skipped) {
            return CommandResult.refused(RefusedCommand.SKIPPED, index);
        }
        if (quota.refuses(command)) {
            return CommandResult.refused(new RefusedCommand(Cause.QUOTA, quota.used(), quota.limit()), index);
        }
        if (quota.isDiskFull() && quota.mayGrowOnDisk(origin(command.session()), command.command())) {
            StoreUsage full = quota.usedOnDisk();
            return CommandResult.refused(new RefusedCommand(Cause.QUOTA, full.usedBytes(), full.quotaBytes()), index);
        }
        if (command.session() != 0 && table.size() > maxHolders() && holders.mayAdd(command) && hasAllHolders()) {
            return CommandResult.refused(new RefusedCommand(Cause.SESSIONS_FULL, holders.count(), maxHolders()), index);
        }
        return CommandResult.done(index, applied(command));
    }

    private byte[] applied(Payload.Command command) {
        holders.beforeChange(command.session());
        byte[] reply = machine instanceof SessionMachine timed
                ? timed.apply(origin(command.session()), command.command())
                : machine.apply(index, command.command());
        holders.afterChange(command.session());
        Invariant.check(reply != null, "%s answered null to the command at index %s", machine.getClass(), index);
        return reply;
    }
}
