package io.balsa.bench;

import io.balsa.Raft;
import io.balsa.cli.LoadResult;
import io.balsa.cli.local.LocalCluster;
import io.balsa.cli.local.LocalFailure;
import io.balsa.client.BalsaClient;
import io.balsa.example.Bank;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.StateMachine;
import io.balsa.typed.TypedClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares the typed bank of the tutorial with {@link BytesBank}. Both are in one cluster, and take turns. */
@Command(name = "bank", mixinStandardHelpOptions = true, description = "A typed bank and one on bytes, in turns.")
final class Banks extends Measurement {
    private static final String TYPED = "typed";
    private static final String BYTES = "bytes";

    @Option(names = "--in-flight", paramLabel = "K", description = "Transfers at a time; default: 64.")
    private int inFlight = 64;

    @Option(names = "--seconds", paramLabel = "S", description = "How long one turn lasts; default: 5.")
    private int seconds = 5;

    @Option(names = "--turns", paramLabel = "N", description = "Of each bank; the first ones warm up; default: 15.")
    private int turns = 15;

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
        InsideSource source = new InsideSource(cluster, folder());
        for (int turn = 1; turn < 2 * turns; turn++) {
            CsvRow earlier = row(spec().name());
            measure(cluster, source, turn % 2 == 1 ? BYTES : TYPED, earlier);
            write(earlier);
        }
        measure(cluster, source, TYPED, csvRow);
    }

    private void measure(LocalCluster cluster, InsideSource source, String bank, CsvRow csvRow)
            throws IOException, LocalFailure {
        ProcessUsage before = ProcessUsage.ofAll(cluster);
        LoadSource.Outcome outcome = source.run(bank, new LoadSpec(inFlight, 0, 0, 1, Duration.ofSeconds(seconds)));
        Loads.fill(csvRow, outcome, ProcessUsage.ofAll(cluster).since(before));
        csvRow.put("k", inFlight).put("note", bank);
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
