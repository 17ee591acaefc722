package io.balsa.launcher;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.config.NodeConfig;
import io.balsa.node.Guardian;
import io.balsa.node.UnwrittenAudit;
import io.balsa.protocol.Local;
import io.balsa.startup.ActorSystemStarter;
import io.balsa.startup.GroupDispatchers;
import io.balsa.startup.ListeningAddress;
import io.balsa.startup.NetworkSettings;
import io.balsa.threads.QueuedLogger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.slf4j.Logger;

/**
 * The actor system of one node, from its start to the end of the process.
 *
 * <p>SIGTERM and SIGINT run Pekko's coordinated shutdown: a leader transfers its leadership, the journal syncs, and the
 * process exits with 0. The node stops within {@link #STOP_TIMEOUT} in any case; acknowledged entries are on disk
 * already. Only the last lines of the log and the {@link FirstArchive} follow. A node that has failed skips these steps
 * and only ends.
 */
final class NodeRuntime {
    /** The longest time that stopping may take. Container runtimes kill a process after 10 s. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(9);

    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(4);
    private static final Logger LOG = QueuedLogger.of(NodeRuntime.class);

    private final ExitReason exitReason = new ExitReason();
    private final FirstArchive firstArchive = new FirstArchive();
    private final ActorSystem<Guardian.Command> system;
    private final Path dataDir;

    private NodeRuntime(Guardian.Setup setup) {
        NodeConfig config = setup.config();
        this.dataDir = config.settings().dataDir();
        this.system = ActorSystemStarter.start(
                Guardian.create(setup, new StandaloneNode(config.settings(), exitReason)),
                config.systemName(),
                pekkoConfig(config, setup.http().isPresent()));
        addShutdownTasks(CoordinatedShutdown.get(system));
        Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "stop"));
    }

    /**
     * Runs a node until it ends.
     *
     * @throws org.apache.pekko.remote.RemoteTransportException when another process uses the node's address
     * @throws io.balsa.config.host.MissingAddressException when this machine does not have the node's address
     */
    static NodeExitCode run(Guardian.Setup setup) {
        return new NodeRuntime(setup).await();
    }

    /**
     * Waits for the exit reason, not for the end of the actor system, which may never come. The shutdown hook waits for
     * that, with a limit.
     */
    private NodeExitCode await() {
        system.getWhenTerminated().thenRun(this::requireReason);
        return exitReason.await();
    }

    private void requireReason() {
        if (exitReason.because(NodeExitCode.INTERNAL)) {
            LOG.error("the actor system has ended without being asked");
        }
    }

    /**
     * Turns off every exit that Pekko would make by itself: only this class knows the exit code, and its shutdown hook
     * sets it.
     */
    private static Config pekkoConfig(NodeConfig config, boolean http) {
        return ConfigFactory.parseMap(Map.of(
                        "pekko.jvm-exit-on-fatal-error", "off",
                        "pekko.jvm-shutdown-hooks", "off",
                        "pekko.coordinated-shutdown.run-by-jvm-shutdown-hook", "off"))
                .withFallback(
                        GroupDispatchers.addTo(NetworkSettings.ofNode(config, http, ListeningAddress.TIMEOUT), config));
    }

    private void addShutdownTasks(CoordinatedShutdown shutdown) {
        shutdown.addTask(CoordinatedShutdown.PhaseServiceUnbind(), "hand over leadership", this::transferLeadership);
        shutdown.addTask(CoordinatedShutdown.PhaseServiceStop(), "flush", this::flush);
    }

    private CompletionStage<Done> transferLeadership() {
        requireReason();
        if (!exitReason.isInOrder()) {
            return CompletableFuture.completedFuture(Done.getInstance());
        }
        return AskPattern.<Guardian.Command, Local.Resigned>ask(
                        system, Guardian.Resign::new, Guardian.TRANSFER_TIMEOUT, system.scheduler())
                .handle((resigned, timeout) -> Done.getInstance());
    }

    private CompletionStage<Done> flush() {
        if (!exitReason.isInOrder()) {
            return CompletableFuture.completedFuture(Done.getInstance());
        }
        return AskPattern.<Guardian.Command, Done>ask(system, Guardian.Stop::new, FLUSH_TIMEOUT, system.scheduler())
                .exceptionally(timeout -> Done.getInstance());
    }

    /** Runs in the shutdown hook. Only {@code halt} can set the exit code of a process that a signal has stopped. */
    private void stop() {
        exitReason.because(NodeExitCode.OK);
        boolean stoppedInOrder = false;
        try {
            shutDown().get(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            stoppedInOrder = exitReason.isInOrder();
        } catch (TimeoutException timeout) {
            LOG.error(
                    "the node has not stopped within {} s, so the process is halted: a thread still waits, for"
                            + " example for the disk or in the state machine",
                    STOP_TIMEOUT.toSeconds());
        } catch (InterruptedException | ExecutionException failure) {
            LOG.error("the node did not stop in order: {}", failure.toString());
        }
        Optional<Path> archive = stoppedInOrder ? firstArchive.announce() : Optional.empty();
        UnwrittenAudit.flushOrSave(dataDir);
        archive.ifPresent(FirstArchive::save);
        Runtime.getRuntime().halt(exitReason.await().code());
    }

    /**
     * Runs the coordinated shutdown if the node was asked to stop. After a failure the actor system ends already, and a
     * coordinated shutdown would wait for actors that are gone.
     */
    private CompletableFuture<Done> shutDown() {
        if (exitReason.isInOrder()) {
            CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.jvmExitReason());
        }
        return system.getWhenTerminated().toCompletableFuture();
    }
}
