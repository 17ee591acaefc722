package io.balsa.peers;

import io.balsa.peers.interfaces.InterfaceSuite;
import io.balsa.peers.library.LibrarySuites;
import io.balsa.peers.run.Child;
import io.balsa.peers.run.Plan;
import io.balsa.peers.run.Suite;
import io.balsa.peers.server.ColdSuites;
import io.balsa.peers.server.DataSuite;
import io.balsa.peers.server.LargeJournal;
import io.balsa.peers.server.OverloadSuite;
import io.balsa.peers.server.PersistenceSuite;
import io.balsa.peers.server.ServerSuites;
import io.balsa.peers.server.StartSuite;
import io.balsa.peers.server.SyncSuite;
import io.balsa.peers.shards.ShardSuites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs the suites of {@code bin/bench.sh}. */
@Command(
        name = "bench.sh",
        description = "Measures Balsa on this host, and compares it with other systems, in interleaved runs.",
        footer = {"", "bench.sh micro [OPTIONS] [PATTERN] runs the micro-benchmarks with JMH; -h lists its options."})
public final class Bench implements Callable<Integer> {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this text.")
    boolean help;

    @Mixin
    private final Plan plan = new Plan();

    @Mixin
    private final ShardSuites shards = new ShardSuites(plan);

    @Mixin
    private final OverloadSuite overload = new OverloadSuite(plan);

    @Mixin
    private final InterfaceSuite interfaces = new InterfaceSuite(plan);

    public static void main(String... args) {
        CommandLine line = new CommandLine(new Bench()).setCaseInsensitiveEnumValuesAllowed(true);
        Runtime.getRuntime().addShutdownHook(new Thread(Bench::killChildren));
        line.setExecutionExceptionHandler((failure, where, parsed) -> {
            if (!(failure instanceof IOException)) {
                throw failure;
            }
            System.err.println("error: " + failure.getMessage());
            return 1;
        });
        // The threads of the clients would keep this process and its nodes alive after an error.
        Thread.currentThread().setUncaughtExceptionHandler((_, error) -> {
            error.printStackTrace();
            exit(1);
        });
        exit(line.execute(args));
    }

    private static void exit(int code) {
        killChildren();
        Runtime.getRuntime().halt(code);
    }

    /** In a namespace, the kernel kills all other processes when this one exits. */
    private static void killChildren() {
        if (!Child.ISOLATED) {
            List<ProcessHandle> own = ProcessHandle.current().children().toList();
            ProcessHandle.current().descendants().toList().forEach(ProcessHandle::destroyForcibly);
            own.forEach(child -> child.onExit().join());
        }
    }

    @Override
    public Integer call() throws Exception {
        plan.check();
        shards.check();
        interfaces.check();
        if (Child.ISOLATED) {
            Child.run("ip link set lo up");
        }
        System.out.println("commit " + System.getProperty("bench.commit") + "; " + hardware());
        System.out.println(plan.describe());
        new LibrarySuites(plan).run();
        new ServerSuites(plan).run();
        new ColdSuites(plan).run();
        new DataSuite(plan).run();
        new StartSuite(plan).run();
        if (plan.gigabytes().isPresent()) {
            new LargeJournal(plan).run(plan.gigabytes().get());
        } else if (plan.has(Suite.PERSISTENCE)) {
            new PersistenceSuite(plan).run();
        }
        new SyncSuite(plan).run();
        overload.run();
        shards.run();
        interfaces.run();
        return 0;
    }

    private static String hardware() throws IOException {
        String processor = Files.readAllLines(Path.of("/proc/cpuinfo")).stream()
                .filter(line -> line.startsWith("model name"))
                .map(line -> line.replaceFirst(".*: ", ""))
                .findFirst()
                .orElse(System.getProperty("os.arch"));
        return Runtime.getRuntime().availableProcessors() + " cores of " + processor + "; "
                + Files.getFileStore(Child.FOLDER).type() + "; Java " + System.getProperty("java.version");
    }
}
