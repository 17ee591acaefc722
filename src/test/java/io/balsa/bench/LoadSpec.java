package io.balsa.bench;

import io.balsa.cli.bench.ClosedLoop;
import io.balsa.cli.bench.LoadResult;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;

/**
 * The description of a load.
 *
 * @param inFlight commands in flight of all clients together; 0 for a load at a fixed rate
 * @param rate commands per second; 0 for a load with a fixed number in flight
 * @param size bytes of each command
 */
record LoadSpec(int inFlight, int rate, int size, int clients, Duration duration) {

    static LoadSpec parse(String line) {
        String[] words = line.split(" ", 5);
        int[] numbers = new int[words.length];
        for (int i = 0; i < words.length; i++) {
            numbers[i] = Integer.parseInt(words[i]);
        }
        return new LoadSpec(numbers[0], numbers[1], numbers[2], numbers[3], Duration.ofMillis(numbers[4]));
    }

    /** The line that {@link #parse} reads. */
    String line() {
        return inFlight + " " + rate + " " + size + " " + clients + " " + duration.toMillis();
    }

    void describe(CsvRow csvRow) {
        csvRow.put("size", size).put("clients", clients);
        if (rate > 0) {
            csvRow.put("note", "rate " + rate);
        } else {
            csvRow.put("k", inFlight);
        }
    }

    /**
     * Runs the load.
     *
     * @param send sends a command through the client with this number, counted from 0
     */
    LoadResult run(IntFunction<? extends CompletionStage<?>> send) {
        if (rate > 0) {
            return new OpenLoop(rate, duration).run(number -> send.apply((int) (number % clients)));
        }
        ClosedLoop loops = ClosedLoop.lasting(duration);
        for (int loop = 0; loop < inFlight; loop++) {
            int client = loop % clients;
            loops.start(() -> send.apply(client));
        }
        return loops.finish();
    }
}
