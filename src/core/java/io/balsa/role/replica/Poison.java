package io.balsa.role.replica;

import io.balsa.machine.apply.Applier;
import io.balsa.model.Configuration;
import io.balsa.model.Decisions;
import io.balsa.model.NodeId;
import io.balsa.model.SkipCause;
import io.balsa.protocol.Hello;
import io.balsa.protocol.Local;
import io.balsa.protocol.reply.Alarm;
import io.balsa.role.state.Node;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Whether this server is <em>blocked</em>, because its state machine fails on a command, and which commands it skips. A
 * blocked server still has a sound, if old, state. As a leader it hands over to a voter that got past the command.
 */
final class Poison {
    private final Node node;
    private final PeerReplicas others;
    private Local.Blocked blocked = Local.Blocked.NO_MORE;
    private List<Long> skipped = List.of();

    Poison(Node node, PeerReplicas others) {
        this.node = node;
        this.others = others;
    }

    void onFinding(Local.Blocked now) {
        blocked = now;
    }

    boolean isBlocked() {
        return index() != 0;
    }

    /** The index of the command that the state machine fails on; 0 when there is none. */
    long index() {
        return blocked.index();
    }

    /** Whether this server is blocked, and another member is up, sound, and has applied the command. */
    boolean isOvertaken() {
        return isBlocked()
                && others.otherMembers()
                        .filter(member -> !node.peers().isQuiet(member))
                        .flatMap(member -> others.of(member).stream())
                        .anyMatch(other -> !other.suspended() && other.appliedIndex() >= index());
    }

    /**
     * Tells the applier which commands the newest committed configuration skips. The applier must learn that ahead of
     * time, because the entry that orders a skip comes after the command in the log.
     */
    void announceSkipped(long commitIndex) {
        if (node.configuration().decisions().skipped().equals(skipped)) {
            return; // the common case, and this runs for every commit
        }
        Decisions committed = node.log().configurationAt(commitIndex).decisions();
        if (!committed.skipped().equals(skipped)) {
            skipped = committed.skipped();
            node.workers().applier().tell(new Applier.Skip(skipped, committed.skipCauses()));
        }
    }

    /**
     * Tells the applier at once which commands the leader skips. The log of a server that was away may end between such
     * a command and the entry that says so.
     */
    void follow(NodeId leader) {
        Optional.ofNullable(others.ofMembers().get(leader))
                .filter(other -> !other.skipped().isEmpty())
                .map(other ->
                        new Applier.Skip(other.skipped(), other.skipCauses().orElse(List.of())))
                .ifPresent(node.workers().applier()::tell);
    }

    /**
     * Returns why a command must not be skipped; empty if it may be. It may be skipped only if a majority fails on it
     * and no member is known to have applied it. A deaf member counts, because what it says of itself is current.
     */
    Optional<String> objectionToSkipping(long index, Hello.Replica own) {
        SortedMap<NodeId, Hello.Replica> members = others.ofMembers();
        members.put(node.id(), own);
        Set<NodeId> waiting = having(members, member -> member.poisonIndex() == index && index > 0);
        waiting.removeIf(member -> !member.equals(node.id()) && node.peers().isQuiet(member));
        Set<NodeId> past = having(members, member -> member.appliedIndex() >= index && !member.suspended());
        if (waiting.isEmpty()) {
            return Optional.of(
                    "no member waits at index " + index + "; client.sh diagnose says whether one waits, and where");
        }
        if (!past.isEmpty()) {
            return Optional.of(past + " applied the command at index " + index + ", so it cannot be skipped; restart "
                    + waiting + " with their code, or run " + node.command("refill") + " for each");
        }
        return node.configuration().isQuorum(waiting)
                ? Optional.empty()
                : Optional.of("only " + waiting + " failed at index " + index
                        + " again; start a majority of the voters, and wait until they do");
    }

    /** Returns the decisions that skip an entry. They name what fails there, if this server has seen that. */
    Decisions skipping(long index, Configuration now) {
        Decisions next = now.decisions().skipping(index);
        return blocked.cause()
                .filter(cause -> cause.index() == index)
                .map(next::with)
                .orElse(next);
    }

    private static Set<NodeId> having(Map<NodeId, Hello.Replica> members, Predicate<Hello.Replica> condition) {
        SortedMap<NodeId, Hello.Replica> matching = new TreeMap<>(members);
        matching.values().removeIf(condition.negate());
        return matching.keySet();
    }

    Optional<Alarm> alarm() {
        return isBlocked()
                ? Optional.of(new Alarm(Alarm.POISON_COMMAND, true, blocked.problem(), nextStep()))
                : Optional.empty();
    }

    /**
     * The entry shows nothing of a timer, and a new version would begin only after that entry. The fixed handler comes
     * first, because a skip helps with one timer, and the next timer of that handler makes the nodes exit again.
     */
    private String nextStepForTimer() {
        return "restart the nodes with the handler fixed in the version that runs, which helps all its timers at once."
                + " Only if you cannot, run " + node.command("log skip " + index())
                + ", which sets this one timer aside until a new version has a fixed handler"
                + "; each other timer that fails then costs another exit and skip";
    }

    private String nextStep() {
        if (!isOvertaken()
                && blocked.cause()
                        .filter(cause -> cause.timer() != SkipCause.COMMAND)
                        .isPresent()) {
            return nextStepForTimer();
        }
        return isOvertaken()
                ? "other members got past it: restart this node with their code, or run "
                        + node.command("refill " + node.id())
                : "restart the nodes with fixed code; or look at the command with "
                        + node.command("log show --entry " + index()) + ", and run "
                        + node.command("log skip " + index());
    }
}
