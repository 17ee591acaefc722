package io.balsa.role;

import io.balsa.InternalApi;
import io.balsa.machine.context.AppliedIndex;
import io.balsa.measure.Measures;
import io.balsa.model.NodeId;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.Alarm;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What one server is doing, for any thread to read at any time. Two values that are read one after the other may be of
 * different moments.
 */
@InternalApi
public final class NodeView {
    private final AppliedIndex applied = new AppliedIndex();
    private final Measures measures = new Measures();
    private final AtomicLong handled = new AtomicLong();
    private volatile String role = "Starting";
    private volatile long term;
    private volatile Optional<NodeId> leader = Optional.empty();
    private volatile Optional<String> refusal = Optional.empty();
    private volatile Target target = new Target("", "");
    private volatile List<Alarm> credentialAlarms = List.of();

    /** Whether this server leads, as far as it knows. Another server may have become leader a moment ago. */
    public boolean isLeader() {
        return role.equals(Leader.NAME);
    }

    /** Starting, Follower, PreCandidate, Candidate or Leader; Stopped when the server has stopped or failed. */
    public String role() {
        return role;
    }

    /** The current leader as far as this server knows, which may be itself. */
    public Optional<NodeId> leader() {
        return leader;
    }

    public long term() {
        return term;
    }

    /**
     * The reason why the other members refuse this server's messages, with what to do about it; empty when they do not.
     */
    public Optional<String> refusal() {
        return refusal;
    }

    /** Sets or clears the {@link #refusal}. It is for Balsa's own admission check, not for programs. */
    public void setRefusal(Optional<String> reason) {
        refusal = reason;
    }

    /** Sets the alarms about certificates and tokens. It is for Balsa's own check of those files, not for programs. */
    public void setCredentialAlarms(List<Alarm> raised) {
        credentialAlarms = raised;
    }

    List<Alarm> credentialAlarms() {
        return credentialAlarms;
    }

    /** The cluster and the history of this server; not {@link Target#known} until it has read its data folder. */
    public Target target() {
        return target;
    }

    /** The index of the last entry that the state machine has applied; 0 before the first one. */
    public long appliedIndex() {
        return applied.get();
    }

    /** Returns the generation of the applied entries; 0 before the first restore or forced recovery. */
    public long generation() {
        return applied().generation();
    }

    /** Returns false while a state machine keeps the date, and has not reached this one, in ms since 1970. */
    public boolean hasAppliedDate(long date) {
        return applied.date() >= date;
    }

    /** The measurements of this server. */
    public Measures measures() {
        return measures;
    }

    /** Returns how many messages the server has handled. The number grows as long as the server does not hang. */
    public long handledMessages() {
        return handled.get();
    }

    /** Counts a handled message. Only the server's thread calls this, so the increment need not be atomic. */
    void countHandled() {
        handled.setRelease(handled.getPlain() + 1);
    }

    AppliedIndex applied() {
        return applied;
    }

    /** Notes that the server has stopped or failed. */
    public void stopped() {
        show("Stopped", term, Optional.empty());
    }

    void show(Target own) {
        target = own;
    }

    void show(String newRole, long newTerm, Optional<NodeId> newLeader) {
        leader = newLeader;
        term = newTerm;
        role = newRole;
    }
}
