package io.balsa.peers.server;

import io.balsa.peers.run.Child;
import io.balsa.peers.run.Figures;
import io.balsa.peers.run.Nodes;
import io.balsa.peers.run.Place;
import io.balsa.peers.run.Subject;
import io.balsa.peers.run.Turns;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.Stream;

/** The process of {@code src/peers/application}, as a client of one cluster. */
final class Application {
    private static final String MAIN = "io.balsa.peers.application.ApplicationProcess";
    private static final Duration LONGEST_PREPARATION = Duration.ofMinutes(10);

    private final Nodes servers;
    private final Child process;

    Application(Nodes servers) throws Exception {
        Subject subject = servers.subject();
        Place leader = servers.leader();
        String settings =
                servers instanceof PostgresServers ? "primary = \"" + leader.address() + "\"" : leader.clientHocon();
        this.servers = servers;
        this.process = new Child(
                "the application on " + subject.name(), subject.application(MAIN, subject.system(), settings));
    }

    /** Gives an order that lasts for a time. The CPU time is that of the servers and the application. */
    Figures measure(String order, Duration time) throws IOException, InterruptedException {
        Duration ofServers = servers.processorTime();
        Duration own = processorTime();
        String result = process.ask(order + " " + time.toMillis(), time);
        ofServers = servers.processorTime().minus(ofServers);
        double operations = Double.parseDouble(result.split(" ", 2)[0]);
        return Figures.ofLoad(result, processorTime().minus(own).plus(ofServers))
                .with("servers alone us", ofServers.toNanos() / 1e3 / operations);
    }

    void prepare(String order) throws IOException, InterruptedException {
        process.ask(order, LONGEST_PREPARATION);
    }

    void close() throws InterruptedException {
        process.kill();
    }

    private Duration processorTime() {
        return Turns.processorTime(Stream.of(process.handle()));
    }
}
