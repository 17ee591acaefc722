package io.balsa.bench;

import io.balsa.cli.bench.ClosedLoop;
import io.balsa.cli.bench.LoadResult;
import io.balsa.coordination.Held;
import io.balsa.coordination.SharedLock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Clients acquire one lock and release it at once. With several of them, each operation is a hand-over. */
@Command(
        name = "lock",
        mixinStandardHelpOptions = true,
        description = "Acquires and releases one lock; several clients hand it to each other.")
final class Locks extends CoordinationLoads {
    @Option(names = "--clients", paramLabel = "C", description = "Clients that want the lock; default: 1.")
    private int count = 1;

    private final List<SharedLock> locks = new ArrayList<>();

    @Override
    void prepare(Clients clients, CsvRow csvRow) {
        requirePositive(count, "--clients");
        for (int i = 0; i < count; i++) {
            locks.add(clients.open(i).lock("bench"));
        }
        csvRow.put("k", count).put("clients", count);
    }

    @Override
    LoadResult run(Duration duration) {
        ClosedLoop loops = ClosedLoop.lasting(duration);
        locks.forEach(lock -> loops.start(() -> lock.acquireAsync(LIMIT).thenCompose(Held::closeAsync)));
        return loops.finish();
    }
}
