package io.balsa.sim;

import io.balsa.config.Discovery;
import io.balsa.config.Settings;
import io.balsa.machine.Applier;
import io.balsa.model.Configuration;
import io.balsa.model.Entries;
import io.balsa.model.NodeId;
import io.balsa.protocol.RaftMessage;
import io.balsa.role.Environment;
import io.balsa.role.NodeView;
import io.balsa.role.Observer;
import io.balsa.role.Observer.Inspection;
import io.balsa.role.Observer.Leadership;
import io.balsa.role.RaftNode;
import io.balsa.storage.HardState;
import io.balsa.storage.Storage;
import io.balsa.storage.StorageFullException;
import io.balsa.storage.StorageOptions;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.ActorInitializationException;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** One server with its disk, which stays, and its processes, which come and go. */
final class SimServer {
    /** The wall clock of all servers when a run begins, in ms since 1970. */
    static final long WALL_CLOCK_AT_START = 1_800_000_000_000L;

    /**
     * How often to choose another byte when it is zero: most zeros were never written, and a changed bit does little
     * harm there.
     */
    private static final int MAX_TRIES = 20;

    private static final long RESTART_NANOS = 200_000_000;

    private final SimEnvironment environment;
    private final NodeId id;
    private final Function<NodeId, SimServer> others;
    private final Watcher watcher;
    private final ProcessDisk.Faults diskFaults = new ProcessDisk.Faults();
    private Settings settings;
    private SimDisk disk = new SimDisk();
    private Incarnation current = Incarnation.NONE;
    private Optional<SimProcessor> processor = Optional.empty();
    private boolean spare;
    private boolean damaged;
    private boolean damagedStore;
    private boolean endedBeforeRecovery;
    private boolean retired;

    SimServer(SimEnvironment environment, NodeId id, Configuration bootstrap, Context context) {
        this.environment = environment;
        this.id = id;
        this.settings = environment.settings(id, bootstrap, false);
        this.others = context.others();
        this.watcher = context.watcher();
    }

    /** What a server shares with the others of its cluster: access to them, and the watcher of all. */
    record Context(Function<NodeId, SimServer> others, Watcher watcher) {}

    /** Is called for what a server does besides sending messages. */
    interface Watcher {
        void recovered(SimServer server);

        void applied(SimServer server, long index, String word);

        void restored(SimServer server, List<String> words);

        void ended(SimServer server, Optional<Throwable> cause);

        /** The server is to join the cluster of other members. */
        default void askedToJoin(SimServer server) {}

        /** The server has lost its disk, and has another one in its place. */
        default void lostDisk(SimServer server) {}
    }

    /** One incarnation of the process. */
    private static final class Incarnation {
        private static final Incarnation NONE = new Incarnation();

        private final NodeView view = new NodeView();
        private SimProcess process = SimProcess.NONE;
        private SimMachine machine = SimMachine.of(false, SimMachine.Watcher.NONE);
        private SimEngine.Provider engines = new SimEngine.Provider();
        private Optional<ActorRef<RaftMessage>> ref = Optional.empty();
        private Optional<Inspection> inspection = Optional.empty();
        private Optional<Leadership> leadership = Optional.empty();
    }

    NodeId id() {
        return id;
    }

    SimDisk disk() {
        return disk;
    }

    boolean isUp() {
        return current != Incarnation.NONE;
    }

    boolean runsOn(SimProcess process) {
        return current.process == process;
    }

    ProcessDisk.Faults diskFaults() {
        return diskFaults;
    }

    /** The time of its own clock, in nanoseconds. */
    long clock() {
        return current.process.clockAt(environment.runtime().nanos());
    }

    /** Its internal state; empty while it is down or recovers. */
    Optional<Inspection> inspection() {
        return current.inspection;
    }

    /** Its state as a leader; the last one, if it no longer leads. */
    Leadership leadership() {
        return current.leadership.orElseThrow();
    }

    Settings settings() {
        return settings;
    }

    NodeView view() {
        return current.view;
    }

    SimMachine machine() {
        return current.machine;
    }

    /** Makes it a spare: it has an empty disk, and is not started before it joins. */
    SimServer spare() {
        spare = true;
        return this;
    }

    boolean isSpare() {
        return spare;
    }

    /** Prepares it to join the cluster of these members. */
    void join(Configuration cluster) {
        TreeMap<NodeId, String> peers = new TreeMap<>(cluster.members());
        peers.put(id, SimEnvironment.address(id));
        settings = environment.settings(id, Configuration.of(peers), true);
        spare = false;
        watcher.askedToJoin(this);
    }

