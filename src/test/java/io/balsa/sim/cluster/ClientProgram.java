package io.balsa.sim.cluster;

import io.balsa.model.NodeId;
import java.util.SplittableRandom;

/** A program with the production client. After a crash it starts again under the same name. */
public abstract class ClientProgram {
    private final String name;
    private final Cluster cluster;
    private final SplittableRandom random;
    private ProgramProcess process;
    private int starts;
    private boolean closing;

    protected ClientProgram(String name, Cluster cluster) {
        this.name = name;
        this.cluster = cluster;
        this.random = cluster.environment().random().split();
    }

    /** Begins the work of a new process. */
    public abstract void run();

    /** Whether everything is done after {@link #close}. */
    public abstract boolean isDone();

    /** Begins nothing new from now on. */
    public void close() {
        closing = true;
    }

    public final void start() {
        process = boot(NodeId.of(name + "-" + ++starts));
    }

    protected ProgramProcess boot(NodeId id) {
        return new ProgramProcess(id, cluster, this::run);
    }

    /** Ends the process. */
    public void stop() {
        process.kill();
    }

    public final void crash() {
        stop();
        start();
    }

    public final String name() {
        return name;
    }

    protected final Cluster cluster() {
        return cluster;
    }

    public final ProgramProcess process() {
        return process;
    }

    public final SplittableRandom random() {
        return random;
    }

    protected final boolean isClosing() {
        return closing;
    }

    public final void note(String what) {
        cluster.environment().trace().note(() -> name + " " + what);
    }
}
