package io.balsa.coordination;

import io.balsa.client.ClusterStatus;
import io.balsa.client.Connection;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.UnavailableException;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.threads.Log;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Tells the failures of a reader that will pass from those that will not, and logs each kind once. */
final class ReaderFailures {
    /** The time between two attempts. One that the state machine refuses is an entry of the log. */
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private final Connection connection;
    private final String reader;
    private final Log log;

    /** The last warning, until events come again. */
    private volatile String logged = "";

    /** Whether the last attempt was refused too. */
    private volatile boolean wasRefused;

    /** @param reader names it for people */
    ReaderFailures(Connection connection, String reader, Log log) {
        this.connection = connection;
        this.reader = reader;
        this.log = log;
    }

    void onAnswer() {
        wasRefused = false;
    }

    void onEvents() {
        logged = "";
    }

    /** Completes with true when the next attempt is due, and with false if there must be none. */
    CompletionStage<Boolean> awaitRetry(Throwable failure) {
        if (connection.isClosed()) {
            return CompletableFuture.completedFuture(false);
        } else if (failure instanceof UnavailableException
                || failure instanceof OutcomeUnknownException
                || is(Refusal.SESSIONS_FULL, failure)
                || is(Refusal.SKIPPED, failure)) {
            return pause("the cluster", failure);
        } else if (is(Refusal.UNSUPPORTED, failure)) { // the upgrade may also have ended since the refusal
            return isUpgrading()
                    .thenCompose(upgrading -> upgrading ? pause("the end of an upgrade", failure) : onceMore());
        }
        return CompletableFuture.completedFuture(false);
    }

    static boolean is(Refusal refusal, Throwable failure) {
        return failure instanceof RefusedException refused && refused.refusal() == refusal;
    }

    private CompletionStage<Boolean> onceMore() {
        boolean isFirst = !wasRefused;
        wasRefused = true;
        return CompletableFuture.completedFuture(isFirst);
    }

    /** Also true when the cluster does not answer. */
    private CompletionStage<Boolean> isUpgrading() {
        return connection
                .admin()
                .status()
                .thenApply(ReaderFailures::hasNewerCode)
                .exceptionally(unknown -> true);
    }

    private static boolean hasNewerCode(ClusterStatus status) {
        return status.members().stream()
                .flatMap(member -> member.versions().stream())
                .anyMatch(version -> version.played() < version.newest());
    }

    private CompletionStage<Boolean> pause(String what, Throwable failure) {
        warn("waits for " + what, failure.getMessage());
        return connection.timers().completeAfter(new CompletableFuture<>(), true, PAUSE);
    }

    void warn(String what, String why) {
        if (!logged.equals(what)) {
            logged = what;
            log.warn("{} {}: {}", reader, what, why);
        }
    }
}
