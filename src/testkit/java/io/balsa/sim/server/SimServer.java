package io.balsa.sim.server;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.machine.StateMachine;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.protocol.RaftMessage;
import io.balsa.role.Environment;
import io.balsa.role.NodeView;
import io.balsa.role.RaftNode;
import io.balsa.role.admin.ProcessorCheck;
import io.balsa.role.observer.Observer;
import io.balsa.role.observer.Observer.Inspection;
import io.balsa.role.observer.Observer.Leadership;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.disk.SimEngine;
import io.balsa.sim.runtime.SimProcess;
import io.balsa.storage.Disk;
import io.balsa.store.Engine;
import io.balsa.trace.Trace;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorInitializationException;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * One production server with its disk, which stays, and its processes, which come and go. A subclass decides its
 * settings and its state machine, and hears how its processes end.
 */
@InternalApi
public abstract class SimServer {
    private final SimEnvironment environment;
    private final NodeId id;
    private final Function<NodeId, ? extends SimServer> others;
    private SimDisk disk = new SimDisk();
    private Incarnation current = Incarnation.NONE;

    protected SimServer(SimEnvironment environment, NodeId id, Function<NodeId, ? extends SimServer> others) {
        this.environment = environment;
        this.id = id;
        this.others = others;
    }

    /** One incarnation of the process. */
    private static final class Incarnation {
        private static final Incarnation NONE = new Incarnation();

        private final NodeView view = new NodeView();
        private SimProcess process = SimProcess.NONE;
        private Optional<ActorRef<RaftMessage>> ref = Optional.empty();
        private Optional<Inspection> inspection = Optional.empty();
        private Optional<Leadership> leadership = Optional.empty();
    }

    public abstract Settings settings();

    protected abstract StateMachine newMachine(SimProcess process);

    protected Engine.Provider newEngines() {
        return new SimEngine.Provider(SimSettings.TABLE_BYTES);
    }

    /** Returns its wall clock, in ms since 1970. */
    protected long wallMillis() {
        return environment.wallMillis();
    }

    protected Trace traceOf(SimProcess process) {
        return Trace.NONE;
    }

    /** Returns what a process uses as its disk. */
    protected Disk diskOf(SimProcess process, ProcessDisk files) {
        return files;
    }

    /** Is called when a new process has read its disk. */
    protected void onRecovered() {}

    /** Is called at every end of a process, while its state can still be seen. */
    protected void beforeEnd(String how) {}

    /** Is called after a process has ended that was not killed. */
    protected abstract void endedByItself(Optional<Throwable> cause);

    public NodeId id() {
        return id;
    }

    public SimDisk disk() {
        return disk;
    }

    public boolean isUp() {
        return current != Incarnation.NONE;
    }

    public boolean runsOn(SimProcess process) {
        return current.process == process;
    }

    /** Its internal state; empty while it is down or recovers. */
    public Optional<Inspection> inspection() {
        return current.inspection;
    }

    /** Its state as a leader; the last one, if it no longer leads. */
    public Leadership leadership() {
        return current.leadership.orElseThrow();
    }

    public NodeView view() {
        return current.view;
    }

    /** Delivers a message, which is lost while no process runs. */
    public void receive(Object message) {
        current.ref.ifPresent(ref -> ref.tell((RaftMessage) message));
    }

    protected void useDisk(SimDisk other) {
        disk = other;
    }

    protected SimProcess process() {
        return current.process;
    }

    protected Optional<ActorRef<RaftMessage>> ref() {
        return current.ref;
    }

    /** Starts a process on its disk. */
    public void boot() {
        Incarnation next = new Incarnation();
        current = next;
        next.process = environment
                .system()
                .boot(id.name(), process -> behavior(next, process), ref -> next.ref = Optional.of(ref));
        next.process.onEnd(cause -> {
            beforeEnd("its process has ended: " + reason(cause));
            current = Incarnation.NONE;
            disk.crashProcess();
            endedByItself(cause);
        });
    }

    /** Leaves out the name of the actor that could not start: it differs from run to run. */
    private static String reason(Optional<Throwable> cause) {
        return cause.map(end -> end instanceof ActorInitializationException ? end.getCause() : end)
                .map(Throwable::toString)
                .orElse("by itself");
    }

    /** Ends the process as {@code kill -9} does: what it wrote stays readable, synced or not. */
    public void crashProcess() {
        kill("killed");
        disk.crashProcess();
    }

    /** Cuts its power: what was not synced may be lost, completely or in part. */
    public void crashPower(SplittableRandom random) {
        kill("loses power");
        disk.crashPower(random);
    }

    private void kill(String how) {
        if (isUp()) {
            beforeEnd(how);
            environment.system().kill(current.process);
            current = Incarnation.NONE;
        }
    }

    /** Whether there are such servers, and all have the same log, committed and applied to its end. */
    public static boolean areSettled(List<? extends SimServer> running) {
        if (running.isEmpty()
                || running.stream().anyMatch(server -> server.inspection().isEmpty())) {
            return false;
        }
        EntryId end = running.get(0).inspection().orElseThrow().last();
        return end.index() > 0 && running.stream().allMatch((SimServer server) -> server.endsWith(end));
    }

    private boolean endsWith(EntryId end) {
        Inspection now = current.inspection.orElseThrow();
        boolean safe = now.last().equals(end) && now.durable().equals(end);
        return safe && now.commitIndex() == end.index() && view().appliedIndex() == end.index();
    }

    /** Describes each server in a few words. */
    public static String describe(Collection<? extends SimServer> servers) {
        return servers.stream().map(SimServer::summary).collect(Collectors.joining("; "));
    }

    private String summary() {
        return current.inspection
                .map(now -> id + " " + now.role() + " term " + now.currentTerm() + " last " + now.last()
                        + " durable " + now.durable().index() + " commit " + now.commitIndex() + " applied "
                        + view().appliedIndex())
                .orElse(id + " down");
    }

    private Behavior<RaftMessage> behavior(Incarnation incarnation, SimProcess process) {
        ProcessDisk files = new ProcessDisk(disk, environment, process);
        Environment node = new Environment(
                settings(),
                diskOf(process, files),
                new SimLinks(environment, process, id, others),
                () -> process.clockAt(environment.runtime().nanos()),
                environment.random().split(),
                newMachine(process),
                incarnation.view,
                new StateObserver(incarnation, files),
                traceOf(process),
                this::wallMillis,
                newEngines());
        return withProcessorCheck(node, RaftNode.create(node));
    }

    /** Adds the actor that a node's guardian starts. Without it, a server would not slow down when it lacks CPU. */
    public static Behavior<RaftMessage> withProcessorCheck(Environment node, Behavior<RaftMessage> server) {
        return Behaviors.setup(context -> {
            context.spawn(
                    ProcessorCheck.create(
                            node.settings().nodeId(), node.view().measures(), node.nanos(), node.random()),
                    "processor");
            return server;
        });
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
            onRecovered();
        }

        @Override
        public void elected(Leadership leadership) {
            incarnation.leadership = Optional.of(leadership);
        }
    }
}
