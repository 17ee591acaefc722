package io.balsa.peers.interfaces;

import io.balsa.launcher.Main;
import io.balsa.peers.interfaces.Table.Cell;
import io.balsa.peers.interfaces.Table.Line;
import io.balsa.peers.run.BalsaCluster;
import io.balsa.peers.run.Child;
import io.balsa.peers.run.Figures;
import io.balsa.peers.run.Plan;
import io.balsa.peers.run.Subject;
import io.balsa.peers.run.Suite;
import io.balsa.peers.run.Timing;
import io.balsa.peers.run.Turns;
import io.balsa.peers.server.PersistenceSuite;
import io.balsa.tls.keys.SharedSecret;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** Times each feature through each interface, on one cluster without TLS and one with it. */
public final class InterfaceSuite {
    private static final String CLIENT = "io.balsa.peers.drivers.DriverProcess";
    private static final String MACHINES = PersistenceSuite.JOURNAL
            + "raft.machines." + EchoMachine.NAME + " = " + EchoMachine.class.getName() + "\n"
            + "raft.shards." + EchoMachine.SET + " { count = 4, state-machine = " + EchoMachine.class.getName()
            + " }\n";

    private final Plan plan;
    private final Map<Target, BalsaCluster> clusters = new LinkedHashMap<>();
    private final List<String> wholeProcesses = new ArrayList<>();

    @Option(
            names = "--rows",
            paramLabel = "ROW",
            split = ",",
            description = "In interfaces, only these of ${COMPLETION-CANDIDATES}.")
    private List<Row> rows = List.of(Row.values());

    @Option(
            names = "--interfaces",
            paramLabel = "NAME",
            split = ",",
            description = "In interfaces, only these of ${COMPLETION-CANDIDATES}.")
    private List<Way> ways = List.of(Way.values());

    public InterfaceSuite(Plan plan) {
        this.plan = plan;
    }

    public void check() {
        plan.require(offeredRows().findAny().isPresent(), "none of these --interfaces offers one of these --rows");
    }

    private Stream<Row> offeredRows() {
        return rows.stream().distinct().filter(row -> ways.stream().anyMatch(row::has));
    }

    /** Prints a table for this build, and then one for each variant. */
    public void run() throws Exception {
        for (Subject subject : plan.subjects(Suite.INTERFACES)) {
            SharedSecret.createIfMissing(Target.SECRET);
            subject.prepare();
            Table table = new Table(ways);
            measure(subject, offeredRows().filter(Row::needsOwnNode).toList(), table);
            measure(subject, offeredRows().filter(row -> !row.needsOwnNode()).toList(), table);
            System.out.println("\nthe interfaces of " + subject.name());
            table.print();
            wholeProcesses.forEach(System.out::println);
            wholeProcesses.clear();
        }
    }

    /** The rows share their clusters, and one process for all their clients, so that its JVM warms up only once. */
    private void measure(Subject subject, List<Row> chosen, Table table) throws Exception {
        if (chosen.isEmpty()) {
            return;
        }
        start(subject, false, chosen.getFirst());
        start(subject, true, chosen.getFirst());
        String[] leaders = clusters.keySet().stream()
                .map(target -> target.leader().argument())
                .toArray(String[]::new);
        Child client = new Child("the client", subject.application(CLIENT, leaders));
        Timing timing = plan.timing(Suite.INTERFACES);
        System.err.println("warming up");
        Duration each = timing.warmup()
                .dividedBy(offeredRows()
                        .mapToLong(row -> 2L * cells(row, 0).size())
                        .sum());
        for (List<Cell> rivals : chosen.stream().flatMap(this::rivals).toList()) {
            Turns.take(1, rivals, cell -> turn(client, cell, each));
        }
        for (List<Cell> rivals : chosen.stream().flatMap(this::rivals).toList()) {
            System.err.println("measuring " + rivals.getFirst().line());
            Turns.take(timing.turns(), rivals, cell -> turn(client, cell, timing.turn()))
                    .forEach((cell, turns) -> table.put(cell, Figures.median("median ms", turns)));
        }
        if (ways.contains(Way.CLI) && wholeProcesses.isEmpty()) {
            timeWholeProcesses(subject, timing.turns());
        }
        client.kill();
        stop();
    }

    private void start(Subject subject, boolean tls, Row row) throws Exception {
        System.err.println("starting a cluster " + (tls ? "with" : "without") + " TLS");
        String secret = Target.secretHocon(tls);
        BalsaCluster cluster = row.needsOwnNode()
                ? new BalsaCluster(subject, 1, secret, Optional.empty())
                : new BalsaCluster(subject, 3, secret + MACHINES, Optional.of(Main.class));
        cluster.start();
        if (!row.needsOwnNode()) {
            cluster.served(() -> cluster.connection().shards(EchoMachine.SET));
        }
        clusters.put(new Target(cluster.leader(), tls), cluster);
        cluster.disconnect();
    }

    private void stop() throws Exception {
        for (Map.Entry<Target, BalsaCluster> entry : clusters.entrySet()) {
            BalsaCluster cluster = entry.getValue();
            if (!cluster.leader().equals(entry.getKey().leader())) {
                System.out.println("the leader has changed, so clients on HTTP have paid for a follower; repeat this");
            }
            cluster.disconnect();
            cluster.remove();
        }
        clusters.clear();
    }

    /** Returns the groups of cells that take turns with each other: all interfaces, without and with TLS. */
    private Stream<List<Cell>> rivals(Row row) {
        return row.sizes().stream().map(size -> cells(row, size));
    }

    private List<Cell> cells(Row row, int size) {
        return Stream.of(false, true)
                .flatMap(tls -> ways.stream().filter(row::has).map(way -> new Cell(new Line(row, size, tls), way)))
                .toList();
    }

    private static Figures turn(Child client, Cell cell, Duration time) throws Exception {
        Line line = cell.line();
        String order = line.row().name() + " " + line.size() + " " + line.tls() + " "
                + cell.way().name();
        return Figures.ofLoad(client.ask(order + " " + time.toMillis(), time), Duration.ZERO);
    }

    private void timeWholeProcesses(Subject subject, int turns) throws Exception {
        wholeProcesses.add("\none put by a whole process of bin/client.sh");
        Turns.take(turns, List.copyOf(clusters.keySet()), target -> {
                    long began = System.nanoTime();
                    new Child("client.sh", target.client(subject, "put", "greeting", "hello")).awaitSuccess();
                    return new Figures().with("ms", (System.nanoTime() - began) / 1e6);
                })
                .forEach((target, times) -> wholeProcesses.add(
                        "  " + Figures.text(Figures.median("ms", times)) + " ms" + (target.tls() ? " with TLS" : "")));
    }
}
