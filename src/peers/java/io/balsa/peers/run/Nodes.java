package io.balsa.peers.run;

import io.balsa.it.fixture.ProcessorLimit;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The servers of a {@link Subject}. */
public abstract class Nodes {
    /** Without a network namespace, two runs on one host begin at different ports. */
    private static final AtomicInteger NEXT_PORT =
            new AtomicInteger(10_000 + (int) (ProcessHandle.current().pid() % 100) * 200);

    private static final int PORTS = 10;

    private final Subject subject;
    private final Place first;
    private final Map<Place, Child> running = new HashMap<>();

    protected Nodes(Subject subject) {
        this(subject, 3);
    }

    protected Nodes(Subject subject, int size) {
        int port = IntStream.generate(() -> NEXT_PORT.getAndAdd(PORTS))
                .limit(100)
                .filter(begin ->
                        Child.ISOLATED || IntStream.range(begin, begin + PORTS).allMatch(Nodes::isFree))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("127.0.0.11 has no free ports"));
        this.subject = subject;
        this.first = new Place(1, size, port, Child.FOLDER.resolve("cluster-" + port));
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress("127.0.0.11", port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }

    protected abstract ProcessBuilder command(Place place) throws IOException;

    protected abstract boolean leads(Place place) throws Exception;

    public final Subject subject() {
        return subject;
    }

    public final List<Place> places() {
        return first.all();
    }

    public final void start() throws IOException {
        for (Place place : first.all()) {
            start(place);
        }
    }

    public final void start(Place place) throws IOException {
        Files.createDirectories(place.folder());
        running.put(place, new Child(subject.name() + " " + place.id(), command(place)));
    }

    public final Child at(Place place) {
        return running.get(place);
    }

    /** Waits until all nodes run and one of them leads. */
    public final Place leader() throws Exception {
        for (long end = System.nanoTime() + Child.LIMIT.toNanos(); System.nanoTime() - end < 0; Thread.sleep(100)) {
            List<Place> leaders = leaders();
            if (leaders.size() == 1) {
                return leaders.get(0);
            }
        }
        throw at(first).failure("has no leader");
    }

    private List<Place> leaders() throws Exception {
        List<Place> leaders = new ArrayList<>();
        for (Place place : first.all()) {
            at(place).requireAlive();
            if (leads(place)) {
                leaders.add(place);
            }
        }
        return leaders;
    }

    public final Place follower() throws Exception {
        return first.all().get(leader().number() % first.size());
    }

    /** The processor time of the servers and their running children so far. */
    public final Duration processorTime() {
        return Turns.processorTime(running.values().stream()
                .map(Child::handle)
                .flatMap(server -> Stream.concat(Stream.of(server), server.children())));
    }

    /** Gives each server a limit of CPU time until the limit is closed. That needs root, but 0 sets no limit. */
    public final void limit(ProcessorLimit limit, int millicores) throws IOException {
        for (Child child : millicores > 0 ? running.values() : List.<Child>of()) {
            limit.limit(child.process(), millicores);
        }
    }

    /** Sends a signal to the servers, such as STOP or CONT. */
    public final void signal(String name) throws IOException, InterruptedException {
        Child.run("kill -" + name + " "
                + first.join(" ", place -> Long.toString(at(place).handle().pid())));
    }

    public final void kill() throws InterruptedException {
        for (Child child : running.values()) {
            child.kill();
        }
    }

    /** Ends the processes and removes their data. */
    public final void remove() throws IOException, InterruptedException {
        kill();
        new Child("rm", new ProcessBuilder("rm", "-r", first.clusterFolder().toString())).awaitSuccess();
    }
}
