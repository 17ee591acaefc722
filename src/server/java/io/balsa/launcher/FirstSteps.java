package io.balsa.launcher;

import io.balsa.cli.cluster.ExampleCluster;
import io.balsa.config.NodeConfig;
import io.balsa.http.HttpServer;
import io.balsa.model.OperatingSystem;
import io.balsa.model.PeerAddress;
import io.balsa.trace.RaftEvent;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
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

    /** Returns an actor that runs {@code print} once, when the node leads and serves HTTP, and then stops. */
    static Behavior<Object> whenUsable(Runnable print) {
        return Behaviors.setup(context -> {
            STARTED.forEach(event -> Adapter.toClassic(context.getSystem())
                    .eventStream()
                    .subscribe(Adapter.toClassic(context.getSelf()), event));
            return awaitingStart(print);
        });
    }

    /** Returns the behavior of that actor after it has subscribed to the events. */
    static Behavior<Object> awaitingStart(Runnable print) {
        return awaiting(STARTED, print);
    }

    private static Behavior<Object> awaiting(Set<Class<?>> events, Runnable print) {
        return Behaviors.receive((context, event) -> {
            Set<Class<?>> others =
                    events.stream().filter(type -> !type.isInstance(event)).collect(Collectors.toSet());
            if (!others.isEmpty()) {
                return awaiting(others, print);
            }
            print.run();
            return Behaviors.stopped();
        });
    }

    /** Returns the lines to print. The node must run: it is looked for as {@code bin/client.sh} does. */
    String text() {
        String address = config.settings().address();
        String endpoints = ExampleCluster.leadsTo(address, home, environment)
                ? ""
                : " --endpoints " + PeerAddress.parse(address).hostAndPort();
        String client = (OperatingSystem.isWindows() ? windowsClient() : program("bin/client.sh")) + endpoints;
        String http = "http://" + config.http().host() + ":" + config.http().port() + "/";
        return """

                %s is ready. Use it from another shell:
                  %s put greeting hello
                  %s get greeting
                  curl -X PUT --data-binary hello %sapi/v1/kv/greeting
                Dashboard: %s
                Data: %s, %s
                Ctrl-C stops the node.
                """.formatted(
                        config.settings().nodeId(),
                        client,
                        client,
                        http,
                        http,
                        config.settings().dataDir().toAbsolutePath(),
                        keepsData ? "kept for the next start" : "deleted when the node stops");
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
        return path.matches("[\\w/.+-]+") ? path : "'" + path.replace("'", "'\\''") + "'";
    }
}
