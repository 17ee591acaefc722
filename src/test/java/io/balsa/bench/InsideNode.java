package io.balsa.bench;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.cli.local.NodeCommandLine;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.StateMachine;
import io.balsa.sim.cost.NoState;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A node that embeds {@link Raft} and sends commands from within its own process. It reads orders from standard input,
 * one on each line: {@code FILE load SPEC}, {@code FILE BANK SPEC} or {@code FILE probe}.
 * The result goes to FILE. The node ends when its input ends.
 */
final class InsideNode {
    /** The system property that adds the {@link Banks}. */
    static final String WITH_BANKS = "bench.banks";

    /** The system property with a number of shards, which may be 0. With it, all groups are key-value stores. */
    static final String SHARDS = "bench.shards";

    private final Raft raft;

    private InsideNode(Raft raft) {
        this.raft = raft;
    }

    /** Uses the options of {@code bin/node.sh}. */
    static NodeCommandLine launch(Path home, String javaOpts) {
        return launch(home, System.getProperty("java.class.path"), javaOpts);
    }

    /** Does the same with the jars of a distribution. */
    static NodeCommandLine launchFrom(Path distribution, String javaOpts) {
        String ownClasses = Path.of(System.getProperty("bench.home"), "target/tests/test-classes")
                .toString();
        return launch(distribution, distribution.resolve("lib") + "/*" + File.pathSeparator + ownClasses, javaOpts);
    }

    private static NodeCommandLine launch(Path home, String classPath, String javaOpts) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@" + home.resolve("bin/jvm-node.options"),
                "-XX:+UseG1GC",
                "-Dlogback.configurationFile=" + home.resolve("conf/logback.xml")));
        String given = System.getenv().getOrDefault("JAVA_OPTS", "") + " "
                + System.getenv().getOrDefault("NODE_JAVA_OPTS", "");
        Stream.of((javaOpts + " " + given).split(" ", -1))
                .filter(flag -> !flag.isBlank())
                .forEach(command::add);
        command.addAll(List.of("-cp", classPath, InsideNode.class.getName()));
        return new NodeCommandLine(command, "");
    }

    public static void main(String... args) throws IOException {
        Config config = ConfigFactory.parseFile(Path.of(args[0]).toFile());
        try (Raft raft = start(config)) {
            InsideNode node = new InsideNode(raft);
            BufferedReader orders = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            orders.lines().forEach(node::carryOut);
        }
        System.exit(0);
    }

    private static Raft start(Config config) {
        int count = Integer.getInteger(SHARDS, -1);
        if (count < 0) {
            return Raft.start(config, Boolean.getBoolean(WITH_BANKS) ? Banks.beside(new NoState()) : new NoState());
        }

        Supplier<StateMachine> machine =
                () -> NamedMachines.of(new KeyValueMachine()).with(Troublemaker.NAME, new Troublemaker());
        return count == 0
                ? Raft.start(config, machine.get())
                : Raft.start(config, machine.get(), Map.of(ShardedLoad.SET, machine));
    }

    private void carryOut(String line) {
        String[] words = line.split(" ", 3);
        String answer = switch (words[1]) {
            case "load" -> load(LoadSpec.parse(words[2]));
            case "probe" -> probe();
            default -> InsideSource.encode(() -> Banks.run(raft, words[1], LoadSpec.parse(words[2])));
        };
        Path file = Path.of(words[0]);
        Path draft = Path.of(words[0] + ".draft");
        try {
            Files.writeString(draft, answer);
            Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String load(LoadSpec loadSpec) {
        byte[] command = new byte[loadSpec.size()];
        return InsideSource.encode(() -> loadSpec.run(client -> raft.submit(command)));
    }

    private String probe() {
        byte[] command = new byte[1];
        return Boolean.toString(Probe.firstCommit(() -> raft.submit(command)));
    }
}
