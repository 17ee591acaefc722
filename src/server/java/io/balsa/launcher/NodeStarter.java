package io.balsa.launcher;

import io.balsa.config.BadConfigException;
import io.balsa.config.ConfigWarnings;
import io.balsa.config.InstalledFile;
import io.balsa.config.NodeConfig;
import io.balsa.config.Settings;
import io.balsa.http.HttpServerProvider;
import io.balsa.node.Guardian;
import io.balsa.node.HttpProvider;
import io.balsa.protocol.RaftMessage;
import io.balsa.role.Environment;
import io.balsa.shard.GroupServers;
import io.balsa.shard.LocalShards;
import io.balsa.startup.NetworkSettings;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.FileDisk;
import io.balsa.storage.FolderRefusedException;
import io.balsa.threads.QueuedLogger;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.remote.RemoteTransportException;
import org.slf4j.Logger;

/** Runs the node of a configuration file, and prints the reason when it cannot start. */
final class NodeStarter {
    /** The system property with the name of the node, which {@code conf/logback.xml} puts into each line of the log. */
    private static final String NAME_IN_LOG = "balsa.node";

    /** The folder of the installation, which {@code bin/node.sh} passes. */
    private static final Path HOME = Path.of(System.getProperty("balsa.home", ""));

    private static final Logger LOG = QueuedLogger.of(NodeStarter.class);

    private final Consumer<String> errors;

    /**
     * @param errors receives the lines to print on standard error
     */
    NodeStarter(Consumer<String> errors) {
        this.errors = errors;
        System.setProperty(NAME_IN_LOG, "-"); // until the configuration names the node
    }

    /** Runs the node until it has ended, and returns the exit code of the process. */
    int node(Path conf) {
        return runReporting(() -> {
            Path file = file(conf);
            NodeConfig config = NodeConfig.load(file, System.getenv(), ConfigWarnings::log);
            config.requireKeys();
            requireDataFolder(config, file);
            return run(config, (raft, shards) -> raft);
        });
    }

    /** @throws FolderRefusedException when the node would miss its data, because it is started in another folder */
    static void requireDataFolder(NodeConfig config, Path file) {
        new DataFolder(config.settings(), HOME, file).refusal().ifPresent(reason -> {
            throw new FolderRefusedException(reason);
        });
    }

    /**
     * Runs a development node until it has ended, and returns the exit code of the process.
     *
     * @param creation creates the node; may throw a {@link BadConfigException}
     * @param out receives the first steps when the node can be used
     */
    int developmentNode(Supplier<DevelopmentNode> creation, Consumer<String> out) {
        return runReporting(() -> {
            DevelopmentNode node = creation.get();
            node.config().requireKeys();
            Optional<String> refusal = node.refusal();
            refusal.ifPresent(errors);
            FirstSteps firstSteps = new FirstSteps(node.config(), !node.isTemporary(), HOME, System.getenv());
            if (refusal.isPresent()) {
                return NodeExitCode.BAD_CONFIG;
            }
            NodeExitCode ended =
                    run(node.config(), (raft, shards) -> node.around(raft, firstSteps.printer(shards, out)));
            if (ended == NodeExitCode.REFUSED) {
                LOG.error("With --dev, --shards SET=COUNT[:CLASS] sets raft.shards, and --temporary has new data");
            }
            return ended;
        });
    }

    /** Runs a task and returns its exit code. Reports every exception. */
    int runReporting(Callable<NodeExitCode> task) {
        try {
            return task.call().code();
        } catch (BadConfigException bad) {
            errors.accept(bad.getMessage());
            return NodeExitCode.BAD_CONFIG.code();
        } catch (FolderRefusedException refused) {
            errors.accept(refused.getMessage());
            return NodeExitCode.REFUSED.code();
        } catch (CorruptionException damaged) {
            errors.accept(damaged.getMessage());
            return NodeExitCode.after(damaged).code();
        } catch (Exception failure) {
            return report(failure).code();
        }
    }

    /** @throws BadConfigException when one of them cannot be created */
    static NodeMachines machines(NodeConfig config) {
        return NodeMachines.of(config, Path.of(System.getProperty("balsa.lib", "lib")));
    }

    /** Returns the file as given if it exists, otherwise the file of that name in the installation. */
    static Path file(Path conf) {
        return InstalledFile.find(conf, HOME);
    }

    /**
     * @param additions to the behavior of the raft actor
     */
    private NodeExitCode run(
            NodeConfig config, BiFunction<Behavior<RaftMessage>, LocalShards, Behavior<RaftMessage>> additions) {
        Settings settings = config.settings();
        System.setProperty(NAME_IN_LOG, settings.group() + "/" + settings.nodeId());
        NetworkSettings.requireProtection(config, config.http().enabled(), ConfigWarnings::log);
        try {
            NodeMachines machines = machines(config);
            machines.requireFolder();
            machines.own().forEach((name, type) -> LOG.info("The state machine {} is {}", name, type));
            FileDisk disk = new FileDisk(settings.dataDir());
            disk.reserve();
            Environment environment =
                    Environment.production(settings, disk, machines.main().all());
            Optional<HttpProvider.Prepared> http = config.http().enabled()
                    ? Optional.of(new HttpServerProvider().prepare(config, environment, machines.shards()))
                    : Optional.empty();
            Behavior<RaftMessage> server =
                    additions.apply(GroupServers.production(environment, machines.shards()), machines.shards());
            return NodeRuntime.run(new Guardian.Setup(config, server, environment.view(), http));
        } catch (RemoteTransportException unreachable) {
            errors.accept("cannot listen at %s: %s. Is %s running already, or does another program use the port?"
                    .formatted(settings.address(), rootMessage(unreachable), settings.nodeId()));
            return NodeExitCode.BAD_CONFIG;
        }
    }

    private NodeExitCode report(Exception failure) {
        NodeExitCode exitCode = NodeExitCode.after(failure);
        if (exitCode == NodeExitCode.BAD_CONFIG || exitCode == NodeExitCode.NO_ADDRESS) {
            // An address, or a setting that only Pekko checks: the message says enough without a stack trace.
            errors.accept(rootMessage(failure));
        } else {
            LOG.error("the node could not start", failure);
        }
        return exitCode;
    }

    private static String rootMessage(Throwable failure) {
        Throwable cause = FailureReport.rootOf(failure);
        return Optional.ofNullable(cause.getMessage()).orElseGet(cause::toString);
    }
}
