package io.balsa.machine.session;

import io.balsa.InternalApi;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.SessionMachine;
import io.balsa.machine.quota.StateGauges;
import io.balsa.machine.quota.Usage;
import io.balsa.model.Configuration;
import io.balsa.model.Invariant;
import io.balsa.model.Payload;
import io.balsa.model.SkipCause;
import io.balsa.protocol.SessionList;
import io.balsa.protocol.reply.ClientReply.Status;
import io.balsa.protocol.reply.RefusedCommand;
import io.balsa.storage.SnapshotPart;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Makes commands exactly once: applies each command of a session at most once, and returns the same reply for every
 * repetition (§8, thesis §6.3).
 *
 * <p>The table is part of the replicated state, so every decision here depends only on the log. A session expires by
 * the times in the entries, or is removed by the {@link SessionLimits}. A command of a session that has ended is never
 * applied, because it may be a repetition.
 *
 * <p>A client that acknowledges replies has its commands applied in the order of their sequences. A command that comes
 * before an earlier one is ignored, and the client sends it again. A client gives a command up by acknowledging it, so
 * a copy that is still under way is refused as settled, and never applied behind a later command.
 *
 * <p>A {@link SessionMachine} releases what a session holds when the session ends, so sessions end at the same entry on
 * every server: at the first one whose time is past their expiry.
 */
@InternalApi
public final class Sessions {
    /** After so many commands the sessions free the room that bursts of replies have left behind. */
    private static final int TRIM_INTERVAL = 32_768;

    private final HostedMachine machine;
    private final Holders holders;
    private final SessionLimits limits;

    /** The sessions by id, least recently used first. */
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

    /**
     * No session that holds something ends before this log time; {@link SessionMachine#NEVER} when none holds anything.
     */
    private long earliestRelease = SessionMachine.NEVER;

    /** The index of the command that an operator had skipped last. */
    private long skipped;

    /** Whether the last attempt to open a session has failed, and none has ended since. Only an alarm depends on it. */
    private boolean refusesOpening;

    private boolean keepsOrder;
    private int untilTrim = TRIM_INTERVAL;
    private long replyBytes;

    private boolean hasEndedAny;
    private long oldestDroppedReply = Long.MAX_VALUE;

    /** The sessions of a machine that has applied nothing yet. */
    public Sessions(HostedMachine machine) {
        this.machine = machine;
        this.holders = new Holders(machine.members());
        this.limits = new SessionLimits(this, table, machine, holders);
    }

    /**
     * Begins to apply the entry at {@code index}. First ends everything that has expired at its log time, in ms.
     */
    public void begin(long index, long time) {
        this.index = index;
        hasEndedAny = false;
        oldestDroppedReply = Long.MAX_VALUE;
        now = Math.max(now, time);
        if (now >= earliestEnd) {
            endExpired();
        }
        if (machine.timed().isPresent() && now >= machine.nextExpiry()) {
            machine.timed().get().expire(origin(0));
        }
        limits.quota().measureIfDue(now);
    }

    /** Returns whether a session has ended at the current entry. */
    public boolean hasEndedAny() {
        return hasEndedAny;
    }

    /** Returns the index of the oldest command whose reply the current entry has dropped; else the largest long. */
    public long oldestDroppedReply() {
        return oldestDroppedReply;
    }

    /** Returns the log time of the last applied entry, in ms. */
    public long time() {
        return now;
    }

    /** Returns the log time at which something will expire that a client may wait for; may be too low. */
    public long nextExpiry() {
        return machine.timed().isPresent() ? Math.min(earliestRelease, machine.nextExpiry()) : SessionMachine.NEVER;
    }

    /**
     * Opens a session, and removes others if there are too many.
     *
     * @return false when there is no room, because all others hold something
     */
    public boolean open(long id, Payload.OpenSession open) {
        Session session = new Session(open.window(), open.expireAfterMillis(), now);
        close(id);
        table.put(id, session);
        recentId = id;
        recent = session;
        earliestEnd = Math.min(earliestEnd, session.end());
        limits.opened(open);
        refusesOpening = !table.containsKey(id);
        return !refusesOpening;
    }

    public void close(long session) {
        Session closed = table.remove(session);
        if (closed != null) {
            forget(session, closed);
        }
    }

    /** Closes all sessions, the least recently used first. */
    public void closeAll() {
        List.copyOf(table.keySet()).forEach(this::close);
    }

    public int count() {
        return table.size();
    }

    /** Returns the size of all kept replies in bytes. */
    long replyBytes() {
        return replyBytes;
    }

    /** Uses the format level and the decisions of a configuration, from the entry that holds it on. */
    public void use(Configuration configuration) {
        keepsOrder = configuration.rules().keepsOrder();
        limits.use(configuration);
    }

    /** Returns how much of its limits the state uses. */
    public Usage usage() {
        return limits.usage(refusesOpening);
    }

    /** Answers a query: an operator's for the sessions here, any other by the machine. */
    public byte[] query(byte[] query) {
        return SessionList.Query.isIn(query)
                ? SessionListing.page(SessionList.Query.decode(query), table, holders, now)
                        .encode()
                : machine.code().query(query);
    }

    /** Makes {@link #apply} refuse the command of the next entry, without calling the machine. */
    public void skip(long next, Optional<SkipCause> cause) {
        skipped = next;
        machine.members().all(HostedMachine::effects).forEach(effects -> effects.skip(next, cause));
    }

