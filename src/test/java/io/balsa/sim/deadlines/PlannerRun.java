package io.balsa.sim.deadlines;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Applied;
import io.balsa.client.delivery.Outcome;
import io.balsa.model.NodeId;
import io.balsa.protocol.reply.Alarm;
import io.balsa.sim.deadlines.DatabaseReader.Row;
import io.balsa.sim.deadlines.Planner.Line;
import io.balsa.sim.deadlines.Planner.Plan;
import io.balsa.sim.network.NetworkConditions;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.server.SimConnection;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.sim.server.SimServer;
import io.balsa.storage.offline.StoredBackup;
import io.balsa.typed.EncodedClient;
import io.balsa.typed.Typed;
import io.balsa.typed.TypedClient;
import io.balsa.typed.protocol.CutShort;
import io.balsa.typed.protocol.EffectRequest;
import io.balsa.typed.protocol.StashReply;
import io.balsa.typed.protocol.Ticket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** One seed: each incident happens once, in any order, between commands, readers, crashes and partitions. */
final class PlannerRun {
    private static final long YEAR = Duration.ofDays(365).toMillis();

    /** By how many milliseconds the date may be behind while a majority of the clocks is not. */
    private static final long SLACK = 1000;

    private final PlannerCluster cluster;
    private final SimEnvironment environment;
    private final SplittableRandom random;
    private final EventCounts counts;
    private final Typed records;
    private final List<Row> database = new ArrayList<>();
    private final List<DatabaseReader> readers;
    private final Set<Long> acknowledged = new HashSet<>();
    private final PlannerCluster.Server liar;
    private long lastId;

    private interface Incident {
        void happen() throws Exception;
    }

    PlannerRun(long seed, EventCounts counts) {
        this.cluster = new PlannerCluster(seed);
        this.environment = cluster.environment;
        this.random = environment.random().split();
        this.counts = counts;
        this.records = cluster.machines.get();
        this.readers = Stream.generate(() -> new DatabaseReader(cluster, database, counts))
                .limit(2)
                .toList();
        this.liar = cluster.servers.stream()
                .filter(server -> server.view().isLeader())
                .findFirst()
                .orElseThrow();
        liar.clockError = seed % 3 == 0 ? -2 * YEAR : 2 * YEAR;
    }

    void play() throws Exception {
        List<Incident> incidents =
                new ArrayList<>(List.of(this::outage, this::fillQuota, this::failingTimer, this::restore, this::pause));
        environment
                .network()
                .use(new NetworkConditions(
                        0.01, 0.1, Duration.ofMillis(1), Duration.ofMillis(5), 0.005, Duration.ofMillis(400)));
        plan(YEAR, false, 0);
        readers.forEach(DatabaseReader::start);
        while (!incidents.isEmpty()) {
            work();
            incidents.remove(random.nextInt(incidents.size())).happen();
        }
        environment.network().use(NetworkConditions.RELIABLE);
        runFor(5000);
        cluster.until(() -> SimServer.areSettled(cluster.servers), "calm");
        waiters();
        check();
    }

    private void runFor(int millis) {
        environment.runtime().runFor(Duration.ofMillis(millis));
    }

    private void work() {
        environment.runtime().after(Duration.ofMillis(random.nextInt(800)).toNanos(), this::fault);
        for (int step = 0; step < 12; step++) {
            plan(random.nextInt(-100, 1500), false, 0);
            runFor(random.nextInt(100));
        }
        DatabaseReader reader = readers.get(random.nextInt(readers.size()));
        if (random.nextInt(4) == 0) {
            reader.kill();
        } else {
            reader.stop();
        }
        reader.start();
    }

    private void fault() {
        PlannerCluster.Server server = cluster.servers.get(random.nextInt(3));
        if (random.nextBoolean()) {
            server.crashPower(random);
        } else {
            environment
                    .network()
                    .partition(
                            List.of(server.id()),
                            cluster.servers.stream().map(SimServer::id).toList());
            environment
                    .runtime()
                    .after(Duration.ofMillis(random.nextInt(200, 1500)).toNanos(), environment.network()::heal);
        }
    }

    private Outcome<Applied> plan(long delay, boolean fails, int padding) {
        long sentAt = environment.wallMillis();
        Plan plan = new Plan(++lastId, sentAt + delay, fails, padding);
        Outcome<Applied> outcome = cluster.submit(records.encode(plan));
        PlannerCluster.reply(outcome).ifPresent(reply -> {
            acknowledged.add(plan.id());
            assertThat(records.inspectForTestKit().decodeReply(plan, reply))
                    .as("the date of a command")
                    .isBetween(liar.clockError > 0 ? sentAt - SLACK : 0, environment.wallMillis() + 10);
        });
        return outcome;
    }

    private void outage() {
        plan(200_000, false, 0);

        cluster.stopFor(Duration.ofSeconds(400));
        plan(0, false, 0);
    }

    /** The elected reader is paused with an event in its hands, until the other one has taken over. */
    private void pause() {
        long before = counts.get("overtaken");
        long paused = counts.get("paused");
        readers.forEach(reader -> reader.pauseAtNextEvent(true));
        plan(0, false, 0);
        cluster.until(() -> counts.get("paused") > paused, "a paused reader");
        readers.forEach(reader -> reader.pauseAtNextEvent(false));
        cluster.until(() -> counts.get("overtaken") > before, "an overtaken reader");
    }

    private void fillQuota() throws Exception {
        readers.forEach(DatabaseReader::stop);
        repeat("the quota is full", () -> PlannerCluster.isOverQuota(plan(random.nextInt(500), false, 90_000)));
        readers.forEach(DatabaseReader::start);
        repeat("the readers have freed it", () -> plan(0, false, 0) instanceof Outcome.Done);
    }

