package io.balsa.peers;

import io.balsa.peers.library.LibrarySuites;
import io.balsa.peers.run.Child;
import io.balsa.peers.run.Plan;
import io.balsa.peers.run.Suite;
import io.balsa.peers.server.DataSuite;
import io.balsa.peers.server.LargeJournal;
import io.balsa.peers.server.PersistenceSuite;
import io.balsa.peers.server.ServerSuites;
import io.balsa.peers.server.StartSuite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs the suites of {@code bin/compare.sh}. */
@Command(name = "compare.sh", description = "Compares Balsa with other systems on this machine, in turns.")
public final class Compare implements Callable<Integer> {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this text.")
    boolean help;

    @Mixin
    private final Plan plan = new Plan();

    public static void main(String... args) {
        CommandLine line = new CommandLine(new Compare()).setCaseInsensitiveEnumValuesAllowed(true);
        line.setExecutionExceptionHandler((failure, where, parsed) -> {
            if (!(failure instanceof IOException)) {
                throw failure;
            }
            System.err.println("error: " + failure.getMessage());
            return 1;
        });
        // This is the first process of its namespace, so the nodes end with it.
        Runtime.getRuntime().halt(line.execute(args));
    }

    @Override
    public Integer call() throws Exception {
        plan.check();
        Child.run("ip link set lo up");
        System.out.println("commit " + System.getProperty("compare.commit") + "; " + hardware());
        System.out.println(plan.describe());
        new LibrarySuites(plan).run();
        new ServerSuites(plan).run();
        new DataSuite(plan).run();
        new StartSuite(plan).run();
        if (plan.gigabytes().isPresent()) {
            new LargeJournal(plan).run(plan.gigabytes().get());
        } else if (plan.has(Suite.PERSISTENCE)) {
            new PersistenceSuite(plan).run();
        }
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