    /** Applies the command of the current entry, unless it was applied before or its session refuses it. */
    public CommandResult apply(Payload.Command command) {
        if (command.session() == 0) {
            return result(command);
        }
        if (!touch(command.session())) {
            return CommandResult.refused(Status.SESSION_EXPIRED, index);
        }
        long floor = keepsOrder ? Math.abs(command.firstUnacknowledged()) : command.firstUnacknowledged();
        long firstKept = recent.firstKeptIndex();
        dropped(firstKept, recent.settle(floor));
        CommandResult result = applyOnce(command);
        trimIfDue();
        long end = recent.end();
        if (end < earliestRelease && machine.isHolder(command.session())) {
            earliestRelease = end;
        }
        return result;
    }

    /** Returns whether a repetition of the command that was applied last would get its reply again. */
    public boolean keepsReplyTo(Payload.Command command) {
        return recentId != 0 && command.session() == recentId && !recent.isSettled(command.sequence());
    }

    public void write(DataOutput out) throws IOException {
        write(now, limits.save(), table, out);
    }

    private static void write(long now, SessionLimits.Saved limits, Map<Long, Session> table, DataOutput out)
            throws IOException {
        out.writeLong(now);
        out.writeLong(limits.maxReplyBytes());
        limits.readings().write(out);
        if (limits.maxSessions() > 0) {
            out.writeInt(-limits.maxSessions()); // the sign tells it from the number of sessions
        }
        out.writeInt(table.size());
        for (Map.Entry<Long, Session> session : table.entrySet()) {
            out.writeLong(session.getKey());
            session.getValue().write(out);
        }
    }

    /** Returns a copy of the table, which may be written on any thread while this one changes. */
    public SnapshotPart freeze() {
        long time = now;
        SessionLimits.Saved saved = limits.save();
        Map<Long, Session> copy = new LinkedHashMap<>();
        table.forEach((id, session) -> copy.put(id, session.copy()));
        return out -> write(time, saved, copy, new DataOutputStream(out));
    }

    /** Replaces the whole table by one that {@link #write} has written. */
    public void read(DataInput in) throws IOException {
        table.clear();
        holders.forgetCount();
        recentId = 0;
        replyBytes = 0;
        earliestEnd = 0;
        earliestRelease = 0;
        now = in.readLong();
        long maxReplyBytes = in.readLong();
        refusesOpening = false;
        int first = in.readInt();
        StateGauges.Readings readings = StateGauges.Readings.NONE;
        if (first == StateGauges.Readings.MARK) {
            readings = StateGauges.Readings.read(in);
            first = in.readInt();
        }
        limits.restore(new SessionLimits.Saved(maxReplyBytes, Math.max(0, -first), readings));
        for (int left = first < 0 ? in.readInt() : first; left > 0; left--) {
            long id = in.readLong();
            Session session = Session.read(in);
            replyBytes += session.bytes();
            table.put(id, session);
        }
    }

    /**
     * Copies a table that {@link #write} has written, with all replies settled. A backup has no use for them, because a
     * restore ends all sessions, and they may quote what has been deleted.
     */
    public static void copyWithoutReplies(DataInput in, DataOutput out) throws IOException {
        out.writeLong(in.readLong());
        out.writeLong(in.readLong());
        int count = in.readInt();
        if (count == StateGauges.Readings.MARK) {
            StateGauges.Readings.read(in).write(out);
            count = in.readInt();
        }
        if (count < 0) {
            out.writeInt(count);
            count = in.readInt();
        }
        out.writeInt(count);
        for (int left = count; left > 0; left--) {
            out.writeLong(in.readLong());
            Session.copyWithoutReplies(in, out);
        }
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
        if (keepsOrder && command.firstUnacknowledged() > 0 && recent.lacksEarlierThan(sequence)) {
            return CommandResult.OUT_OF_TURN;
        }
        CommandResult result = result(command);
        replyBytes += recent.keep(sequence, result);
        limits.replyKept();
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
            if (machine.isHolder(id)) {
                earliestRelease = Math.min(earliestRelease, session.end());
            }
        });
    }

    /** Returns the id of the session that was used last; 0 if it has ended. */
    long recentId() {
        return recentId;
    }

    void dropReplies(Session session) {
        long firstKept = session.firstKeptIndex();
        dropped(firstKept, session.settleAll());
    }

    private void dropped(long firstIndex, long bytes) {
        replyBytes -= bytes;
        if (bytes > 0) {
            oldestDroppedReply = Math.min(oldestDroppedReply, firstIndex);
        }
    }

    /** Ends a session that was just removed from the table. */
    void forget(long id, Session session) {
        replyBytes -= session.bytes();
        hasEndedAny = true;
        refusesOpening = false;
        if (id == recentId) {
            recentId = 0;
        }
        if (machine.timed().isPresent()) {
            holders.beforeChange(id);
            machine.timed().get().sessionEnded(origin(id));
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
        Optional<RefusedCommand> refusal = limits.refusal(index, now, command);
        CommandResult result = refusal.isPresent()
                ? CommandResult.refused(refusal.get(), index)
                : CommandResult.done(index, applied(command));
        limits.quota().afterCommand(now, command.command(), refusal.isEmpty());
        return result;
    }

    private byte[] applied(Payload.Command command) {
        holders.beforeChange(command.session());
        byte[] reply = machine.apply(index, now, command.session(), command.command());
        holders.afterChange(command.session());
        if (reply == null) {
            Invariant.check(
                    false,
                    "%s answered null to the command at index %s",
                    machine.code().getClass(),
                    index);
        }
        return reply;
    }
}
