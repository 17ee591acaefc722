package io.balsa.sim.cluster;

import io.balsa.client.Connection;
import io.balsa.client.MemberLearning;
import io.balsa.model.NodeId;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.runtime.Violation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A program that calls the public API, as those of users do. It knows only the first members of the cluster, and learns
 * of the others. Each of its calls must end within its limit, and none may be pending after its connection is closed.
 */
public abstract class ApiProgram extends ClientProgram {
    /** For a call that waits through any outage. The end of the run shows whether it has ended. */
    protected static final Duration NO_LIMIT = Duration.ofDays(1);

    private final List<NodeId> firstMembers;
    private final EventCounts counts = new EventCounts();
    private OpenCalls calls;

    /** Must be created before the members change. */
    protected ApiProgram(String name, Cluster cluster) {
        super(name, cluster);
        firstMembers = cluster.servers().stream()
                .filter(server -> !server.isSpare())
                .map(ClusterServer::id)
                .toList();
    }

    /** Begins the work of a new process. */
    protected abstract void run(Connection connection);

    /** The servers whose addresses a new process gets. */
    protected List<NodeId> knownServers() {
        return firstMembers;
    }

    /** Is called when the faults have ended, while the other clients go on. */
    public void afterFaults() {}

    @Override
    public final void run() {
        MemberLearning.start(process().connection());
        run(process().ofProgram());
    }

    @Override
    protected final ProgramProcess boot(NodeId id) {
        ProgramProcess process = new ProgramProcess(id, cluster(), knownServers(), this::run);
        calls = new OpenCalls(process, counts);
        return process;
    }

    /** Half of the processes are killed, and the others close their connection in the middle of their work. */
    @Override
    public final void stop() {
        if (random().nextBoolean()) {
            process().kill();
        } else {
            calls.close();
        }
    }

    public final EventCounts counts() {
        return counts;
    }

    /** Follows a call of the API; see {@link OpenCalls#add}. */
    protected final <T> void call(
            String what, Duration limit, CompletionStage<T> stage, Consumer<T> next, Consumer<Throwable> onFailure) {
        calls.add(what, limit, stage, next, onFailure);
    }

    /** Fails the run, even from a listener, whose exceptions the client only logs. */
    protected final void require(boolean holds, String rule, Object seen) {
        if (!holds) {
            cluster().safety().report(new Violation(rule, process().id() + ": " + seen));
        }
    }
}
