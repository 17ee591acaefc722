package io.balsa.launcher;

import io.balsa.cli.UnknownOption;
import io.balsa.config.NodeConfig;
import io.balsa.config.Problem;
import io.balsa.config.Settings;
import io.balsa.measure.ProgramInfo;
import io.balsa.show.EffectiveConfig;
import io.balsa.startup.NetworkSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The options of {@code bin/node.sh}, and what each does. */
@Command(
        name = "node.sh",
        mixinStandardHelpOptions = true,
        versionProvider = NodeCommand.Version.class,
        sortOptions = false,
        description = "Runs one node of a cluster in the foreground. SIGTERM stops it gracefully.",
        footer = {
            "",
            "Exit codes: 0 stopped on request, 2 usage, 3 the JVM is out of memory, 5 data",
            "damaged, 6 bad configuration or address in use, 7 the data folder belongs to",
            "another node, state machine or newer version, or its state needs a missing",
            "storage engine or more heap, 8 disk failed, 70 internal error, 75 this host",
            "does not have the node's address yet (start the node again later).",
        })
final class NodeCommand implements Callable<Integer> {
    private static final int LAST_PORT = 65_535;

    @Spec
    private CommandSpec spec;

    @Parameters(
            arity = "0..1",
            paramLabel = "CONF",
            description =
                    "The node's configuration file. If it does not exist, the file with this name in conf/ is used.")
    private Path conf;

    @Option(
            names = "--dev",
            description = "Runs a single node for development, without CONF. It keeps its data in data/dev.")
    private boolean development;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description =
                    "With --dev: the port to use instead of 7051. Each port has its own data; HTTP is at PORT + 1000.")
    private Integer port;

    @Option(names = "--temporary", description = "With --dev: deletes the data when the node stops.")
    private boolean temporary;

    @Option(
            names = "--shards",
            paramLabel = "SET=COUNT[:CLASS]",
            description = "With --dev: declares a set of shards: accounts=12 for keys and values, or"
                    + " lots=6:auction.House for a state machine in lib/.")
    private Map<String, DevelopmentSet> shards = new TreeMap<>();

    @Option(
            names = "--check",
            description = "Only checks the configuration, the state machines and the data, and prints any problems.")
    private boolean check;

    @Option(
            names = "--print-config",
            description = "Only prints the effective configuration: each key, and where it is set.")
    private boolean print;

    private int warnings;

    private NodeCommand() {}

    /** The version in the manifest of the jar. */
    static final class Version implements CommandLine.IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"balsa " + ProgramInfo.version()};
        }
    }

    /** Returns the exit code. */
    static int run(String... args) {
        return commandLine().execute(args);
    }

    static CommandLine commandLine() {
        CommandLine line =
                new CommandLine(new NodeCommand()).registerConverter(DevelopmentSet.class, DevelopmentSet::parse);
        CommandLine.IParameterExceptionHandler defaultHandler = line.getParameterExceptionHandler();
        return line.setParameterExceptionHandler(
                (wrong, args) -> defaultHandler.handleParseException(UnknownOption.orElse(wrong, args), args));
    }

    @Override
    public Integer call() {
        requireOneNode();
        NodeStarter nodeStarter = new NodeStarter(spec.commandLine().getErr()::println);
        if (print || check) {
            return nodeStarter.runReporting(this::checkOrPrint);
        }
        return development
                ? nodeStarter.developmentNode(
                        this::developmentNode, spec.commandLine().getOut()::println)
                : nodeStarter.node(conf);
    }

    /**
     * Checks that the command line names exactly one node.
     *
     * @throws ParameterException with the next step, when it does not
     */
    private void requireOneNode() {
        if (conf == null && !development) {
            throw usage("CONF is missing: name a configuration file, or start a single node with --dev");
        }
        if (conf != null && development) {
            throw usage("--dev does not read " + conf + ": leave out one of them");
        }
        if (!development && (port != null || temporary)) {
            throw usage("--port and --temporary need --dev: for " + conf + ", change raft.peers and raft.data-dir");
        }
        if (!development && !shards.isEmpty()) {
            throw usage("--shards needs --dev: for " + conf + ", set raft.shards");
        }
        if (port != null && (port < 1 || port > LAST_PORT)) {
            throw usage("--port " + port + " is not from 1 to " + LAST_PORT);
        }
    }

    private ParameterException usage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    private DevelopmentNode developmentNode() {
        int own = port == null ? DevelopmentNode.DEFAULT_PORT : port;
        return new DevelopmentNode(own, temporary, shards, System.getenv(), this::warn);
    }

    private void warn(Problem warning) {
        warnOf("warning: " + warning.place() + " " + warning.text());
    }

    private void warnOf(String line) {
        warnings++;
        spec.commandLine().getErr().println(line);
    }

    private NodeExitCode checkOrPrint() throws IOException {
        NodeConfig config = development
                ? developmentNode().config()
                : NodeConfig.load(NodeStarter.file(conf), System.getenv(), this::warn);
        if (print) {
            spec.commandLine().getOut().println(EffectiveConfig.lines(config.actorSystemConfig()));
            return NodeExitCode.OK;
        }
        config.requirePeers();
        config.requireKeys();
        NetworkSettings.requireProtection(config, config.http().enabled(), this::warn);
        if (!development) {
            NodeStarter.requireDataFolder(config, NodeStarter.file(conf));
        }
        return checkMachines(config);
    }

    private NodeExitCode checkMachines(NodeConfig config) throws IOException {
        NodeMachines machines = NodeStarter.machines(config);
        Optional<String> missing =
                machines.main().missingEngine(config.settings().store());
        if (missing.isPresent()) {
            spec.commandLine().getErr().println(missing.get());
            return NodeExitCode.BAD_CONFIG;
        }
        new StartCheck(machines, this::warnOf).run();
        PrintWriter out = spec.commandLine().getOut();
        machines.own().forEach((name, type) -> out.println("machine " + name + ": " + type));
        Settings settings = config.settings();
        String verdict =
                warnings == 0 ? "ok" : "can start, with " + warnings + (warnings == 1 ? " warning" : " warnings");
        out.printf(
                Locale.ROOT, "%s of %s/%s: %s%n", settings.nodeId(), settings.clusterId(), settings.group(), verdict);
        return NodeExitCode.OK;
    }
}
