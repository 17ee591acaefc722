package io.balsa.cli;

import io.balsa.InternalApi;
import io.balsa.cli.cluster.Cluster;
import io.balsa.cli.cluster.ClusterAddresses;
import io.balsa.cli.cluster.ExampleCluster;
import io.balsa.cli.failure.Failure;
import io.balsa.cli.offline.BackupSource;
import io.balsa.client.Administration;
import io.balsa.client.PerShard;
import io.balsa.config.ClientConfig;
import io.balsa.config.HttpEndpoint;
import io.balsa.config.InstalledFile;
import io.balsa.config.Problem;
import io.balsa.model.Advice;
import io.balsa.model.Scope;
import io.balsa.model.ShardSet;
import io.balsa.show.Answer;
import io.balsa.show.Console;
import io.balsa.show.Covers;
import io.balsa.show.Output;
import io.balsa.startup.NameCache;
import io.balsa.threads.LogQueue;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/**
 * The command {@code client.sh}: the options that all verbs share, and access to the cluster, the output and the input
 * for a verb. One object exists for the command line, and one more for each line that is typed at a prompt.
 */
@Command(
        name = "client.sh",
        description = "Sends requests to a Balsa cluster. Name any of its nodes; the client finds the leader.",
        synopsisSubcommandLabel = "VERB",
        sortOptions = false,
        footer = {
            "",
            "Without a verb, it opens a prompt with history and completion. If standard input is not a",
            "         terminal, it reads one verb per line and runs them until one fails.",
            "Aliases: currentLeader (leader show), goLeader (leader transfer to the first member named),",
            "         addLog and commit (log append), showLog and logs (log show), info (status),",
            "         showPrevLogIndex (replication), nodes (member list).",
            "Exit codes: 0 done, 1 refused by the state machine, 2 usage, 3 unavailable and nothing was done,",
            "            4 sent but not confirmed, 5 corruption, 6 bad configuration, 7 refused for safety,",
            "            8 a disk has failed or the output cannot be written, 9 diagnose or verify found something,",
            "            10 a lock was lost, 11 the state is full or has too many sessions, 70 a bug,",
            "            127 a program cannot be started. lock returns the exit code of its program."
        })
@InternalApi
public final class ClientMain implements Callable<Integer>, Console, BackupSource, AutoCloseable {
    @Option(
            names = "--endpoints",
            scope = ScopeType.INHERIT,
            paramLabel = "HOST:PORT,…",
            description = "The nodes to contact, or http://HOST:PORT,… for their HTTP ports or a load balancer;"
                    + " default: RAFT_ENDPOINTS, or else conf/cluster.conf.")
    private String endpoints;

    @Option(
            names = "--config",
            scope = ScopeType.INHERIT,
            paramLabel = "CONF",
            description = "A configuration file that names the cluster and its members.")
    private Path config;

    @Option(
            names = "--secret-file",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "The file with the cluster's secret; default: RAFT_TLS_SECRET_FILE, or as configured.")
    private Path secretFile;

    @Option(
            names = "--cluster",
            scope = ScopeType.INHERIT,
            paramLabel = "ID",
            description = "The cluster that must answer; default: as configured, or else the first that answers.")
    private String clusterId;

    @Option(
            names = "--group",
            scope = ScopeType.INHERIT,
            paramLabel = "NAME",
            description = "The Raft group that must answer.")
    private String group;

    @Option(
            names = "--shard",
            scope = ScopeType.INHERIT,
            paramLabel = "SET/KEY",
            description = "Instead of --group: the shard of raft.shards that owns this key.")
    private String shardKey;

    @Option(
            names = "--set",
            scope = ScopeType.INHERIT,
            paramLabel = "NAME",
            description = "A set of raft.shards, used as one store: each key, lock and record is routed to its shard.")
    private String set;

    @Option(
            names = {"-o", "--output"},
            scope = ScopeType.INHERIT,
            paramLabel = "FORM",
            description = "table, json, or text (for scripts, prints a value byte for byte); default: table.")
    private Answer.Format format = Answer.Format.TABLE;

    @Option(
            names = "--timeout",
            scope = ScopeType.INHERIT,
            paramLabel = "TIME",
            converter = Durations.class,
            description = "How long to keep retrying, such as 500ms or 5s; default: raft.client.timeout, 5s.")
    private Duration timeout;

    @Spec
    private CommandSpec spec;

    private final TerminalContext terminalContext;

    /** The prompt at which this line was typed; empty for a command line of its own. */
    private final Optional<ClientMain> prompt;

    /** What the options and the configuration name. It is read once, because that costs more than most verbs. */
    private ClusterAddresses named;

    private Cluster cluster;
    private boolean configuredTransport;

    /** The sets that this client has looked up, by their names. */
    private final Map<String, ShardSet> knownSets = new HashMap<>();

    /** The shard that the verb of this line has chosen in its set. */
    private OptionalInt routedTo = OptionalInt.empty();

    private ClientMain(TerminalContext terminalContext, Optional<ClientMain> prompt) {
        this.terminalContext = terminalContext;
        this.prompt = prompt;
    }

