package io.balsa.launcher;

import io.balsa.config.NodeConfig;
import io.balsa.node.Guardian;
import io.balsa.protocol.RaftMessage;
import io.balsa.role.NodeView;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** A node's process in which the raft actor fails, while another actor may block forever; see {@code NodeScriptIT}. */
public final class FailingNode {
    private FailingNode() {}

    /** How the raft actor fails. */
    public enum Way {
        /** With an error that Pekko considers fatal for the whole process. */
        ERROR,
        /** With the same error, while a child actor blocks forever, as for a disk or in a state machine. */
        ERROR_AND_HANG,
        /** With an exception, while a child actor blocks forever. */
        EXCEPTION_AND_HANG
    }

    /**
     * @param args the node's configuration file, and a {@link Way}
     */
    public static void main(String... args) {
        NodeConfig config = NodeConfig.load(Path.of(args[0]));
        Way way = Way.valueOf(args[1]);
        Behavior<RaftMessage> failing = Behaviors.setup(context -> {
            if (way != Way.ERROR) {
                context.spawn(hanging(), "part", DispatcherSelector.blocking());
            }
            return Behaviors.receiveMessage(message -> fail(way));
        });
        NodeExitCode exitCode = NodeRuntime.run(new Guardian.Setup(config, failing, new NodeView(), Optional.empty()));
        System.exit(exitCode.code());
    }

    private static Behavior<RaftMessage> fail(Way way) {
        if (way == Way.EXCEPTION_AND_HANG) {
            throw new IllegalStateException("two leaders in term 7");
        }
        throw new NoClassDefFoundError("a class that is missing in the distribution");
    }

    private static Behavior<Void> hanging() {
        return Behaviors.setup(context -> {
            new CountDownLatch(1).await();
            return Behaviors.empty();
        });
    }
}
