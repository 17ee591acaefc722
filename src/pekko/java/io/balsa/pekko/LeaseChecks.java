package io.balsa.pekko;

import com.typesafe.config.Config;
import io.balsa.config.BadConfigException;
import io.balsa.config.ClientConfig;
import io.balsa.config.ClientSettings;
import io.balsa.model.HostName;
import io.balsa.model.PeerAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.pekko.coordination.lease.LeaseSettings;
import org.apache.pekko.coordination.lease.TimeoutSettings;

/** Finds settings with which leases cannot work, or would not protect the application. */
final class LeaseChecks {
    private static final String RESOLVER = "pekko.cluster.split-brain-resolver.";
    private static final String OF_RESOLVER = RESOLVER + "lease-majority.lease-implementation";
    private static final String OF_COORDINATOR = "pekko.cluster.sharding.coordinator-singleton.use-lease";
    private static final List<String> USERS = List.of(
            OF_RESOLVER, "pekko.cluster.singleton.use-lease", "pekko.cluster.sharding.use-lease", OF_COORDINATOR);
    private static final String LONGEST_SESSION = "raft.session.expire-after";
    private static final String ENDS_WHEN_DOWN = "pekko.cluster.run-coordinated-shutdown-when-down";

    private LeaseChecks() {}

    /**
     * Returns the settings of each Balsa lease that Pekko Cluster is told to use. Sharding itself reads them only when
     * it starts its first shard.
     *
     * @throws BadConfigException when one of them cannot work
     */
    static List<TimeoutSettings> usedLeases(Config config) {
        return USERS.stream()
                .filter(user -> usesBalsa(config, user))
                .map(user -> timeouts(config, config.getString(user)))
                .toList();
    }

    private static boolean usesBalsa(Config config, String user) {
        String path = config.hasPath(user) ? config.getString(user) : "";
        if (!path.isEmpty() && !config.hasPath(path)) {
            throw BadConfigException.of(
                    config.getValue(user).origin(),
                    user + " names " + path + ", which is no section of the configuration: use \"raft.lease\"");
        }
        return !path.isEmpty() && section(config, path).getString("lease-class").equals(BalsaLease.class.getName());
    }

    private static Config section(Config config, String path) {
        return config.getConfig(path).withFallback(config.getConfig("pekko.coordination.lease"));
    }

    static TimeoutSettings timeouts(Config config, String path) {
        Config lease = section(config, path);
        try {
            return checked(LeaseSettings.apply(lease, path, "")).timeoutSettings();
        } catch (IllegalArgumentException refusedByPekko) {
            throw BadConfigException.of(
                    lease.getValue("heartbeat-timeout").origin(), path + ": " + refusedByPekko.getMessage());
        }
    }

    /**
     * @throws BadConfigException when a time is too short
     */
    static LeaseSettings checked(LeaseSettings settings) {
        TimeoutSettings timeouts = settings.timeoutSettings();
        require(settings, "heartbeat-timeout", timeouts.getHeartbeatTimeout(), 1000);
        require(settings, "heartbeat-interval", timeouts.getHeartbeatInterval(), 1);
        require(settings, "lease-operation-timeout", timeouts.getOperationTimeout(), 1);
        return settings;
    }

    private static void require(LeaseSettings settings, String key, Duration time, long leastMillis) {
        if (time.toMillis() < leastMillis) {
            Config lease = settings.leaseConfig();
            throw BadConfigException.of(
                    lease.hasPath(key) ? lease.getValue(key).origin() : lease.origin(),
                    key + " of " + settings.leaseName() + " is too short: use at least " + leastMillis + " ms");
        }
    }

