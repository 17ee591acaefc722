package io.balsa.sim.replay;

import java.io.IOException;
import java.io.NotSerializableException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The replays in the second JVM, which starts when it is first needed. Each is a round with other conditions. */
final class SecondJvmReplays implements AutoCloseable {
    /**
     * A simulation has at least so many rounds. Two enums keep their order in a hash table in every second round, and
     * so in all of these once in a million simulations, if every seed reaches that table.
     */
    static final int FEWEST_ROUNDS = 20;

    /** So many rounds load the user's classes again, which gives their enums new hash codes. */
    private static final int RELOADS = 40;

    private static final List<Cause> CONDITIONS = List.of(Cause.CLOCK, Cause.LOCALE, Cause.TIME_ZONE, Cause.SALT);

    private final String factory;
    private final ClassLoader loader;
    private final StepProgress progress;
    private final Conditions here = Conditions.here();
    private final Map<String, String> properties = new TreeMap<>();
    private final List<String> allowedReads;
    private final Map<String, Read> reads = new LinkedHashMap<>();
    private Conditions other = here;
    private Optional<SecondJvm> jvm = Optional.empty();

    /** The steps that were last run through snapshots too. Once is enough for the steps of a seed. */
    private List<Step> restored = List.of();

    private boolean closed;
    private int rounds;

    /** @throws IllegalArgumentException when the factory cannot be sent to another JVM */
    SecondJvmReplays(Code<?> code, StepProgress progress) {
        this.factory = serialized(code);
        this.loader = code.factory().getClass().getClassLoader();
        this.progress = progress;
        this.allowedReads = code.allowedReads();
        System.getProperties().stringPropertyNames().stream()
                .filter(name -> !name.matches("(java|jdk|sun|user|file|native)\\..*"))
                .forEach(name -> properties.put(name, System.getProperty(name, "")));
    }

    private static String serialized(Code<?> code) {
        try {
            return SerializedText.of(code.factory());
        } catch (NotSerializableException e) {
            throw new IllegalArgumentException(
                    "a second JVM must make the machine too, but its factory captures a " + e.getMessage()
                            + ", which is not Serializable: pass a constructor such as Bank::new, or a lambda that"
                            + " uses no field or method of the test",
                    e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    int rounds() {
        return rounds;
    }

    /** Returns what the machine has read in all rounds and must not read, in the order in which it did. */
    List<Read> reads() {
        return List.copyOf(reads.values());
    }

    /** Runs the steps only for their {@link #reads}. */
    void watch(List<Step> steps) {
        replay(steps, here, false, false);
    }

    /** Runs an even and an odd round, because these steps may be the only ones that reach a mistake. */
    Optional<Counterexample> findAny(List<Step> steps, List<Observation> model) {
        return runRound(steps, model).or(() -> runRound(steps, model));
    }

    /** If the round differs from the model, finds out which of its conditions is the cause. */
    private Optional<Counterexample> runRound(List<Step> steps, List<Observation> model) {
        other = here.other(rounds);
        List<Observation> seen = replay(steps, other, rounds++ < RELOADS, false);
        return Counterexample.between(Cause.OTHER_JVM, steps, model, seen)
                .map(found -> CONDITIONS.stream()
                        .map(cause -> findCondition(cause, found.steps(), false))
                        .flatMap(Optional::stream)
                        .findFirst()
                        .orElse(found));
    }

    static boolean canFind(Cause cause) {
        return cause == Cause.OTHER_JVM || CONDITIONS.contains(cause);
    }

    /** Runs other steps under the conditions of the last round, with fields. */
    Optional<Counterexample> find(Cause cause, List<Step> steps, List<Observation> model) {
        return cause == Cause.OTHER_JVM
                ? Counterexample.between(cause, steps, model, replay(steps, other, false, true))
                : findCondition(cause, steps, true);
    }

    private Optional<Counterexample> findCondition(Cause cause, List<Step> steps, boolean detailed) {
        List<Observation> unchanged = replay(steps, here, false, detailed);
        return Counterexample.between(cause, steps, unchanged, replay(steps, here.with(cause, other), false, detailed));
    }

    private List<Observation> replay(List<Step> steps, Conditions conditions, boolean reload, boolean detailed) {
        progress.begin(Step.START);
        boolean restore = !detailed && !steps.equals(restored);
        restored = restore ? steps : restored;
        SecondJvmMain.Answer answer;
        try {
            answer = started()
                    .ask(new SecondJvmMain.Request(
                            factory, properties, reload, restore, conditions, new ArrayList<>(steps), detailed));
        } catch (IOException e) {
            throw new AssertionError("The second JVM of the simulation has failed: " + e.getMessage(), e);
        }
        if (!answer.problem().isEmpty()) {
            throw new AssertionError("The second JVM cannot make the machine. Its factory must not rely on anything"
                    + " that the test has set up, or on the locale: " + answer.problem());
        }
        answer.reads().stream()
                .filter(read -> !detailed && !read.isAmong(allowedReads)) // fields are read with the user's toString
                .forEach(read -> reads.putIfAbsent(read.place(), read));
        return answer.observations();
    }

    private synchronized SecondJvm started() throws IOException {
        if (closed) {
            throw new IOException("the simulation has ended");
        }
        if (jvm.isEmpty()) {
            jvm = Optional.of(new SecondJvm(loader));
        }
        return jvm.orElseThrow();
    }

    @Override
    public synchronized void close() {
        closed = true;
        jvm.ifPresent(SecondJvm::close);
        jvm = Optional.empty();
    }
}
