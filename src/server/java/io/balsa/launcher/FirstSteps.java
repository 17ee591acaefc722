package io.balsa.launcher;

import io.balsa.cli.cluster.ExampleCluster;
import io.balsa.config.NodeConfig;
import io.balsa.http.HttpServer;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.NamedMachines;
import io.balsa.model.OperatingSystem;
import io.balsa.model.PeerAddress;
import io.balsa.model.ShardSet;
import io.balsa.shard.LocalShards;
import io.balsa.shard.NodeShards;
import io.balsa.shard.ShardMachine;
import io.balsa.threads.LogQueue;
import io.balsa.trace.RaftEvent;
import io.balsa.typed.Command;
import io.balsa.typed.Query;
import io.balsa.typed.Typed;
import io.balsa.typed.TypedInspection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * What a development node prints when it can be used: how to talk to it, where its data is, and how to stop it.
 *
 * @param config the configuration of the node
 * @param keepsData whether the next start finds the data again
 * @param home the folder of the installation
 * @param environment decides which cluster {@code bin/client.sh} asks without options
 */
record FirstSteps(NodeConfig config, boolean keepsData, Path home, Map<String, String> environment) {

    /** The events after which the node can be used, in any order. */
    private static final Set<Class<?>> STARTED = Set.of(RaftEvent.ElectionWon.class, HttpServer.Started.class);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

    /** Makes the actor look at the shards again. */
    enum Check {
        SHARDS
    }

    /**
     * Returns an actor that prints the first steps once, when the node leads, serves HTTP and has a leader for each
     * shard. It waits for the log, so that no line of the start follows them.
     */
    Behavior<Object> printer(LocalShards shards, Consumer<String> out) {
        return Behaviors.setup(context -> {
            STARTED.forEach(event -> Adapter.toClassic(context.getSystem())
                    .eventStream()
                    .subscribe(Adapter.toClassic(context.getSelf()), event));
            return awaitingStart(() -> haveLeaders(shards), () -> {
                String text = text(sets(shards));
                LogQueue.shared().flush();
                out.accept(text);
            });
        });
    }

    /** Returns the behavior of that actor after it has subscribed to the events. */
    static Behavior<Object> awaitingStart(BooleanSupplier shardsAreUsable, Runnable print) {
        return awaiting(STARTED, shardsAreUsable, print);
    }

    private static Behavior<Object> awaiting(Set<Class<?>> events, BooleanSupplier shardsAreUsable, Runnable print) {
        return Behaviors.receive((context, event) -> {
            Set<Class<?>> others =
                    events.stream().filter(type -> !type.isInstance(event)).collect(Collectors.toSet());
            if (others.isEmpty() && shardsAreUsable.getAsBoolean()) {
                print.run();
                return Behaviors.stopped();
            }
            if (others.isEmpty() && (!events.isEmpty() || event == Check.SHARDS)) {
                context.scheduleOnce(CHECK_INTERVAL, context.getSelf(), Check.SHARDS);
            }
            return awaiting(others, shardsAreUsable, print);
        });
    }

    private static boolean haveLeaders(LocalShards shards) {
        return sets(shards).machines().keySet().stream()
                .flatMap(set -> set.groups().stream())
                .allMatch(group -> shards.map().leader(group).isPresent());
    }

    /** Returns the declared sets, without those that were removed. */
    private static NodeShards sets(LocalShards shards) {
        Map<ShardSet, ShardMachine> machines = new HashMap<>(shards.declared().machines());
        machines.keySet().removeIf(set -> shards.map().sharding().isRemoved(set.name()));
        return new NodeShards(machines, shards.declared().zone(), true);
    }

    /** Returns the lines to print. The node must run: it is looked for as {@code bin/client.sh} does. */
    String text(NodeShards shards) {
        String address = config.settings().address();
        String endpoints = ExampleCluster.leadsTo(address, home, environment)
                ? ""
                : " --endpoints " + PeerAddress.parse(address).hostAndPort();
        String client = (OperatingSystem.isWindows() ? windowsClient() : program("bin/client.sh")) + endpoints;
        String http = "http://" + config.http().host() + ":" + config.http().port() + "/";
        String uses = shards.sets().isEmpty()
                ? keyValueCommands(client, http)
                : shards.sets().stream()
                        .map(set -> useOf(set, shards.machines().get(set), client, http))
                        .collect(Collectors.joining());
        return """

                %s is ready. Use it from another shell:
                %sDashboard: %s
                Data: %s, %s
                Ctrl-C stops the node.
                """.formatted(
                        config.settings().nodeId(),
                        uses,
                        http,
                        dataFolder(shards),
                        keepsData ? "kept for the next start" : "deleted when the node stops");
    }

    /** The folders of shards are beside that of the main group. */
    private Path dataFolder(NodeShards shards) {
        Path main = config.settings().dataDir().toAbsolutePath();
        return shards.sets().isEmpty() ? main : main.getParent();
    }

    private static String keyValueCommands(String client, String http) {
        return """
                  %s put greeting hello
                  %s get greeting
                  curl -X PUT --data-binary hello %sapi/v1/kv/greeting
                """.formatted(client, client, http);
    }

    private static String useOf(ShardSet set, ShardMachine machine, String client, String http) {
        String ofSet = client + " --set " + set.name();
        String title = "The set " + set.name() + " has " + set.count() + (set.count() == 1 ? " shard" : " shards");
        if (machine.isKeyValues()) {
            return title + " of keys and values:\n" + keyValueCommands(ofSet, http + "sets/" + set.name() + "/");
        }
        List<String> verbs = HostedMachine.as(
                        NamedMachines.of(machine.create(set.group(0))).main(), Typed.class)
                .map(FirstSteps::exampleVerbs)
                .orElse(List.of());
        return title + " of " + machine.described().type() + ":\n"
                + (verbs.isEmpty()
                        ? "  " + client + " shard list\n"
                        : verbs.stream()
                                .map(verb -> "  " + ofSet + " " + verb + "\n")
                                .collect(Collectors.joining()));
    }

    private static List<String> exampleVerbs(Typed machine) {
        TypedInspection inspection = machine.inspectForTestKit();
        return Stream.of(
                        inspection.routedExample(Command.class).map(command -> "send " + arguments(command)),
                        inspection.routedExample(Query.class).map(query -> "query " + arguments(query)))
                .flatMap(Optional::stream)
                .toList();
    }

    /** @param request the name of a record, a blank, and its JSON */
    private static String arguments(String request) {
        String[] parts = request.split(" ", 2);
        return parts[0] + " "
                + (OperatingSystem.isWindows() ? '"' + parts[1].replace("\"", "\\\"") + '"' : quoted(parts[1]));
    }

    private static String quoted(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }

    /** Returns the path of the client as cmd.exe reads it. */
    private String windowsClient() {
        String path =
                isAtHome() ? "bin\\client.cmd" : home.resolve("bin/client.cmd").toString();
        return path.matches("[\\w\\\\:.-]+") ? path : '"' + path + '"';
    }

    private boolean isAtHome() {
        return home.toAbsolutePath().equals(Path.of("").toAbsolutePath());
    }

    /** Returns the path of a program as a shell reads it; a short one if the node was started in its installation. */
    private String program(String name) {
        if (isAtHome()) {
            return name;
        }
        String path = home.resolve(name).toString();
        return path.matches("[\\w/.+-]+") ? path : quoted(path);
    }
}
