package io.balsa.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.cli.InProcessClient;
import io.balsa.client.Connection;
import io.balsa.config.PekkoSettings;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** Nodes as processes, three unless told otherwise, started by {@code bin/node.sh} in a folder of their own. */
final class NodeProcesses implements AutoCloseable {
    static final Target TARGET = new Target("it", "main");

    private static final Config CONFIG = ConfigFactory.load();
    static final Config PATIENT = ConfigFactory.parseString("raft.client.timeout = 1 m");
    /** Without the warm-up, because the tests start hundreds of nodes, most of them for a few seconds. */
    private static final String HEAD = "raft {\n  cluster-id = \"it\"\n  rehearsal = off\n  peers {\n";

    private static final Config IMPATIENT = ConfigFactory.parseString("raft.client.timeout = 1 s");

    /** After a pause, a question and its answer each need a new connection, and so a handshake. */
    private static final Config WITH_TLS = ConfigFactory.parseString("raft.client.timeout = 10 s");

    /** Flags for a fast start, because the nodes run for a few seconds only. */
    static final String JAVA_OPTS = "-XX:TieredStopAtLevel=1 -Xmx512m";

    private final Path folder;
    private final SortedMap<String, Integer> ports = new TreeMap<>();
    private final SortedMap<String, Process> running = new TreeMap<>();
    private final Map<String, Long> forgotten = new HashMap<>();
    private final Map<String, List<String>> tracers = new HashMap<>();
    private Connection observer;
    private Connection reader;
    private Config clients = CONFIG;
    private final Map<String, String> environment = new HashMap<>();
    private Path home = Shell.HOME;
    private String jvm = "";
    private String http = "off";
    private int named;

    /** {@code settings} go under {@code raft} in the file that all nodes share. */
    NodeProcesses(Path folder, String... settings) throws IOException {
        this(folder, 3, settings);
    }

    NodeProcesses(Path folder, int count, String... settings) throws IOException {
        this.folder = folder;
        StringBuilder shared = new StringBuilder(HEAD);
        for (int number = 1; number <= count; number++) {
            String id = "node-" + number;
            named = number;
            ports.put(id, Ports.free());
            shared.append("    " + id + " = \"" + address(id) + "\"\n");
            Files.writeString(file(id), "include \"cluster.conf\"\nraft.node-id = \"" + id + "\"\n");
        }
        shared.append("  }\n");
        List.of(settings).forEach(setting -> shared.append("  " + setting + "\n"));
        Files.writeString(conf(), shared + "}\n");
    }

    /** Reserves a name and a port for a node that will join; the cluster provides its file. */
    String newcomer() {
        String id = "node-" + ++named;
        ports.put(id, Ports.free());
        return id;
    }

    void configure(String id, String file) throws IOException {
        Files.writeString(file(id), file);
    }

    /** Updates the shared file with the current nodes, so that clients find them. */
    void rewrite() throws IOException {
        StringBuilder shared = new StringBuilder(HEAD);
        ids().forEach(id -> shared.append("    " + id + " = \"" + address(id) + "\"\n"));
        Files.writeString(conf(), shared + "  }\n}\n");
    }

    /** Removes a node that will not return. */
    void forget(String id) {
        ports.remove(id);
    }

    Path conf() {
        return folder.resolve("cluster.conf");
    }

    /** Adds a line to the file of one node. */
    void set(String id, String line) throws IOException {
        Files.writeString(file(id), line + "\n", StandardOpenOption.APPEND);
    }

    /** Traces a node with {@code strace} from its next start on. */
    void trace(String id, List<String> options, Path file) {
        List<String> line = new ArrayList<>(List.of("strace", "-o", file.toString()));
        line.addAll(options);
        tracers.put(id, line);
    }

    /** Limits the open files and connections of a node from its next start on. */
    void limitFiles(String id, int most) {
        tracers.put(id, List.of("sh", "-c", "ulimit -n " + most + " && exec \"$@\"", "sh"));
    }

    /** Adds options for the JVM of nodes from their next start on. They override the usual ones. */
    void jvm(String options) {
        jvm = " " + options;
    }

    /** Runs nodes from another copy of the distribution, with these variables, from their next start on. */
    void runFrom(Path copy, Map<String, String> variables) {
        home = copy;
        environment.putAll(variables);
    }

