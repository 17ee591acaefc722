package io.balsa.peers.run;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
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

    /** Many short turns cancel the changes in the speed of a shared host. Other suites need whole seconds. */
    private static final List<Suite> WITH_SHORT_TURNS =
            List.of(Suite.LIBRARY, Suite.LOCKS, Suite.DATA, Suite.INTERFACES);

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Parameters(
            paramLabel = "SUITE",
            description = {
                "Any of ${COMPLETION-CANDIDATES}; default: library.",
                "cold_library, cold_http and cold_clients measure seconds 10 to 30 after a start.",
                "cold_watch measures the first ten seconds of writes to watchers, from second 60.",
                "data compares reads, scans and large values.",
                "persistence compares the journal with Pekko's JDBC plug-in on PostgreSQL.",
                "first_commit measures the CPU time of three new nodes until their first commit.",
                "syncs counts the syncs of a write to an idle cluster.",
                "overload offers ten times the peak rate, and shards compares nine nodes with three. Both need root.",
                "interfaces times each feature through each interface.",
                "The suites from first_commit on have their own --turns, --seconds and --warmup, which they print."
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
    private Optional<Integer> turns = Optional.empty();

    @Option(names = "--seconds", paramLabel = "S", description = "The length of a turn; default: 3.")
    private Optional<Double> seconds = Optional.empty();

    @Option(
            names = "--warmup",
            paramLabel = "S",
            description =
                    "Load before the turns, and the most that each load adds until compilers are idle; default: 60.")
    private Optional<Integer> warmup = Optional.empty();

    @Option(
            names = "--gigabytes",
            paramLabel = "N",
            description = "Makes persistence fill one node instead, and compare it with an empty node.")
    private Optional<Integer> gigabytes = Optional.empty();

    @Option(
            names = "--millicores",
            paramLabel = "M",
            description =
                    "The CPU limit of each node after its warm-up, or 0; default: 150 in shards, 250 in overload.")
    private Optional<Integer> millicores = Optional.empty();

    public void check() {
        require(
                gigabytes.isEmpty() || (gigabytes.get() >= 1 && has(Suite.PERSISTENCE) && variants.isEmpty()),
                "--gigabytes must be 1 or more, with the suite persistence and no --variant");
        require(turns() >= 1 && warmup().isPositive(), "--turns and --warmup must be 1 or more");
        require(
                turn().toMillis() >= (WITH_SHORT_TURNS.containsAll(suites) ? 1 : 1000),
                "--seconds must be 1 or more, or 0.001 or more for " + WITH_SHORT_TURNS);
        require(millicores(0) == 0 || millicores(0) >= 10, "--millicores must be 0, or 10 or more");
        require(
                variants.isEmpty() || !(has(Suite.SHARDS) || has(Suite.SHARD_IDLE)),
                "shards and shard_idle take no --variant; use shard_load");
        variants.forEach(this::checkVariant);
        spec.commandLine().getParseResult().matchedOptions().forEach(option -> checkUsed(option.longestName()));
        List<String> known = systemsOf(suites).toList();
        require(known.containsAll(systems), "for " + suites + ", choose --systems from " + known);
        boolean isAlone = subjects(Suite.values()).stream()
                .allMatch(subject -> subject.system().equals(Subject.BALSA));
        require(
                Child.ISOLATED || (isAlone && !has(Suite.NETWORK)),
                "other systems and delays need a network namespace: install util-linux and iproute2, run this as root,"
                        + " or choose --systems balsa");
    }

    /** Refuses the arguments with this advice, unless the condition holds. */
    public void require(boolean condition, String advice) {
        if (!condition) {
            throw new ParameterException(spec.commandLine(), advice);
        }
    }

    private void checkVariant(String name, String changes) {
        for (String word : Subject.variant(name, changes).options()) {
            require(
                    !word.matches("[^-@=][^=]*/[^=]*"),
                    word + " is no option of Java: name a folder with bin/java or bin/node.sh");
        }
    }

    private void checkUsed(String option) {
        List<Suite> owners =
                Stream.of(Suite.values()).filter(suite -> suite.owns(option)).toList();
        require(owners.isEmpty() || owners.stream().anyMatch(this::has), option + " is only for " + owners);
    }

    public String describe() {
        String timings = suites.stream()
                .map(suite -> suite + ": " + timing(suite) + "\n")
                .collect(Collectors.joining());
        return suites.equals(List.of(Suite.INTERFACES))
                ? timings.strip()
                : timings + "in brackets, the first row's figure divided by that of the row: the median of the turns,"
                        + " then their range";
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

    public int millicores(int byDefault) {
        return millicores.orElse(byDefault);
    }

    /** Returns the timing that was asked for, or else that of the suite. */
    public Timing timing(Suite suite) {
        return or(suite.defaults());
    }

    private Timing or(Timing defaults) {
        return new Timing(
                turns.orElse(defaults.turns()),
                seconds.map(Timing::seconds).orElse(defaults.turn()),
                warmup.map(Duration::ofSeconds).orElse(defaults.warmup()));
    }

    public int turns() {
        return or(Timing.USUAL).turns();
    }

    public Duration turn() {
        return or(Timing.USUAL).turn();
    }

    public Duration warmup() {
        return or(Timing.USUAL).warmup();
    }
}
