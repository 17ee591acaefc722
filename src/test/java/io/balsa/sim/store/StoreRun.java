package io.balsa.sim.store;

import io.balsa.config.Settings;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.StateMachine;
import io.balsa.model.NodeId;
import io.balsa.sim.cluster.ClientProgram;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.disk.SimEngine;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.fixture.StoreFiles;
import io.balsa.sim.plan.RunPlan;
import io.balsa.sim.plan.StoreConditions;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.runtime.SimProcess;
import io.balsa.sim.runtime.Violation;
import io.balsa.storage.CorruptionException;
import io.balsa.store.BufferedStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/** The state on disk in a {@code FaultRun}: its machines, the programs that use them, its faults and its checks. */
public final class StoreRun {
    /** The engine's memory, of which half must be free on the disk. */
    static final long MEMORY_BYTES = 16 << 20;

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration LONGEST_QUERY = Duration.ofMinutes(1);
    private static final String FINAL_PAIRS = "Final pairs are the model's";

    /** An idle server has the view of its applier, and one for each machine whose last snapshot has failed. */
    private static final int MOST_IDLE_VIEWS = 4;

    private final Cluster cluster;
    private final StoreConditions conditions;
    private final EventCounts counts;
    private final SplittableRandom random;
    private final StoreFaults faults;
    private final List<StoreModel> models = new ArrayList<>();
    private final List<StoreProgram> programs = new ArrayList<>();
    private final Map<NodeId, List<StoreReplica>> replicas = new TreeMap<>();

    /** The servers that have found damage, and have had no sound store since. */
    private final Map<NodeId, BufferedStore> foundDamaged = new TreeMap<>();

    /** When {@link #everyTick} asks its condition again, in ms. */
    private long nextTick;

    /** Must be created before the servers start, and after their other machines are known. */
    public StoreRun(Cluster cluster, StoreConditions conditions, EventCounts counts) {
        this.cluster = cluster;
        this.conditions = conditions;
        this.counts = counts;
        this.random = cluster.environment().random().split();
        this.faults = new StoreFaults(cluster, counts);
        models.add(new StoreModel(new StoreSubject.Pairs()));
        if (conditions.ranges()) {
            models.add(new StoreModel(new StoreSubject.Ranges()));
        }
        models.forEach(model -> programs.add(new StoreProgram(cluster, model, counts)));
        cluster.environment().addMachines(this::withMachines);
        cluster.environment().stores(this::settings, conditions.flushBytes());
        cluster.environment().runtime().slowBackground(conditions.slowestBackground());
        cluster.servers().forEach(server -> server.diskFaults().beforeEachUse(name -> beforeUse(server, name)));
        cluster.safety().alsoCheck(this::checkDamage);
        counts.add("storeSeeds", 1);
    }

    private Settings.Store settings(NodeId node) {
        int number = Math.floorMod(node.name().hashCode(), 4);
        boolean onDisk = switch (conditions.keyValues()) {
            case HEAP -> false;
            case DISK -> true;
            case MIXED -> number % 2 == 0;
            case CHANGING -> random.nextInt(3) > 0;
        };
        long quota = conditions.quotaBytes() == 0 ? 0 : conditions.quotaBytes() + 100L * number;
        return new Settings.Store(
                onDisk,
                MEMORY_BYTES,
                conditions.bufferBytes(),
                quota,
                conditions.readers(),
                CHECK_INTERVAL,
                LONGEST_QUERY);
    }

    private StateMachine withMachines(SimProcess process, StateMachine others) {
        ClusterServer server = cluster.servers().stream()
                .filter(each -> each.runsOn(process))
                .findFirst()
                .orElseThrow();
        NamedMachines all = NamedMachines.of(others);
        replicas.put(server.id(), new ArrayList<>());
        for (StoreModel model : models) {
            StoreReplica replica = new StoreReplica(model, server, process, cluster.safety(), counts);
            replicas.get(server.id()).add(replica);
            all = all.with(model.subject().name(), replica.proxy());
        }
        return all;
    }

    public void begin(RunPlan plan) {
        programs.forEach(ClientProgram::start);
        faults.begin(plan);
    }

    public void endFaults() {
        faults.end();
    }

    /** The commands that these machines have applied, by index. */
    public Map<Long, String> applied() {
        Map<Long, String> applied = new HashMap<>();
        models.forEach(model -> applied.putAll(model.applied()));
        return applied;
    }