    /**
     * @param host of the application's actor system, if it has one
     * @throws BadConfigException when other hosts can join that actor system, but cannot reach the nodes
     */
    static void requireSharedNodes(Config config, Optional<String> host) {
        Collection<String> peers = peers(config);
        Predicate<String> isLoopback = HostName::isLoopback;
        boolean allHere = !peers.isEmpty()
                && peers.stream().map(peer -> PeerAddress.parse(peer).host()).allMatch(isLoopback);
        if (allHere && host.filter(isLoopback.negate()).isPresent() && !config.getBoolean("raft.development")) {
            throw BadConfigException.of(
                    config.getValue("raft.peers").origin(),
                    "raft.peers has only loopback addresses, so each host would grant its own leases: give all members"
                            + " of the Pekko Cluster the same nodes, or set raft.development = on for a single host");
        }
    }

    private static Collection<String> peers(Config config) {
        return SingleNode.isMeant(config)
                ? List.of()
                : ClientConfig.ofApplication(config).members().values();
    }

    static List<String> warnings(Config config, TimeoutSettings timeouts) {
        List<String> warnings = new ArrayList<>();
        checkTimes(config, timeouts, warnings);
        checkPeers(config, warnings);
        if (config.hasPath(ENDS_WHEN_DOWN) && !config.getBoolean(ENDS_WHEN_DOWN)) {
            warnings.add("a downed actor system keeps its leases until it ends: set " + ENDS_WHEN_DOWN + " to on");
        }
        if (usesBalsa(config, OF_COORDINATOR)) {
            warnings.add("Pekko stops the shard region for good when its coordinator loses a lease in an outage: set "
                    + OF_COORDINATOR + " to \"\", and protect the shards with pekko.cluster.sharding.use-lease");
        }
        if (usesBalsa(config, OF_RESOLVER)) {
            checkResolver(config, warnings);
        }
        return warnings;
    }

    private static void checkTimes(Config config, TimeoutSettings timeouts, List<String> warnings) {
        long twoElections = 2 * config.getDuration("raft.election-timeout.max").toMillis();
        Duration certain = ClientSettings.of(config).certain(timeouts.getHeartbeatTimeout());
        if (certain.minus(timeouts.getHeartbeatInterval()).toMillis() < twoElections) {
            warnings.add("all leases may be lost when the Raft leader fails: raise heartbeat-timeout to at least "
                    + 4 * twoElections + " ms");
        }
        Duration longest = config.getDuration(LONGEST_SESSION);
        // A process without a node learns the cluster's limit when it opens its session.
        if (mayHaveNode(config) && timeouts.getHeartbeatTimeout().compareTo(longest) > 0) {
            warnings.add("the cluster cuts heartbeat-timeout to " + longest.toMillis() + " ms: lower it, or raise "
                    + LONGEST_SESSION + " on all nodes");
        }
        if (timeouts.getOperationTimeout().toMillis() < twoElections) {
            warnings.add("acquire may fail when the Raft leader fails: raise lease-operation-timeout to at least "
                    + twoElections + " ms");
        }
    }

    private static boolean mayHaveNode(Config config) {
        return config.hasPath("raft.node-id")
                || !config.getString("raft.discovery.address").isEmpty();
    }

    private static void checkPeers(Config config, List<String> warnings) {
        if (peers(config).size() % 2 == 0 && mayHaveNode(config)) {
            warnings.add(
                    "raft.peers has an even number of nodes, so a split may leave no side with leases: use 3 or 5");
        }
    }

    private static void checkResolver(Config config, List<String> warnings) {
        if (!config.hasPath(RESOLVER + "stable-after")) {
            warnings.add("the split brain resolver does not run: add pekko-cluster-typed to the dependencies");
        } else if (config.getString("pekko.cluster.downing-provider-class").isEmpty()) {
            warnings.add("the split brain resolver does not run: set pekko.cluster.downing-provider-class to"
                    + " org.apache.pekko.cluster.sbr.SplitBrainResolverProvider");
        } else if (!config.getString(RESOLVER + "active-strategy").equals("lease-majority")) {
            warnings.add("the split brain resolver does not use its lease: set " + RESOLVER
                    + "active-strategy to lease-majority");
        }
    }
}
