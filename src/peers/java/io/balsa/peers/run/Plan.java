package io.balsa.peers.run;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The arguments of a comparison. */
public final class Plan {
    /** The bytes of each command or value. */
    public static final int SIZE = 256;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Parameters(
            paramLabel = "SUITE",
            description = {
                "Any of ${COMPLETION-CANDIDATES}; default: library.",
                "cold_library and cold_http measure seconds 10 to 30 after a start.",
                "data compares reads, scans and large values.",
                "persistence compares the journal with Pekko's JDBC plug-in on PostgreSQL."
            })
    private List<Suite> suites = List.of(Suite.LIBRARY);

    @Option(
            names = "--systems",
            paramLabel = "NAME",
            split = ",",
            description = "Only these beside balsa: floor, dongting, jgroups-raft, sofajraft, etcd, zookeeper, jdbc.")
    private List<String> systems = List.of();

    @Option(
            names = "--variant",
            paramLabel = "NAME=CHANGES",
            description = "Adds a Balsa with other JVM options, or the folder of another JDK or distribution.")
    private Map<String, String> variants = Map.of();

    @Option(names = "--turns", paramLabel = "N", description = "Turns of each system for each load; default: 4.")
    private int turns = 4;

    @Option(names = "--seconds", paramLabel = "S", description = "The length of a turn; default: 3.")
    private int seconds = 3;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            description =
                    "Load before the turns, and the most that each load adds until compilers are idle; default: 60.")
    private int warmup = 60;

    @Option(
            names = "--gigabytes",
            paramLabel = "N",
            description = "Makes persistence fill one node instead, and compare it with an empty node.")
    private Optional<Integer> gigabytes = Optional.empty();

    public void check() {
        if (gigabytes.isPresent() && (gigabytes.get() < 1 || !has(Suite.PERSISTENCE) || !variants.isEmpty())) {
            throw new ParameterException(
                    spec.commandLine(), "--gigabytes must be 1 or more, with the suite persistence and no --variant");
        }
        if (turns < 1 || seconds < 1 || warmup < 1) {
            throw new ParameterException(spec.commandLine(), "--turns, --seconds and --warmup must be 1 or more");
        }
        variants.forEach(this::checkVariant);
        List<String> known = systemsOf(suites).toList();
        if (!known.containsAll(systems)) {
            throw new ParameterException(spec.commandLine(), "for " + suites + ", choose --systems from " + known);
        }
    }

    private void checkVariant(String name, String changes) {
        for (String word : Subject.variant(name, changes).options()) {
            if (word.matches("[^-@=][^=]*/[^=]*")) {
                throw new ParameterException(
                        spec.commandLine(), word + " is no option of Java: name a folder with bin/java or bin/node.sh");
            }
        }
    }

    public String describe() {
        return "medians of " + turns + " turns of " + seconds + " s, with --warmup " + warmup + "\nin brackets,"
                + " balsa's figure divided by that of the row: the median of the turns, then their range";
    }

    public boolean has(Suite suite) {
        return suites.contains(suite);
    }

    /** Returns what is measured in those of these suites that were asked for. Balsa comes first. */
    public List<Subject> subjects(Suite... among) {
        List<Subject> subjects = new ArrayList<>();
        systemsOf(Stream.of(among).filter(this::has).toList())
                .filter(system -> system.equals(Subject.BALSA) || systems.isEmpty() || systems.contains(system))
                .forEach(system -> subjects.add(Subject.of(system)));
        if (!subjects.isEmpty()) {
            variants.forEach((name, changes) -> subjects.add(Subject.variant(name, changes)));
        }
        return subjects;
    }

    private static Stream<String> systemsOf(List<Suite> suites) {
        return suites.stream().flatMap(suite -> suite.systems().stream()).distinct();
    }

    public Optional<Integer> gigabytes() {
        return gigabytes;
    }

    public int turns() {
        return turns;
    }

    public Duration turn() {
        return Duration.ofSeconds(seconds);
    }

    public Duration warmup() {
        return Duration.ofSeconds(warmup);
    }
}