    /** Lets it find its cluster by these settings from its next start on. */
    void discover(Discovery discovery, boolean join) {
        Configuration peers = Configuration.of(discovery.peersOf(id));
        settings = environment.settings(id, peers, join || !discovery.isFounder(id), Optional.of(discovery));
    }

    /** Takes its disk away, and leaves its settings as they are. */
    void emptyDisk() {
        crashProcess();
        disk = new SimDisk();
        watcher.lostDisk(this);
    }

    /** Takes its disk away. It is to join again with an empty one. */
    void loseDisk(Configuration cluster) {
        emptyDisk();
        join(cluster);
    }

    /**
     * Sets the disk of the stopped server back to an earlier image. The checks treat that as a lost disk, because the
     * server has forgotten what it promised since.
     */
    void rollBackDisk(SimDisk image) {
        disk = image;
        watcher.lostDisk(this);
    }

    /** Gives a server that has never run the disk that an earlier cluster has left. */
    void inheritDisk(SimDisk image) {
        disk = image;
    }

    /** Fills the empty disk as an earlier process would have left it. */
    void prepareDisk(long currentTerm, Entries log) {
        try (Storage storage = Storage.open(disk, storageOptions())) {
            storage.hardStateStore().save(new HardState(currentTerm, Optional.empty(), new TreeMap<>()));
            storage.log().append(storage.log().epoch(), List.of(log));
            storage.log().sync();
        } catch (StorageFullException e) {
            throw new AssertionError("a new disk has room", e);
        }
    }

    StorageOptions storageOptions() {
        Settings.Storage storage = settings.storage();
        return new StorageOptions(
                SimEnvironment.CLUSTER,
                SimEnvironment.GROUP,
                id,
                true,
                storage.segmentBytes(),
                storage.reuseBytes(),
                () -> id.name().hashCode());
    }

    /** Whether a bit of its disk has ever changed by itself. */
    boolean hasBitRot() {
        return damaged;
    }

    /** A file of its store gets damaged, which it must survive. */
    void expectDamagedStore() {
        damagedStore = true;
    }

    boolean mayHaveDamagedStore() {
        return damagedStore || damaged;
    }

    SimEngine.Provider engines() {
        return current.engines;
    }

    /** Starts it again after a while, as its supervisor would. */
    void bootSoon() {
        environment.runtime().after(RESTART_NANOS, () -> {
            if (!isUp()) {
                boot();
            }
        });
    }

    /** Whether it has found its disk damaged; only an operator could replace it. */
    boolean isRetired() {
        return retired;
    }

    void retire() {
        retired = true;
    }

    /**
     * Changes a bit in a file of the stopped server, after the log has noted how far it is synced; returns which one.
     */
    String flipRandomBit(SplittableRandom random) {
        damaged = true;
        disk.copyOnWrite(false);
        boolean full = disk.isFull();
        disk.full(false); // the recovery may need a new segment
        try (Storage sealed = Storage.open(disk, storageOptions())) {
            sealed.log().sync();
        }
        disk.full(full);
        disk.crashProcess();
        List<String> names = disk.names();
        String name = names.get(random.nextInt(names.size()));
        byte[] bytes = disk.bytes(name);
        int offset = bytes.length == 0 ? -1 : random.nextInt(bytes.length);
        for (int tries = 0; tries < MAX_TRIES && offset >= 0 && bytes[offset] == 0; tries++) {
            offset = random.nextInt(bytes.length);
        }
        if (offset >= 0) {
            disk.flip(name, offset, random.nextInt(Byte.SIZE));
        }
        return name + " at byte " + offset;
    }

    /** Starts a process on its disk, unless the disk is known to be damaged or the server is still a spare. */
    void boot() {
        if (retired || spare) {
            return;
        }
        diskFaults.repair();
        settings = environment.settings(
                id,
                settings.bootstrap(),
                settings.membership().join(),
                settings.membership().discovery());
        endedBeforeRecovery = false;
        Incarnation next = new Incarnation();
        current = next;
        next.process = environment
                .system()
                .boot(id.name(), process -> behavior(next, process), ref -> next.ref = Optional.of(ref));
        next.process.drift(environment.nextClockRate());
        next.process.runOn(processor);
        next.process.onEnd(cause -> {
            environment.trace().processEnded(id, "its process has ended: " + reason(cause));
            end();
            endedBeforeRecovery = next.inspection.isEmpty();
            disk.crashProcess();
            watcher.ended(this, cause);
        });
        environment.trace().note(() -> id + " starts");
    }

    /** Leaves out the name of the actor that could not start: it differs from run to run. */
    private static String reason(Optional<Throwable> cause) {
        return cause.map(end -> end instanceof ActorInitializationException ? end.getCause() : end)
                .map(Throwable::toString)
                .orElse("by itself");
    }

