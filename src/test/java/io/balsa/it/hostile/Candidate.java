package io.balsa.it.hostile;

import io.balsa.coordination.Candidacy;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.Election;
import io.balsa.it.hostile.Ledger.Holder;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** One candidacy. Most of its terms do their work in {@code elected}, and ignore interrupts there. */
final class Candidate {
    private final Ledger ledger;
    private final Coordination shared;
    private final SplittableRandom random;
    private final Mischief inLost;
    private final Duration time;
    private Optional<Holder> present = Optional.empty();

    /** Completes when {@code lost} is called, which may be before {@code elected} has run its first line. */
    private CompletableFuture<Void> told = new CompletableFuture<>();

    private Thread electionThread;

    Candidate(Ledger ledger, Coordination shared, SplittableRandom random) {
        this.ledger = ledger;
        this.shared = shared;
        this.random = random;
        this.inLost = Mischief.any(random);
        this.time = Duration.ofMillis(random.nextInt(5_000, 25_000));
    }

    void takePart() {
        Candidacy candidacy = shared.election("election").join("a candidate", this::elected, this::lost);
        Mischief.block(time);
        candidacy.close();
    }

    private void elected(Election.Term term) {
        CompletableFuture<Void> ofThisTerm = enter(term);
        switch (random.nextInt(8)) {
            case 0 -> Mischief.THROWS.inListener(shared, ledger);
            case 1 -> Mischief.CALLS_BACK.inListener(shared, ledger);
            default -> Waits.uninterruptibly(ofThisTerm, Ledger.LONGEST_CALL);
        }
    }

    /** A leader knows no more of its validity than that it has not been told of a loss. */
    private synchronized CompletableFuture<Void> enter(Election.Term term) {
        electionThread = Thread.currentThread();
        CompletableFuture<Void> own = told;
        if (!own.isDone()) {
            present = Optional.of(new Holder("election", term.fence(), () -> !own.isDone(), new AtomicBoolean()));
            ledger.enter(present.get(), 1);
        }
        return own;
    }

    private void lost(String reason) {
        if (leave()) {
            ledger.count("told election");
            inLost.inListener(shared, ledger);
        }
    }

    /** The last call of a term is that on the thread of {@code elected}. */
    private synchronized boolean leave() {
        boolean wasLeader = present.isPresent();
        present.ifPresent(ledger::leave);
        present = Optional.empty();
        told.complete(null);
        if (Thread.currentThread() == electionThread) {
            told = new CompletableFuture<>();
        }
        return wasLeader;
    }
}
