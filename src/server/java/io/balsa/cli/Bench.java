package io.balsa.cli;

import static io.balsa.cli.failure.Blocking.await;

import io.balsa.cli.bench.ClosedLoop;
import io.balsa.cli.bench.LoadResult;
import io.balsa.cli.cluster.Cluster;
import io.balsa.cli.failure.Failure;
import io.balsa.kv.KvCommand;
import io.balsa.model.Advice;
import io.balsa.model.Scope;
import io.balsa.show.Answer;
import io.balsa.show.Covers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Closed-loop load: each client keeps a fixed number of puts in flight and sends the next one when one is answered.
 * Latency is measured from sending to the answer.
 */
@Command(
        name = "bench",
        description = "Sends puts as fast as the cluster answers, and measures throughput and latency.")
@Covers(Scope.GROUP)
final class Bench extends Verb {
    @Option(
            names = "--clients",
            paramLabel = "N",
            description = "Number of clients, each with its own key; default: 10.")
    private int clients = 10;

    @Option(
            names = "--in-flight",
            paramLabel = "K",
            description = "Puts in flight per client, up to 65000 in total; default: 1.")
    private int inFlight = 1;

    @Option(names = "--size", paramLabel = "B", description = "Size of each value, in bytes; default: 100.")
    private int size = 100;

    @Option(names = "--seconds", paramLabel = "S", description = "How long to send, in seconds; default: 10.")
    private int seconds = 10;

    @Override
    void run(ClientMain client) {
        requireValidOptions();
        client.useConfiguredTransport(); // the figures depend on it
        byte[] value = checked(client, new byte[Math.min(size, client.cluster().maxCommandBytes() + 1)]);
        client.cluster().requireKeyValues();
        await(client.cluster().submit(put("bench", value)));
        Cluster cluster = client.cluster();
        ClosedLoop load = ClosedLoop.lasting(Duration.ofSeconds(seconds));
        for (int writer = 0; writer < clients; writer++) {
            byte[] command = put("bench-" + writer, value);
            for (int i = 0; i < inFlight; i++) {
                load.start(() -> cluster.submit(command));
            }
        }
        client.print(answer(load.finish()));
    }

    private void requireValidOptions() {
        if (clients < 1 || inFlight < 1 || size < 0 || seconds < 1) {
            throw Failure.usage(
                    "--clients, --in-flight and --seconds must be 1 or more, and --size 0 or more",
                    Advice.run("bench without options uses the defaults"));
        }
        if ((long) clients * inFlight > ClosedLoop.MAX_LOOPS) {
            throw Failure.usage(
                    "--clients times --in-flight is more than " + ClosedLoop.MAX_LOOPS,
                    "use fewer; they share one connection");
        }
    }

    private static byte[] put(String key, byte[] value) {
        return new KvCommand.Put(key.getBytes(StandardCharsets.UTF_8), value).encode();
    }

    private Answer answer(LoadResult loadResult) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("clients", clients);
        json.put("inFlight", inFlight);
        json.put("size", size);
        json.put("seconds", loadResult.nanos() / 1e9);
        json.put("ops", loadResult.times().getTotalCount());
        json.put("errors", loadResult.errors());
        json.put("opsPerSecond", loadResult.opsPerSecond());
        json.put("p50", millis(loadResult, 50));
        json.put("p99", millis(loadResult, 99));
        json.put("p999", millis(loadResult, 99.9));
        json.put("max", millis(loadResult, 100));
        json.put("unit", "ms");
        String line = String.format(
                Locale.ROOT,
                "%.0f ops/s  p50 %.2f ms  p99 %.2f ms  p999 %.2f ms  max %.2f ms  errors %d",
                loadResult.opsPerSecond(),
                millis(loadResult, 50),
                millis(loadResult, 99),
                millis(loadResult, 99.9),
                millis(loadResult, 100),
                loadResult.errors());
        return Answer.of(json, line, line);
    }

    private static double millis(LoadResult loadResult, double percentile) {
        return loadResult.percentile(percentile) / 1e6;
    }
}
