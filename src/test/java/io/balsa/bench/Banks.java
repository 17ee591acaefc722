package io.balsa.bench;

import io.balsa.Raft;
import io.balsa.cli.bench.LoadResult;
import io.balsa.cli.local.LocalCluster;
import io.balsa.cli.local.LocalFailure;
import io.balsa.client.BalsaClient;
import io.balsa.example.Bank;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.StateMachine;
import io.balsa.typed.TypedClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Compares the typed bank of the tutorial with {@link BytesBank}. Both are in one cluster, and take turns. */
@Command(name = "bank", mixinStandardHelpOptions = true, description = "A typed bank and one on bytes, in turns.")
final class Banks extends Measurement {
    private static final String TYPED = "typed";
    private static final String BYTES = "bytes";

    @Option(names = "--in-flight", paramLabel = "K", description = "Transfers at a time; default: 64.")
    private int inFlight = 64;

    @Option(names = "--seconds", paramLabel = "S", description = "How long one turn lasts; default: 0.5.")
    private double seconds = 0.5;

    @Option(names = "--turns", paramLabel = "N", description = "Measured turns of each bank; default: 30.")
    private int turns = 30;

    @Option(names = "--warmup", paramLabel = "S", description = "How long they take turns before; default: 90.")
    private int warmup = 90;

    @Override
    From from() {
        return From.INSIDE;
    }

    @Override
    String flags() {
        return "-D" + InsideNode.WITH_BANKS + "=true";
    }

    @Override
    void measure(LocalCluster cluster, CsvRow csvRow) throws IOException, LocalFailure {
        if (turns < 1 || seconds < 0.1) {
            throw new ParameterException(spec().commandLine(), "--turns must be 1 or more, and --seconds 0.1 or more");
        }
        InsideSource source = new InsideSource(cluster, folder());
        ProgressDisplay.phase("warming up, " + warmup + " s");
        for (int turn = 0; turn < warmup / seconds; turn++) {
            turn(cluster, source, turn % 2 == 0 ? BYTES : TYPED);
        }
        Comparison comparison = new Comparison();
        List<String> banks = new ArrayList<>(List.of(BYTES, TYPED));
        for (int turn = 0; turn < turns; turn++) {
            Collections.shuffle(banks); // a disk that stalls every few seconds would meet one bank in a fixed order
            Map<String, CsvRow> rows = new HashMap<>();
            for (String bank : banks) {
                rows.put(bank, turn(cluster, source, bank));
                write(rows.get(bank));
            }
            comparison.add(rows.get(TYPED), rows.get(BYTES));
        }
        csvRow.put("test", "bank-ratio").put("k", inFlight).put("note", comparison.describe(TYPED, BYTES));
    }

    private CsvRow turn(LocalCluster cluster, InsideSource source, String bank) throws IOException, LocalFailure {
        LoadSpec load = new LoadSpec(inFlight, 0, 0, 1, Duration.ofMillis(Math.round(1000 * seconds)));
        ProcessUsage before = ProcessUsage.ofAll(cluster);
        LoadSource.Outcome outcome = source.run(bank, load);
        CsvRow row = row(spec().name()).put("k", inFlight).put("note", bank);
        Loads.fill(row, outcome, ProcessUsage.ofAll(cluster).since(before));
        return row;
    }

    static StateMachine beside(StateMachine main) {
        return NamedMachines.of(main).with(TYPED, new Bank()).with(BYTES, new BytesBank());
    }

    /** Runs in a node: ann and bob pay each other in turn. */
    static LoadResult run(Raft raft, String bank, LoadSpec loadSpec) {
        BalsaClient bytes = raft.machine(bank);
        TypedClient typed = TypedClient.of(bytes);
        List<String> names = List.of("ann", "bob");
        AtomicLong count = new AtomicLong();
        return loadSpec.run(client -> {
            int payer = (int) (count.getAndIncrement() % 2);
            return bank.equals(TYPED)
                    ? typed.submit(new Bank.Transfer(names.get(payer), names.get(1 - payer), 1))
                    : bytes.submit(BytesBank.transfer(names.get(payer), names.get(1 - payer), 1))
                            .thenApply(applied -> applied.reply()[0] == 1);
        });
    }
}
