package io.balsa.spring;

import io.balsa.coordination.Candidacy;
import io.balsa.coordination.Election;
import io.balsa.threads.LogText;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.event.LeaderEventPublisher;

/**
 * One {@link Candidate} in the {@link Election} of its role. As with Spring Integration's initiators, the candidate is
 * called first and the event follows, and a listener that throws an exception does not end the term. But the
 * endpoints of the role stop before all that, because no code of the application may delay them.
 */
final class RoleCandidacy {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderInitiator.class);

    private final Election election;
    private final Candidate candidate;
    private final LeaderEventPublisher events;
    private final RoleEndpoints endpoints;

    /** Null while the candidate takes no part. */
    private Candidacy candidacy;

    RoleCandidacy(Election election, Candidate candidate, LeaderEventPublisher events, RoleEndpoints endpoints) {
        this.election = election;
        this.candidate = candidate;
        this.events = events;
        this.endpoints = endpoints;
    }

    synchronized void join() {
        if (candidacy == null) {
            AtomicReference<Term> newest = new AtomicReference<>();
            candidacy = election.join(
                    candidate.getId(),
                    term -> {
                        newest.set(new Term(term.fence()));
                        newest.get().grant();
                    },
                    reason -> newest.get().revoke());
        }
    }

    void leave() {
        Candidacy last;
        synchronized (this) {
            last = candidacy;
            candidacy = null;
        }
        if (last != null) {
            last.close();
        }
    }

    /** A term that ends during {@code onGranted} is revoked only later, and the candidate may swallow its interrupt. */
    private synchronized boolean isLeading() {
        return candidacy != null && candidacy.isLeading();
    }

    private void publish(Runnable event) {
        try {
            event.run();
        } catch (RuntimeException failure) {
            LOG.warn("a listener for the leader of {} has failed", candidate.getRole(), LogText.escaped(failure));
        }
    }

    private final class Term implements LeaderContext {
        private final long fence;
        private volatile boolean leader = true;

        Term(long fence) {
            this.fence = fence;
        }

        /** By its contract, a candidate that throws an {@link InterruptedException} has stopped leading. */
        void grant() {
            endpoints.release();
            try {
                candidate.onGranted(this);
            } catch (InterruptedException ended) {
                this.yield();
            }
            if (leader && isLeading()) {
                publish(() -> events.publishOnGranted(candidate, this, getRole()));
            }
        }

        /** Each step follows even when the one before it fails. */
        void revoke() {
            leader = false;
            CompletableFuture<Void> stopped = stopEndpoints();
            try {
                candidate.onRevoked(this);
            } finally {
                publish(() -> events.publishOnRevoked(candidate, this, getRole()));
                endpoints.await(stopped);
            }
        }

        private CompletableFuture<Void> stopEndpoints() {
            try {
                return endpoints.stop();
            } catch (RuntimeException failure) {
                return CompletableFuture.failedFuture(failure);
            }
        }

        /** Goes to the end of the queue. The next leader begins when this one has been revoked. */
        @Override
        public void yield() {
            synchronized (RoleCandidacy.this) {
                boolean leads = leader;
                leader = false;
                if (leads && candidacy != null) {
                    candidacy.closeAsync();
                    candidacy = null;
                    join();
                }
            }
        }

        @Override
        public boolean isLeader() {
            return leader;
        }

        @Override
        public String getRole() {
            return candidate.getRole();
        }

        @Override
        public long fence() {
            return fence;
        }

        @Override
        public String toString() {
            return candidate.getId() + " as the leader of " + getRole() + " with fence " + fence;
        }
    }
}