    /** Lets nodes serve HTTP from their next start on. The test must set the port of each. */
    void serveHttp() {
        http = "on";
    }

    /** Adds settings for all further clients. */
    void clients(Config settings) {
        clients = settings.withFallback(CONFIG);
    }

    List<String> ids() {
        return List.copyOf(ports.keySet());
    }

    List<String> running() {
        return List.copyOf(running.keySet());
    }

    /** Returns all nodes but this one. */
    List<String> others(String id) {
        return ids().stream().filter(other -> !other.equals(id)).toList();
    }

    int port(String id) {
        return ports.get(id);
    }

    String endpoint(String id) {
        return "127.0.0.1:" + ports.get(id);
    }

    String address(String id) {
        return "pekko://raft@" + endpoint(id) + "/user/raft";
    }

    /** Returns the default data folder of a node. */
    Path data(String id) {
        return folder.resolve("data").resolve(id).resolve("main");
    }

    void start(String... ids) throws IOException {
        for (String id : ids) {
            List<String> line = new ArrayList<>(tracers.getOrDefault(id, List.of()));
            line.addAll(List.of(home.resolve("bin/node.sh").toString(), file(id).toString()));
            ProcessBuilder builder = new ProcessBuilder(line)
                    .directory(folder.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(output(id).toFile()));
            builder.environment().keySet().removeIf(name -> name.startsWith("RAFT_"));
            builder.environment().put("JAVA_OPTS", JAVA_OPTS + jvm);
            builder.environment().put("RAFT_HTTP_ENABLED", http);
            builder.environment().putAll(environment);
            running.put(id, builder.start());
        }
    }

    void startAll() throws IOException {
        start(ids().toArray(String[]::new));
    }

    Process process(String id) {
        return running.get(id);
    }

    /**
     * {@code kill -9}. Kills all nodes before it waits for the first, so that no survivor notices the loss of another.
     */
    void kill(String... ids) {
        List<Process> killed = new ArrayList<>();
        for (String id : ids) {
            killed.add(running.remove(id));
        }
        killed.forEach(Process::destroyForcibly);
        Waiting.awaitEnd(killed);
    }

    void killAll() {
        kill(running.keySet().toArray(String[]::new));
    }

    /** Stops the process without ending it ({@code kill -STOP}). */
    void freeze(String id) throws IOException, InterruptedException {
        signal(id, "STOP");
    }

    void thaw(String id) throws IOException, InterruptedException {
        signal(id, "CONT");
    }

    /** Returns the processor time that a node has used since its start. */
    Duration cpu(String id) {
        return running.get(id).toHandle().info().totalCpuDuration().orElseThrow();
    }

    private void signal(String id, String name) throws IOException, InterruptedException {
        String pid = Long.toString(running.get(id).pid());
        Shell.run("kill", "-" + name, pid);
    }

    /** SIGTERM; the exit code. */
    int stop(String id) throws InterruptedException {
        running.get(id).destroy();
        return awaitEnd(id);
    }

    /** Waits until a process ends by itself; its exit code. */
    int awaitEnd(String id) throws InterruptedException {
        Process process = running.get(id);
        if (!process.waitFor(Waiting.LIMIT.toSeconds(), TimeUnit.SECONDS)) {
            throw new AssertionError(id + " has not ended");
        }
        running.remove(id);
        return process.exitValue();
    }

    /** Runs {@code bin/client.sh}. */
    Shell.Result client(String... arguments) throws IOException, InterruptedException {
        List<String> line =
                new ArrayList<>(List.of(Shell.HOME.resolve("bin/client.sh").toString(), "--config", conf().toString()));
        line.addAll(List.of(arguments));
        return Shell.run(line.toArray(String[]::new));
    }

    /** Like {@link #client}, but within this process: for tests that are not about the program itself. */
    Shell.Result verb(String... arguments) {
        List<String> line = new ArrayList<>(List.of("--config", conf().toString()));
        if (!List.of(arguments).contains("--timeout")) {
            line.addAll(List.of("--timeout", Waiting.OF_VERBS));
        }
        line.addAll(List.of(arguments));
        long begin = System.nanoTime();
        InProcessClient.Ended ended = InProcessClient.run(Shell.HOME, line.toArray(String[]::new));
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
        return new Shell.Result(ended.code(), ended.out(), ended.err(), millis);
    }