    private void failingTimer() throws Exception {
        long due = environment.wallMillis() + 500;
        for (boolean fails : List.of(false, true, false)) {
            repeat("a timer", () -> plan(due - environment.wallMillis(), fails, 0) instanceof Outcome.Done);
        }
    }

    /** The operator takes rows from the database until the cluster knows its bookmark. */
    private void restore() throws Exception {
        StoredBackup backup = cluster.backup();
        Set<Long> kept = Set.copyOf(acknowledged);
        work();
        readers.forEach(DatabaseReader::kill);
        cluster.restore(backup);
        acknowledged.retainAll(kept);
        repeat("an event of this history", () -> plan(0, false, 0) instanceof Outcome.Done);
        readers.forEach(reader -> reader.expectLostRows(true));
        readers.forEach(DatabaseReader::start);
        repeat("the readers have all", this::hasReadLast);
        readers.forEach(reader -> reader.expectLostRows(false));
    }

    /**
     * One waiter has the production client, whose close ends the wait. The other misbehaves on purpose: it keeps its
     * session, and never asks for its answer.
     */
    private void waiters() throws Exception {
        Ticket silent = PlannerCluster.reply(cluster.submit(records.encode(new Planner.Wait())))
                .flatMap(StashReply::in)
                .orElseThrow()
                .ticket();
        SimConnection program = cluster.startProgram("waiter");
        CompletionStage<Boolean> alive = TypedClient.of(program.connection()).submit(new Planner.Wait());
        cancelInOutage();
        assertThat(alive).as("a waiter with a client").isNotDone();
        assertThat(cluster.await(new EffectRequest.ReadAnswer(silent, true).encode(), Duration.ZERO)
                        .flatMap(CutShort::in))
                .as("a waiter without one")
                .contains(CutShort.DISCONNECTED);
        program.close();
        assertThat(alive).as("a waiter whose client is closed").isCompletedExceptionally();
        repeat("the readers have all", this::hasReadLast);
    }

    /** A program cancels its command while it is cut off for longer than a request is repeated. It takes 15 s. */
    private void cancelInOutage() {
        SimConnection program = cluster.startProgram("canceller");
        CompletableFuture<Applied> sent =
                program.connection().submit(records.encode(new Planner.Wait())).toCompletableFuture();
        CompletableFuture<Applied> waiting = new EncodedClient(program.connection()).replyTo(sent, false);
        runFor(1000);
        cluster.servers.forEach(server -> environment.network().cutBoth(server.id(), NodeId.of(program.processName())));
        waiting.cancel(false);
        runFor(7000);
        environment.network().heal();
        runFor(7000);
        Ticket ticket = StashReply.in(sent.join().reply()).orElseThrow().ticket();
        assertThat(cluster.await(new EffectRequest.ReadAnswer(ticket).encode(), Duration.ZERO))
                .as("a cancelled command is withdrawn after the outage")
                .hasValueSatisfying(reply -> assertThat(reply).isEqualTo(StashReply.forgotten()));
    }

    private boolean hasReadLast() {
        return cluster.await(records.encode(new Planner.Last()), Duration.ZERO)
                .map(answer -> records.inspectForTestKit().decodeAnswer(new Planner.Last(), answer))
                .equals(Optional.of(
                        database.isEmpty()
                                ? 0
                                : database.get(database.size() - 1).line().link()));
    }

    private void repeat(String what, Callable<Boolean> step) throws Exception {
        for (int attempt = 0; !step.call(); attempt++) {
            assertThat(attempt).as(what).isLessThan(300);
            runFor(100);
        }
    }

    private void check() {
        List<Line> lines = database.stream().map(Row::line).toList();
        for (int i = 0; i < lines.size(); i++) {
            assertThat(lines.get(i).previous())
                    .as("no event is skipped or doubled")
                    .isEqualTo(i == 0 ? 0 : lines.get(i - 1).link());
        }
        assertThat(lines.stream().map(Line::date))
                .as("the date never goes back")
                .isSorted();
        assertThat(database.stream().map(row -> row.line().date() - row.readAt()))
                .as("it is never ahead")
                .allMatch(ahead -> ahead <= 10);
        assertThat(database.stream().map(row -> row.bookmark().source()).distinct())
                .hasSize(1);
        checkTimers(lines);
        for (PlannerCluster.Server server : cluster.servers) {
            assertThat(server.alarms())
                    .contains(Alarm.TIMERS_OVERDUE)
                    .doesNotContain(Alarm.REPLICAS_DIFFER, Alarm.REPLICA_SUSPENDED);
            assertThat(server.alarms().contains(Alarm.CLOCK_DIFFERS))
                    .as("the alarm of the wrong clock")
                    .isEqualTo(server == liar);
        }
    }

    private void checkTimers(List<Line> lines) {
        List<Plan> planned =
                lines.stream().filter(line -> !line.isFired()).map(Line::plan).toList();
        List<Line> fired = lines.stream().filter(Line::isFired).toList();
        assertThat(planned).extracting(Plan::id).containsAll(acknowledged).doesNotHaveDuplicates();
        assertThat(fired)
                .as("each timer fires once, and never early")
                .allMatch(line -> line.date() >= line.plan().due())
                .extracting(Line::plan)
                .containsExactlyInAnyOrderElementsOf(planned.stream()
                        .filter(plan -> !plan.fails() && plan.due() < environment.wallMillis())
                        .toList());
        assertThat(liar.inspection().orElseThrow().configuration().decisions().skipped())
                .as("one skip for each timer that fails")
                .hasSameSizeAs(planned.stream().filter(Plan::fails).toList());
        counts.add("timers", fired.size());
    }
}
