package io.balsa.sim.server;

import io.balsa.InternalApi;
import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.protocol.Target;
import io.balsa.sim.network.SimNetwork;
import io.balsa.sim.network.WireCodec;
import io.balsa.sim.runtime.SimRuntime;
import io.balsa.sim.runtime.SimSystem;
import java.time.Duration;
import java.util.Collection;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * What all servers and clients of one run share: the runtime, the actor system, the network, the random numbers, the
 * wall clock, and how slow disks are.
 */
@InternalApi
public class SimEnvironment {
    public static final String CLUSTER = "simulated";
    public static final String GROUP = "main";
    public static final Target TARGET = new Target(CLUSTER, GROUP);
    public static final int LARGEST_COMMAND = 1024 * 1024;

    /** The wall clock of all servers when a run begins, in ms since 1970. */
    public static final long WALL_CLOCK_AT_START = 1_800_000_000_000L;

    private final SimRuntime runtime = SimRuntime.current();
    private final SimSystem system;
    private final SimNetwork network;
    private final SplittableRandom random;
    private long longestSyncNanos;
    private long wallClockAtStart = WALL_CLOCK_AT_START;

    /** Ends the earlier run of this thread. Nothing runs in the new environment yet. */
    public SimEnvironment(long seed) {
        random = new SplittableRandom(seed);
        system = SimSystem.fresh(random.nextLong());
        network = new SimNetwork(runtime, new WireCodec(system.actors()), random.nextLong());
    }

    public SimRuntime runtime() {
        return runtime;
    }

    public SimSystem system() {
        return system;
    }

    public SimNetwork network() {
        return network;
    }

    public SplittableRandom random() {
        return random;
    }

    /** Sets the longest time of a sync from now on. */
    public void slowDisks(Duration force) {
        longestSyncNanos = force.toNanos();
    }

    /** Draws the time of the next sync. */
    public long nextSyncNanos() {
        return longestSyncNanos == 0 ? 0 : random.nextLong(longestSyncNanos);
    }

    /** The wall clock of all servers, in ms since 1970. */
    public long wallMillis() {
        return wallClockAtStart + runtime.nanos() / 1_000_000;
    }

    /** Sets the wall clock, so that this run can continue the time of an earlier one. */
    public void setWallMillis(long millis) {
        wallClockAtStart += millis - wallMillis();
    }

    public static String address(NodeId node) {
        return "pekko://sim@" + node + ":7000/user/raft";
    }

    public static Configuration configuration(Collection<NodeId> nodes) {
        TreeMap<NodeId, String> members = new TreeMap<>();
        nodes.forEach(node -> members.put(node, address(node)));
        return Configuration.of(members);
    }
}
