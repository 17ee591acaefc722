package io.balsa.pekko;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.coordination.AsyncLocks;
import io.balsa.threads.QueuedLogger;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.coordination.lease.LeaseException;
import org.apache.pekko.coordination.lease.LeaseSettings;
import org.apache.pekko.coordination.lease.TimeoutSettings;
import org.slf4j.Logger;

/** Acquires and releases a lease at the start, so that a wrong set-up shows before the first split of the cluster. */
final class LeaseTrial {
    private static final Duration PAUSE = Duration.ofSeconds(10);
    private static final Logger LOG = QueuedLogger.of(BalsaLease.class);

    private final Config config;
    private final Address self;
    private final Leases leases;
    private final TimeoutSettings timeouts;

    LeaseTrial(ExtendedActorSystem system, Leases leases, TimeoutSettings timeouts) {
        this.config = system.settings().config();
        this.self = system.provider().getDefaultAddress();
        this.leases = leases;
        this.timeouts = timeouts;
    }

    /** Warns of doubtful settings. Then tries until it succeeds, and logs each result. */
    void begin() {
        LeaseChecks.warnings(config, timeouts).forEach(LOG::warn);
        repeat();
    }

    private void repeat() {
        AsyncLocks locks = leases.locks(timeouts);
        once().whenComplete((done, failure) -> {
            if (failure == null) {
                LOG.info("leases work: {} has acquired and released one", self.hostPort());
            } else if (!locks.isClosed()) {
                LOG.warn(
                        "leases do not work yet: {}. Check that most of raft.peers run and can reach this process",
                        failure.getCause().getMessage());
                CompletionStage<Void> pause = leases.timers().pause(PAUSE);
                pause.thenRunAsync(this::repeat, leases.timers().environment().callbacks());
            }
        });
    }

    CompletionStage<Done> once() {
        LeaseSettings settings =
                new LeaseSettings("trial-" + UUID.randomUUID(), self.hostPort(), timeouts, ConfigFactory.empty());
        BalsaLease lease = new BalsaLease(settings, leases);
        return lease.acquire()
                .thenApply(acquired -> lease.checkLease())
                .thenCompose(held -> lease.release().thenApply(released -> held))
                .thenApply(held -> {
                    if (!held) {
                        throw new LeaseException("the lease was lost at once: raise heartbeat-timeout");
                    }
                    return Done.done();
                });
    }
}