    /** A follower begins to receive a file only when it has no intact one with that hash, or cannot read it. */
    private void beforeUse(ClusterServer server, String name) {
        if (name.endsWith(StoreFiles.PART) && !server.disk().exists(name)) {
            counts.add("filesReceived", 1);
            String whole = name.substring(0, name.length() - StoreFiles.PART.length());
            if (StoreFiles.isIntact(server.disk(), whole)
                    && !server.diskFaults().hasFailed()) {
                cluster.safety().report(new Violation("Only missing files are sent", server.id() + " has " + whole));
            }
        }
        faults.beforeUse(server, name);
    }

    /** Checks the server in which the last event happened. */
    private void checkDamage() {
        for (ClusterServer server : cluster.servers()) {
            if (server.runsOn(cluster.environment().runtime().lastProcess())) {
                storeOf(server).ifPresent(store -> checkDamage(server, store));
            }
        }
    }

    /** Only a server whose files were damaged, or whose disk has failed to read one, may find damage. */
    private void checkDamage(ClusterServer server, BufferedStore store) {
        Optional<RuntimeException> damage = store.failure().filter(CorruptionException.class::isInstance);
        if (damage.isPresent()
                && !server.damage().mayHaveDamagedStore()
                && !server.diskFaults().hasFailed()) {
            throw new Violation("Sound files are not damaged", damage.get());
        } else if (damage.isPresent()) {
            counts.add("damageFound", foundDamaged.put(server.id(), store) == null ? 1 : 0);
        } else if (foundDamaged.remove(server.id(), store)) {
            counts.add("damageRefilled", 1);
        }
    }

    private Optional<BufferedStore> storeOf(ClusterServer server) {
        return server.inspection()
                .flatMap(running -> replicas.get(server.id()).get(0).store());
    }

    /**
     * Ends the programs, and waits until no damage is left, because a later refill would disturb the last checks.
     *
     * @param await waits for a condition that has this name
     */
    public void finish(BiConsumer<BooleanSupplier, String> await) {
        programs.forEach(ClientProgram::close);
        await.accept(() -> programs.stream().allMatch(ClientProgram::isDone), "the programs on the store end");
        await.accept(() -> everyTick(this::isSound), "every damaged server is refilled");
    }

    /** Asks a condition ten times a second, because it is too costly to be asked after every event. */
    private boolean everyTick(BooleanSupplier condition) {
        long now = cluster.now().toMillis();
        boolean due = now >= nextTick;
        nextTick = due ? now + 100 : nextTick;
        return due && condition.getAsBoolean();
    }

    private boolean isSound() {
        return cluster.servers().stream()
                .filter(server -> server.damage().mayHaveDamagedStore()
                        && !server.damage().isRetired())
                .allMatch(this::isSound);
    }

    private boolean isSound(ClusterServer server) {
        if (storeOf(server).isEmpty()) {
            return false;
        }
        replicas.get(server.id()).forEach(StoreReplica::readAll);
        return storeOf(server).orElseThrow().isSound()
                && !server.inspection().orElseThrow().replicaStatus().refilling()
                && StoreFiles.snapshots(server.disk()).stream()
                        .limit(1)
                        .allMatch(newest ->
                                StoreFiles.unusable(server.disk(), newest).isEmpty());
    }

    /** Has the members take a last snapshot, which deletes the files that they no longer need. */
    public void takeLastSnapshots() {
        cluster.clusterState().runningMembers().forEach(cluster.members().adminClient()::snapshot);
    }

    /** Checks the idle members: their keys and values, their files, and what they keep open. */
    public void checkEnd() {
        for (ClusterServer server : cluster.clusterState().runningMembers()) {
            replicas.get(server.id()).forEach(replica -> replica.checkContent(FINAL_PAIRS, Long.MAX_VALUE));
            List<String> unneeded = StoreFiles.unneeded(server.disk());
            if (!unneeded.isEmpty()) {
                throw new Violation("No file is left behind", server.id() + " has " + unneeded);
            }
            SimEngine.Provider engines = server.engines();
            if (engines.openEngines() > 1 || engines.openViews() > MOST_IDLE_VIEWS) {
                String seen = engines.openEngines() + " engines with " + engines.openViews() + " views";
                throw new Violation("Views are closed", server.id() + " has " + seen);
            }
            counts.add("storesCompared", 1);
        }
    }
}