    /** Opens a client that knows these nodes, or all if none is named. */
    Connection connect(String... ids) {
        return connect(clients, ids);
    }

    Connection connect(Config config, String... ids) {
        List<String> known = ids.length == 0 ? ids() : List.of(ids);
        return Connection.open(known.stream().map(this::address).toList(), TARGET, config);
    }

    /** Returns a node's status, if it answers. */
    Optional<Status> status(String id) {
        try {
            return Optional.of(observer()
                    .admin()
                    .nodes()
                    .status(address(id))
                    .toCompletableFuture()
                    .join());
        } catch (CompletionException noAnswer) {
            return Optional.empty();
        }
    }

    /** Returns the log of a node. */
    NodeLog log(String id) {
        if (reader == null) { // the observer gives up after a second
            reader = connect(PATIENT.withFallback(clients));
        }
        return NodeLog.of(reader, address(id));
    }

    /** Waits for a leader that hears a majority, and returns its id. */
    String awaitLeader() throws Exception {
        List<String> found = new ArrayList<>();
        await("a leader", () -> {
            running.keySet().stream().filter(this::leads).forEach(found::add);
            return !found.isEmpty();
        });
        return found.get(0);
    }

    /** Waits until all nodes have the same number of entries, all committed and on disk, and the same members. */
    void awaitEqualLogs() throws Exception {
        await("equal logs", () -> {
            List<Optional<Status>> all = ids().stream().map(this::status).toList();
            return all.stream().allMatch(Optional::isPresent)
                    && all.stream()
                                    .map(Optional::get)
                                    .map(NodeProcesses::agreement)
                                    .distinct()
                                    .count()
                            == 1
                    && all.stream()
                            .map(Optional::get)
                            .allMatch(status ->
                                    status.commitIndex() == status.last().index());
        });
    }

    /** Returns the end of a node's log and its members, which are equal on nodes with equal logs. */
    private static List<Object> agreement(Status status) {
        List<Object> agreement = new ArrayList<>(List.of(status.durable().index()));
        status.peers().stream()
                .map(peer -> List.<Object>of(peer.node(), peer.address(), peer.voter(), peer.outgoing()))
                .sorted(Comparator.comparing(Object::toString))
                .forEach(agreement::add);
        return agreement;
    }

    /** Waits for a condition. Fails with the output of the nodes if it does not come true or a node ends. */
    void await(String what, Callable<Boolean> condition) throws Exception {
        try {
            Waiting.await(what, () -> {
                running.forEach((id, process) ->
                        assertThat(process.isAlive()).as("%s runs", id).isTrue());
                return condition.call();
            });
        } catch (AssertionError late) {
            throw new AssertionError(late.getMessage() + output(), late);
        }
    }

    /** Returns the lines that a node has written since {@link #forgetSaid}. */
    List<String> said(String id) throws IOException {
        return Files.exists(output(id))
                ? Files.readAllLines(output(id)).stream()
                        .skip(forgotten.getOrDefault(id, 0L))
                        .toList()
                : List.of();
    }

    /** Forgets all lines that the nodes have written so far. */
    void forgetSaid() throws IOException {
        for (String id : ids()) {
            forgotten.merge(id, (long) said(id).size(), Long::sum);
        }
    }

    /** Returns the output of the nodes, for the report of a failure. */
    String output() throws IOException {
        StringBuilder all = new StringBuilder();
        for (String id : ids()) {
            all.append("\n--- " + id + "\n" + String.join("\n", said(id)));
        }
        return all.toString();
    }

    @Override
    public void close() {
        killAll();
        if (observer != null) {
            observer.close();
        }
        if (reader != null) {
            reader.close();
        }
    }

    /** Returns true if a node reports that it leads and hears a majority. */
    boolean leads(String id) {
        return status(id)
                .filter(status -> status.role().equals("Leader") && status.quorum())
                .isPresent();
    }

    /** The client for all questions about the nodes themselves. */
    private Connection observer() {
        if (observer == null) {
            observer = connect((PekkoSettings.isTls(clients) ? WITH_TLS : IMPATIENT).withFallback(clients));
        }
        return observer;
    }

    private Path file(String id) {
        return folder.resolve(id + ".conf");
    }

    private Path output(String id) {
        return folder.resolve(id + ".log");
    }
}
