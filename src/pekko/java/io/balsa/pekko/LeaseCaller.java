package io.balsa.pekko;

import com.typesafe.config.Config;
import io.balsa.coordination.Held;
import io.balsa.threads.ClientEnvironment;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.ExtendedActorSystem;

/**
 * The caller of a lease, known by the name that Pekko gives to the lease. Pekko's split brain resolver and its
 * singleton manager make calls that would give two holders if the lease took them literally.
 */
final class LeaseCaller {
    private static final String RESOLVER = "pekko.cluster.split-brain-resolver.lease-majority";

    private final ExtendedActorSystem system;
    private final String leaseName;

    /** The resolver's {@code release-after}; empty for other callers. */
    private final Optional<Duration> releaseAfter;

    private final AtomicBoolean wasGranted = new AtomicBoolean();

    LeaseCaller(ExtendedActorSystem system, String leaseName) {
        this.system = system;
        this.leaseName = leaseName;
        Config config = system.settings().config();
        this.releaseAfter = config.hasPath(RESOLVER + ".release-after") && leaseName.equals(ofResolver(config))
                ? Optional.of(config.getDuration(RESOLVER + ".release-after"))
                : Optional.empty();
    }

    private String ofResolver(Config config) {
        String chosen = config.getString(RESOLVER + ".lease-name").trim();
        return chosen.isEmpty() ? system.name() + "-pekko-sbr" : chosen;
    }

    /** The name of a singleton's lease is this, and then the path of its manager. */
    static String singletonPrefix(ExtendedActorSystem system) {
        return system.name() + "-singleton-";
    }

    String leaseName() {
        return leaseName;
    }

    boolean isResolver() {
        return releaseAfter.isPresent();
    }

    boolean isSingleton() {
        return below("/").isPresent();
    }

    /**
     * Returns whether a release must be refused. In one tick the resolver may acquire the lease for a new split and
     * release it for the last one, and the other half would get it too. After a refusal it releases again later.
     */
    boolean stillNeeds(Duration sinceAcquired) {
        return releaseAfter.filter(time -> sinceAcquired.compareTo(time) < 0).isPresent();
    }

    /** After any grant but the first, the proxies of a singleton must learn of its new instance. */
    void onGranted(Held held) {
        if (wasGranted.getAndSet(true)) {
            below(SingletonAnnouncer.MANAGER)
                    .ifPresent(name -> ClientEnvironment.REAL
                            .callbacks()
                            .execute(() -> SingletonAnnouncer.start(system, name, held)));
        }
    }

    /** Warns of a classic singleton. Its proxies have names that only the program knows. */
    Optional<String> warning() {
        return below("/user/")
                .map(manager -> "after an outage, a ClusterSingletonProxy does not find the singleton of /user/"
                        + manager
                        + " again: start it with the typed ClusterSingleton, or replace a proxy that does not answer");
    }

    /** Returns the rest of the path of the singleton manager, if the path begins in this way. */
    private Optional<String> below(String path) {
        String prefix = singletonPrefix(system) + system.provider().rootPath().address() + path;
        return leaseName.startsWith(prefix) ? Optional.of(leaseName.substring(prefix.length())) : Optional.empty();
    }
}
