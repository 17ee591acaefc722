package io.balsa.it.api;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.example.DeadJobTable;
import io.balsa.example.WorkQueue;
import io.balsa.example.WorkQueue.Add;
import io.balsa.example.WorkQueue.Claim;
import io.balsa.it.fixture.JavaPrograms;
import io.balsa.it.fixture.Waiting;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestNode;
import io.balsa.typed.TypedClient;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.h2.tools.Server;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The manual's program copies events to H2, while it and the leaders are killed. The table has no key, so an event that
 * is written twice shows. The database is a server, which outlives the program as a real one does.
 */
@Tag("slow-1")
final class EventsToDatabaseIT {
    private static final int KILLS = 3;
    private static final int JOBS_OF_A_ROUND = 1000;

    @Test
    void eachEventIsWrittenExactlyOnce(@TempDir Path folder) throws Exception {
        System.setProperty("h2.bindAddress", "127.0.0.1");
        Server server = Server.createTcpServer("-tcpPort", "0").start();
        try (Connection database = DriverManager.getConnection("jdbc:h2:mem:dead", "", "");
                Statement sql = database.createStatement();
                TestCluster cluster = TestCluster.start(WorkQueue::new);
                JavaPrograms programs = new JavaPrograms(folder)) {
            sql.execute("create table dead (id bigint, task varchar)");
            sql.execute("create table reader as select cast('0' as varchar(32)) as bookmark");
            List<Long> jobs = copyUnderKills(cluster, programs, server, sql);
            assertThat(numbers(sql, "select id from dead")).containsExactlyInAnyOrderElementsOf(jobs);
        } finally {
            server.stop();
        }
    }

    /** Each kill comes as soon as the program has written something, so it is in the middle of a batch. */
    private static List<Long> copyUnderKills(TestCluster cluster, JavaPrograms programs, Server server, Statement sql)
            throws Exception {
        TypedClient queue = TypedClient.of(cluster.client());
        List<String> command = JavaPrograms.command(
                DeadJobTable.class,
                List.of(),
                "jdbc:h2:tcp://127.0.0.1:" + server.getPort() + "/mem:dead",
                cluster.nodes().stream().map(TestNode::address).collect(Collectors.joining(",")));
        List<Long> jobs = new ArrayList<>();
        for (int round = 0; round < KILLS; round++) {
            jobs.addAll(letDie(queue));
            long before = numbers(sql, "select count(*) from dead").get(0);
            programs.start("copy", command);
            Waiting.await(
                    "a row", () -> numbers(sql, "select count(*) from dead").get(0) > before);
            programs.kill("copy");
            crashLeader(cluster);
        }
        programs.start("copy", command);
        jobs.addAll(letDie(queue));
        crashLeader(cluster);
        Waiting.await(
                "all are written",
                () -> numbers(sql, "select count(*) from dead").get(0) >= jobs.size());
        return jobs;
    }

    private static void crashLeader(TestCluster cluster) {
        TestNode leader = cluster.leader();
        leader.crash();
        leader.restart();
    }

    /** Adds jobs that time out at once, and claims each three times. */
    private static List<Long> letDie(TypedClient queue) {
        List<CompletionStage<Long>> ids = IntStream.range(0, JOBS_OF_A_ROUND)
                .mapToObj(job -> queue.submit(new Add("task", Duration.ZERO)))
                .toList();
        IntStream.range(0, 3 * JOBS_OF_A_ROUND)
                .mapToObj(claim -> queue.submit(new Claim(Duration.ofMinutes(5))))
                .toList()
                .forEach(claim -> assertThat(join(claim)).isPresent());
        return ids.stream().map(Waiting::join).toList();
    }

    private static List<Long> numbers(Statement sql, String query) throws SQLException {
        List<Long> numbers = new ArrayList<>();
        try (ResultSet rows = sql.executeQuery(query)) {
            while (rows.next()) {
                numbers.add(rows.getLong(1));
            }
        }
        return numbers;
    }
}