    /** Returns the client for one command line. */
    static ClientMain of(TerminalContext terminalContext) {
        return new ClientMain(terminalContext, Optional.empty());
    }

    /**
     * Returns the client for one line of this prompt. The options of the prompt apply unless the line overrides them.
     */
    ClientMain line() {
        ClientMain line = new ClientMain(terminalContext.withoutInput(), Optional.of(this));
        line.format = format;
        return line;
    }

    public static void main(String... args) {
        System.setOut(System.err); // what a library prints must not get into an answer, which may be a backup
        NameCache.keepShort();
        ClientMain client = ClientMain.of(TerminalContext.ofProcess());
        int code = WindowsConsole.changedArguments()
                .map(changed -> Verbs.report(client, changed))
                .orElseGet(() -> Verbs.execute(client, args));
        client.close();
        LogQueue.shared().flush();
        // All work is done. halt skips the shutdown hooks, which would only wait for connections to close.
        Runtime.getRuntime().halt(code);
    }

    @Override
    public Integer call() {
        findShard();
        Prompt commands = Prompt.of(this);
        return terminalContext.terminal()
                ? commands.run()
                : terminalContext
                        .input()
                        .flatMap(commands::runScript)
                        .orElseThrow(() -> new ParameterException(spec.commandLine(), "a verb is missing"));
    }

    /**
     * Returns the cluster, which is contacted only when it is asked something. The lines of a prompt share a
     * connection.
     */
    Cluster cluster() {
        return routedTo.isPresent() ? groups().get(routedTo.getAsInt()) : mainCluster();
    }

    /** Returns the set of {@code --set}. */
    Optional<String> namedSet() {
        return Optional.ofNullable(set).or(() -> prompt.flatMap(ClientMain::namedSet));
    }

    /** Returns the shards of {@code --set}, or else the one group. */
    PerShard<Cluster> groups() {
        Cluster main = mainCluster();
        return namedSet()
                .map(name -> main.shards(
                        prompt.orElse(this).knownSets.computeIfAbsent(name, first -> ShardVerbs.find(name, main))))
                .orElseGet(() -> PerShard.single(main));
    }

    /** With {@code --set}, sends the rest of this verb to the shard of a key or a lock. */
    void routeBy(byte[] name) {
        namedSet().ifPresent(any -> routeTo(groups().shardOfName(name)));
    }

    void routeTo(int shard) {
        routedTo = OptionalInt.of(shard);
    }

    /** Returns the number of the chosen shard; 0 without a set. */
    int shard() {
        return routedTo.orElse(0);
    }

    /**
     * Checks the option {@code --set}. A verb for the whole cluster ignores that of its prompt.
     *
     * @throws Failure when the verb cannot take it, or a group is named too
     */
    void checkSet(Covers verb) {
        if (namedSet().isPresent() && (namedGroup().isPresent() || isRoutedByKey())) {
            throw Failure.usage("--set chooses the shards itself", "leave out --group and --shard, or --set");
        } else if (!verb.sets() && (set != null || (namedSet().isPresent() && verb.value() != Scope.CLUSTER))) {
            throw notForSets();
        }
    }

    private Failure notForSets() {
        return Failure.usage(
                "--set is for keys, locks, sessions, records and readers",
                "leave it out; --group " + namedSet().orElseThrow() + "-0 names one shard, and shard list shows all");
    }

    private Cluster mainCluster() {
        boolean shared = prompt.isPresent() && timeout == null && !configuredTransport;
        return shared ? prompt.get().cluster() : ownCluster();
    }

    /** Returns the cluster over a connection that is closed when this line ends. */
    Cluster ownCluster() {
        if (cluster == null) {
            cluster = terminalContext.opener().open(addresses());
        }
        return cluster;
    }

    /** Makes this line use the transport that the configuration names. Call it before the cluster is asked. */
    void useConfiguredTransport() {
        configuredTransport = addresses().mayTunnel();
    }

    /** Returns the group of {@code --group} or {@code --shard}, or the chosen shard of a set. */
    Optional<String> namedGroup() {
        return routedTo.isPresent()
                ? namedSet().map(name -> name + "-" + shard())
                : Optional.ofNullable(prompt.orElse(this).group);
    }

    /** Returns advice for the group of this line. A prompt stays with its group, but a script ends at a failure. */
    String advice(Advice advice) {
        if (namedSet().isPresent()) {
            return advice.inSet(namedSet().get(), namedGroup());
        }
        return advice.in(prompt.isPresent() && hasOwnInput() ? "" : namedGroup().orElse(""));
    }

    /** Returns whether {@code --shard} has chosen the group. */
    boolean isRoutedByKey() {
        return prompt.orElse(this).shardKey != null;
    }

    @Override
    public Optional<String> chosenGroup() {
        if (set != null) {
            throw notForSets();
        }
        if (shardKey != null) {
            throw Failure.usage("--shard needs a running cluster", "name the shard with --group, or only its folder");
        }
        return Optional.ofNullable(group).or(this::namedGroup);
    }

    Administration administration() {
        return cluster().administration();
    }

