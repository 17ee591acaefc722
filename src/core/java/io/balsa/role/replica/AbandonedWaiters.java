package io.balsa.role.replica;

import io.balsa.machine.apply.Applier;
import io.balsa.machine.context.AppliedIndex;
import io.balsa.model.Payload;
import io.balsa.protocol.Local;
import io.balsa.role.state.Node;
import io.balsa.role.time.Pace;
import java.time.Duration;
import java.util.function.Consumer;

/** Has the applier look for stashed commands whose clients have gone, and appends the commands that end their waits. */
final class AbandonedWaiters {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final Node node;
    private final AppliedIndex applied;
    private final Consumer<Payload> propose;
    private boolean isSearching;
    private long searchedAt;

    /** The end of the log at the last search. The clients' queries may wait until the applier has reached it. */
    private long lastIndex;

    AbandonedWaiters(Node node, AppliedIndex applied, Consumer<Payload> propose) {
        this.node = node;
        this.applied = applied;
        this.propose = propose;
        this.searchedAt = node.clock().now();
        this.lastIndex = node.log().last().index();
    }

    void tick() {
        if (!isSearching
                && !node.clock().isWithin(INTERVAL, searchedAt)
                && applied.get() >= lastIndex
                && hasWaiters()) {
            isSearching = true;
            node.workers().applier().tell(new Applier.FindAbandoned(node.currentTerm()));
        }
    }

    long untilWork() {
        return hasWaiters() ? node.clock().until(INTERVAL, searchedAt) : Pace.NEVER;
    }

    private boolean hasWaiters() {
        return applied.effects().reports().stream()
                .anyMatch(report -> report.stash().commands() > 0);
    }

    /** A command that the leader does not take now is found again by the next search. */
    void onFound(Local.Abandoned found) {
        isSearching = false;
        searchedAt = node.clock().now();
        found.commands().forEach(command -> propose.accept(new Payload.Command(0, 0, 0, command)));
        lastIndex = node.log().last().index();
    }
}
