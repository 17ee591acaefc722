package io.balsa.peers.server;

import io.balsa.peers.run.Child;
import io.balsa.peers.run.Figures;
import io.balsa.peers.run.Subject;
import io.balsa.peers.run.Turns;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.Stream;

/** Clients of one cluster. They have a process of their own, so that the threads of other clients do not slow them. */
final class Crowd {
    private final Servers servers;
    private final int size;
    private final Child process;

    Crowd(Servers servers, int size) throws Exception {
        Subject subject = servers.subject();
        this.servers = servers;
        this.size = size;
        this.process = new Child(
                "the client of " + subject.name(),
                subject.java(
                        CrowdProcess.class, subject.system(), servers.leader().argument()));
        process.ask("connect " + size, Duration.ZERO);
    }

    /** Lets so many clients acquire and release one lock, each on a thread of its own. */
    Figures lock(int count, Duration time) throws IOException, InterruptedException {
        return measure("lock " + count, time);
    }

    void watch() throws IOException, InterruptedException {
        process.ask("watch " + size, Duration.ZERO);
    }

    /** Each operation lasts from a write until the last watcher has its value. */
    Figures write(Duration time) throws IOException, InterruptedException {
        return measure("write 1", time);
    }

    Child process() {
        return process;
    }

    void close() throws InterruptedException {
        process.kill();
    }

    private Figures measure(String order, Duration time) throws IOException, InterruptedException {
        Duration before = timeWithClients();
        Duration ofServers = servers.processorTime();
        String result = process.ask(order + " " + time.toMillis(), time);
        double operations = Double.parseDouble(result.split(" ", 2)[0]);
        return Figures.ofLoad(result, timeWithClients().minus(before))
                .with(
                        "servers alone us",
                        servers.processorTime().minus(ofServers).toNanos() / 1e3 / operations);
    }

    private Duration timeWithClients() {
        return servers.processorTime().plus(Turns.processorTime(Stream.of(process.handle())));
    }
}