    /** Turns {@code --shard} into {@code --group}. Call it before the verb or the prompt runs. */
    void findShard() {
        if (shardKey == null) {
            return;
        }
        requireSameCluster();
        if (group != null) {
            throw Failure.usage("--group and --shard both name a group", "leave one of them out");
        }
        try (Cluster main = terminalContext.opener().open(addresses())) {
            group = ShardVerbs.groupOf(shardKey, main);
        }
    }

    /**
     * Checks a line before it is run.
     *
     * @throws Failure when it names another cluster than its prompt is connected to
     */
    void requireSameCluster() {
        boolean another = endpoints != null || config != null || clusterId != null || group != null || shardKey != null;
        if (prompt.isPresent() && (another || secretFile != null)) {
            throw Failure.usage(
                    "a prompt stays with its cluster: --endpoints, --config, --secret-file, --cluster and"
                            + " --group cannot be used here",
                    "leave it with exit, then: client.sh --endpoints HOST:PORT,… or --config CONF");
        }
    }

    @Override
    public <T> T downloadBackup(boolean withDeletedData, Function<Iterator<byte[]>, T> receiver) {
        if (set != null) {
            throw notForSets();
        }
        requireSameCluster();
        findShard();
        return BackupPieces.ofCluster(this, namedGroup().isPresent(), withDeletedData, receiver);
    }

    @Override
    public Output output() {
        return terminalContext.output();
    }

    /** Prints an answer with {@code -o json} only; other formats report the same in an error message. */
    void printIfJson(Object json) {
        if (format == Answer.Format.JSON) {
            output().print(Answer.of(json, ""), format);
        }
    }

    @Override
    public Answer.Format format() {
        return format;
    }

    @Override
    public Optional<Path> configuration() {
        return Optional.ofNullable(config).map(this::resolve);
    }

    /** Returns true if repeated output should replace the output before it. */
    boolean clearsScreen() {
        return prompt.orElse(this).terminalContext.terminal() && format == Answer.Format.TABLE;
    }

    @Override
    public Optional<InputStream> input() {
        return terminalContext.input();
    }

    /** Returns false if standard input brings a script with more verbs, of which a program must not read a part. */
    boolean hasOwnInput() {
        return prompt.isEmpty() || prompt.get().terminalContext.terminal();
    }

    @Override
    public void close() {
        if (cluster != null) {
            cluster.close();
        }
    }

    /**
     * Returns the addresses, the cluster and the timeout from the options of this line, its prompt, the environment and
     * the configuration.
     */
    ClusterAddresses addresses() {
        ClusterAddresses known = prompt.map(ClientMain::addresses).orElseGet(() -> named().withNames(clusterId, group));
        known = configuredTransport ? known.withTunnel(false) : known;
        return timeout == null ? known : known.withTimeout(timeout);
    }

    private ClusterAddresses named() {
        if (named == null) {
            named = fromOptions();
        }
        return named;
    }

    private ClusterAddresses fromOptions() {
        if (endpoints != null && endpoints.isBlank()) {
            warn(new Problem("--endpoints", 0, "is empty, so the configuration names the nodes"));
        }
        Map<String, String> environment = new HashMap<>(terminalContext.environment());
        if (secretFile != null) {
            environment.put("RAFT_TLS_SECRET_FILE", secretFile.toString());
        }
        String endpointList = endpoints != null || config != null ? endpoints : endpointsIn(environment);
        if (endpointList != null && !endpointList.isBlank()) {
            if (config != null) {
                return ClusterAddresses.parse(
                        endpointList, ClientConfig.load(resolve(config), environment, this::warn));
            }
            boolean http = HttpEndpoint.isMeant(endpointList);
            return ClusterAddresses.parse(
                    endpointList,
                    http ? ClientConfig.ofHttp(environment, this::warn) : ClientConfig.of(environment, this::warn));
        }
        return config == null
                ? ExampleCluster.orDevelopmentNode(
                        ClusterAddresses.of(ClientConfig.load(installedConfig(), environment, this::warn)))
                : ClusterAddresses.of(ClientConfig.load(resolve(config), environment, this::warn));
    }

    private void warn(Problem warning) {
        output().remark("warning: " + warning.place() + " " + warning.text());
    }

    private static String endpointsIn(Map<String, String> environment) {
        return environment.getOrDefault("RAFT_ENDPOINTS", environment.get("RAFT_CLIENT_ENDPOINTS"));
    }

    /**
     * Returns the file {@code conf/cluster.conf} of this installation: the cluster that is meant when none is named.
     */
    private Path installedConfig() {
        return terminalContext
                .home()
                .map(home -> home.resolve("conf").resolve("cluster.conf"))
                .filter(Files::exists)
                .orElseThrow(() -> Failure.usage(
                        "no cluster is named",
                        "give --endpoints 127.0.0.1:7051, --config FILE, or set RAFT_ENDPOINTS"));
    }

    /**
     * Returns the file as it is named, or else the one of that name in the installation, as {@code bin/node.sh} does.
     */
    private Path resolve(Path file) {
        return terminalContext
                .home()
                .map(home -> InstalledFile.find(file, home))
                .orElse(file);
    }
}