    /** Ends the process as {@code kill -9} does: what it wrote stays readable, synced or not. */
    void crashProcess() {
        kill("killed");
        disk.crashProcess();
    }

    /** Cuts its power: what was not synced may be lost, completely or in part. */
    void crashPower(SplittableRandom random) {
        kill("loses power");
        disk.crashPower(random);
    }

    /** Stops the process (SIGSTOP) for a while. */
    void pauseFor(long nanos) {
        current.process.pauseUntil(environment.runtime().nanos() + nanos);
        environment.trace().note(() -> id + " stands still for " + nanos / 1_000_000 + " ms");
    }

    boolean isPaused() {
        return current.process.pausedUntil() > environment.runtime().nanos();
    }

    /** Lets the tasks of this process and of later ones take time on this processor, or none without one. */
    void useProcessor(Optional<SimProcessor> slow) {
        processor = slow;
        if (isUp()) {
            current.process.runOn(slow);
        }
    }

    /** Lets a stopped process go on (SIGCONT). */
    void resume() {
        if (isUp()) {
            current.process.pauseUntil(0);
        }
    }

    /**
     * Whether its last process ended because the disk is full and had no room for a file that the server needs. That
     * may happen during recovery and, on a copy-on-write disk, at any time.
     */
    boolean stoppedForLackOfRoom() {
        return !isUp() && disk.isFull() && (endedBeforeRecovery || disk.isCopyOnWrite());
    }

    /** Whether its disk has ever been full, or has ever said so. */
    boolean hasBeenFull() {
        return disk.hasBeenFull() || diskFaults.hasBeenFull();
    }

    /** Asks its state machine for a hash of everything that was applied, sessions included. */
    void requestStateHash(Consumer<Applier.Hashed> answer) {
        ActorRefResolver resolver = ActorRefResolver.get(environment.system().actors());
        ActorRef<Applier.Command> applier =
                resolver.resolveActorRef(current.ref.orElseThrow().path() + "/applier");
        Behavior<Applier.Hashed> receiver = Behaviors.receiveMessage(hashed -> {
            answer.accept(hashed);
            return Behaviors.same();
        });
        environment.system().boot("hash", process -> receiver, to -> applier.tell(new Applier.GetHash(to)));
    }

    /** Delivers a message, which is lost while no process runs. */
    void receive(Object message) {
        current.ref.ifPresent(ref -> ref.tell((RaftMessage) message));
    }

    private void kill(String how) {
        if (isUp()) {
            environment.trace().processEnded(id, how);
            environment.system().kill(current.process);
            end();
        }
    }

    private void end() {
        current = Incarnation.NONE;
        if (environment.contestsLeases()) {
            diskFaults.reserveLock(environment.runtime().nanos());
        }
    }

    private Behavior<RaftMessage> behavior(Incarnation incarnation, SimProcess process) {
        ProcessDisk files = new ProcessDisk(disk, environment, process, diskFaults);
        incarnation.machine = SimMachine.of(environment.hasFreezableMachines(), new MachineWatcher(process));
        incarnation.engines = environment.newEngines();
        return RaftNode.create(new Environment(
                settings,
                files,
                new SimLinks(environment, process, id, others),
                () -> process.clockAt(environment.runtime().nanos()),
                environment.random().split(),
                environment.machines(process, incarnation.machine),
                incarnation.view,
                new StateObserver(incarnation, files),
                environment.trace().traceOf(process),
                environment::wallMillis,
                incarnation.engines));
    }

    /** Passes on what the state machine of one process does. */
    private final class MachineWatcher implements SimMachine.Watcher {
        private final SimProcess process;

        MachineWatcher(SimProcess process) {
            this.process = process;
        }

        @Override
        public void applied(long index, String word) {
            environment.runtime().stall(environment.nextApplyNanos());
            if (process.isUp()) {
                environment.trace().executed(id, index, word);
                watcher.applied(SimServer.this, index, word);
            }
        }

        @Override
        public void restored(List<String> words) {
            watcher.restored(SimServer.this, words);
        }
    }

    /** Gives the simulator access to the internal state of one incarnation. */
    private final class StateObserver implements Observer {
        private final Incarnation incarnation;
        private final ProcessDisk files;

        StateObserver(Incarnation incarnation, ProcessDisk files) {
            this.incarnation = incarnation;
            this.files = files;
        }

        @Override
        public void recovered(Inspection inspection) {
            files.slowDown();
            incarnation.inspection = Optional.of(inspection);
            watcher.recovered(SimServer.this);
        }

        @Override
        public void elected(Leadership leadership) {
            incarnation.leadership = Optional.of(leadership);
        }
    }
}
