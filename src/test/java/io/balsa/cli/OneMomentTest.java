package io.balsa.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.ClientProcess.Result;
import io.balsa.kv.KvCommand;
import io.balsa.model.FormatLevel;
import io.balsa.released.Levels;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Verbs that read many pages, while a transaction before each read keeps the first and the last key equal. */
final class OneMomentTest {
    private static final Pattern BALANCE = Pattern.compile("balance-[0-9]+");

    @ParameterizedTest
    @ValueSource(strings = {"export", "scan", "watch"})
    void aVerbShowsWholeTransactions(String verb) {
        Result result = new ClientProcess(busy(FormatLevel.NEWEST)).run(verb);

        assertThat(result.code()).isZero();
        assertThat(balances(result)).hasSize(2).containsOnly(balances(result).get(0));
        assertThat(result.text()).contains("m1000").doesNotContain("b-removed");
    }

    @Test
    void anOlderClusterExportsWhileClientsWrite() {
        Result result = new ClientProcess(busy(Levels.SEVENTH)).run("export");

        assertThat(result.code()).isZero();
        assertThat(balances(result)).hasSize(2).containsOnly(balances(result).get(0));
        assertThat(result.text()).doesNotContain("knowsExpiries");
    }

    @Test
    void changesThatExceedTheBufferStillCorrectThePages() {
        InMemoryCluster cluster = busy(FormatLevel.NEWEST);
        cluster.maxCommandBytes = 1_000_000;
        Runnable usual = cluster.beforeQuery;
        String large = "new" + "v".repeat(100_000);
        cluster.beforeQuery = () -> {
            usual.run();
            if (cluster.asked().size() == 4) {
                IntStream.rangeClosed(1, 50)
                        .forEach(number ->
                                cluster.submit(put("m" + number, large).encode()));
            }
        };

        String export = new ClientProcess(cluster).run("export").text();

        assertThat(export.lines().filter(line -> line.contains(large)).count()).isEqualTo(50);
        assertThat(export.lines().filter(line -> line.contains("b-removed"))).isEmpty();
    }

    /** The key {@code b-removed} is on the first page, and is gone before the scan ends. */
    private static InMemoryCluster busy(int formatLevel) {
        InMemoryCluster cluster = new InMemoryCluster(formatLevel);
        IntStream.rangeClosed(1, 1000)
                .forEach(number -> cluster.submit(put("m" + number, "v").encode()));
        cluster.submit(put("b-removed", "v").encode());
        cluster.beforeQuery = () -> {
            String balance = "balance-" + cluster.entries();
            List<KvCommand> writes = List.of(put("a", balance), put("z", balance));
            cluster.submit(new KvCommand.Transaction(List.of(), writes).encode());
            if (cluster.asked().size() == 4) {
                cluster.submit(new KvCommand.Delete("b-removed".getBytes(UTF_8)).encode());
            }
        };
        return cluster;
    }

    private static KvCommand put(String key, String value) {
        return new KvCommand.Put(key.getBytes(UTF_8), value.getBytes(UTF_8));
    }

    private static List<String> balances(Result result) {
        return BALANCE.matcher(result.text())
                .results()
                .map(match -> match.group())
                .toList();
    }
}
