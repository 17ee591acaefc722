package io.balsa.it.longrun;

import io.balsa.history.HistoryLine;
import io.balsa.model.FormatLevel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Chooses the faults. A round begins with a sound cluster, and ends with one. In most rounds two nodes have a
 * fault each, and every client must make progress <em>while the faults last</em>. Every fourth round is an
 * outage: a majority or all of the nodes have the same fault. Once no node runs the last release, every fourth
 * round is a mistake too.
 *
 * <p>A shard of three replicas bears only one fault. So with shards a single node has one, and a drain or a
 * balance begins just before each fault and each outage.
 */
final class Rounds {
    /** From this share of the run on, the processes of {@link FiveNodes#STEADY} live, so that leaks can show. */
    static final double STEADY_FROM = 0.5;

    /** The nodes of the last release are upgraded one by one, each after this share of the run. */
    private static final double UPGRADE_EVERY = 0.1;

    private static final int ROUNDS_PER_OUTAGE = 4;
    private static final List<Fault> OF_OUTAGES =
            List.of(Fault.KILL, Fault.POWER_CUT, Fault.FULL_DISK, Fault.PAUSE, Fault.PARTITION, Fault.HTTP_CUT_OFF);
    private static final List<Fault> OF_SINGLE_NODES = Stream.of(Fault.values())
            .filter(fault -> fault != Fault.UPGRADE && fault != Fault.HTTP_CUT_OFF && !fault.isMistake())
            .toList();
    private static final List<Fault> MISTAKES =
            Stream.of(Fault.values()).filter(Fault::isMistake).toList();

    private final FiveNodes nodes;
    private final Injection injection;
    private final Operator operator;
    private final History history;
    private final Vigil vigil;
    private final SplittableRandom seeds;
    private final Deck singles;
    private final Deck outages;
    private final Deck mistakes;
    private final Map<Fault, Integer> counts = new EnumMap<>(Fault.class);
    private int count;
    private int outageCount;
    private int upgrades;
    private int plans;
    private Duration longestStall = Duration.ZERO;

    /** Deals each fault once before any comes again. */
    private static final class Deck {
        private final List<Fault> all;
        private final Random random;
        private final Deque<Fault> left = new ArrayDeque<>();

        Deck(List<Fault> all, long seed) {
            this.all = all;
            this.random = new Random(seed);
        }

        Fault next() {
            if (left.isEmpty()) {
                left.addAll(shuffled(all, random));
            }
            return left.remove();
        }
    }

    Rounds(
            FiveNodes nodes,
            Injection injection,
            Operator operator,
            History history,
            Vigil vigil,
            SplittableRandom seeds) {
        this.nodes = nodes;
        this.injection = injection;
        this.operator = operator;
        this.history = history;
        this.vigil = vigil;
        this.seeds = seeds;
        this.singles = new Deck(OF_SINGLE_NODES, seeds.nextLong());
        this.outages = new Deck(OF_OUTAGES, seeds.nextLong());
        this.mistakes = new Deck(MISTAKES, seeds.nextLong());
    }

    /** @param share how much of the run is over, from 0 to 1 */
    void play(double share) throws Exception {
        Random random = new Random(seeds.nextLong());
        if (++count % ROUNDS_PER_OUTAGE == 0) {
            end(beginOutage(share, random), random);
            return;
        }
        if (count % ROUNDS_PER_OUTAGE == 2 && nodes.released().isEmpty()) {
            end(beginMistake(mistakes.next(), random), random);
            return;
        }
        List<Injection.End> ends = beginSingles(share, random);
        Duration stall = awaitProgress();
        longestStall = Collections.max(List.of(longestStall, stall));
        history.note("all clients make progress after " + stall.toMillis() + " ms");
        end(ends, random);
    }

    /** Plays the next of these faults in turn: a mistake, or else an outage of all nodes. */
    void playOneOf(List<Fault> faults) throws Exception {
        Random random = new Random(seeds.nextLong());
        Fault fault = faults.get(count++ % faults.size());
        if (fault.isMistake()) {
            end(beginMistake(fault, random), random);
            return;
        }
        outageCount++;
        end(List.of(begin(fault, FiveNodes.ALL, FiveNodes.ALL, random)), random);
    }

    /** Call it when the time is over. Mistakes need a cluster whose upgrade is complete. */
    void playMissingMistakes() throws Exception {
        while (!nodes.released().isEmpty()) {
            play(1);
        }
        for (Fault fault : missingFaults()) {
            if (fault.isMistake()) {
                playOneOf(List.of(fault));
            }
        }
    }

    /** A cluster is protected against mistakes from format level 5 on. */
    private List<Injection.End> beginMistake(Fault fault, Random random) throws Exception {
        operator.awaitFormats(FormatLevel.NEWEST);
        List<String> victims = shuffled(Mistakes.MAJORITY, random);
        return List.of(begin(
                fault, fault == Fault.NEEDLESS_RECOVERY ? victims.subList(0, 1) : victims, FiveNodes.ALL, random));
    }

    private void end(List<Injection.End> ends, Random random) throws Exception {
        vigil.pause(Duration.ofMillis(random.nextInt(1_000, 15_000)));
        history.note("the faults end");
        for (Injection.End end : ends) {
            end.run();
        }
        operator.awaitSound();
        awaitProgress();
        history.note("the cluster is sound");
    }

    Duration awaitProgress() throws Exception {
        long since = history.now();
        return vigil.await("progress", () -> history.stalls().since(since));
    }

    private List<Injection.End> beginOutage(double share, Random random) throws Exception {
        outageCount++;
        beginMoves(random);
        Fault fault = outages.next();
        List<String> victims = shuffled(candidates(fault, share), random);
        if (fault != Fault.HTTP_CUT_OFF && random.nextInt(3) == 0) {
            victims = victims.subList(0, 3);
        }
        return List.of(begin(fault, victims, FiveNodes.ALL, random));
    }

    private List<Injection.End> beginSingles(double share, Random random) throws Exception {
        Map<String, Fault> chosen = new LinkedHashMap<>();
        if (share >= (upgrades + 1) * UPGRADE_EVERY && !nodes.released().isEmpty()) {
            chosen.put(nodes.released().get(0), Fault.UPGRADE);
            upgrades++;
        }
        beginMoves(random);
        Optional<String> leader = operator.leader().filter(id -> random.nextInt(3) > 0);
        while (chosen.size() < (nodes.shards().isPresent() ? 1 : 2)) {
            Fault fault = singles.next();
            List<String> free = shuffled(candidates(fault, share), random);
            free.removeAll(chosen.keySet());
            chosen.put(leader.filter(id -> free.contains(id) && hurts(fault)).orElse(free.get(0)), fault);
        }
        List<String> sound =
                FiveNodes.ALL.stream().filter(id -> !chosen.containsKey(id)).toList();
        List<Injection.End> ends = new ArrayList<>();
        for (Map.Entry<String, Fault> one : chosen.entrySet()) {
            ends.add(begin(one.getValue(), List.of(one.getKey()), sound, random));
        }
        return ends;
    }

    private void beginMoves(Random random) throws Exception {
        if (nodes.shards().isEmpty()) {
            return;
        }
        if (operator.isBalanced()) {
            String id = shuffled(FiveNodes.ALL, random).get(0);
            history.note("shard drain " + id);
            operator.beginDrain(id);
        } else {
            history.note("shard balance");
            operator.beginBalance();
        }
        plans++;
        vigil.pause(Duration.ofMillis(random.nextInt(3_000)));
    }

    private static boolean hurts(Fault fault) {
        return fault != Fault.TRANSFER && fault != Fault.BACKUP;
    }

    private Injection.End begin(Fault fault, List<String> victims, List<String> others, Random random)
            throws Exception {
        history.note("round " + count + ": " + HistoryLine.word(fault) + " " + victims);
        counts.merge(fault, 1, Integer::sum);
        return injection.begin(fault, victims, others, random);
    }

    private static List<String> candidates(Fault fault, double share) {
        boolean sparesSteady = fault == Fault.MOVE_OF_STATE || (fault.restarts() && share >= STEADY_FROM);
        return FiveNodes.ALL.stream()
                .filter(id -> !sparesSteady || !FiveNodes.STEADY.contains(id))
                .toList();
    }

    private static <T> List<T> shuffled(List<T> list, Random random) {
        List<T> copy = new ArrayList<>(list);
        Collections.shuffle(copy, random);
        return copy;
    }

    int count() {
        return count;
    }

    List<Fault> missingFaults() {
        return Stream.of(Fault.values())
                .filter(fault -> !counts.containsKey(fault))
                .filter(fault -> fault != Fault.UPGRADE || nodes.shards().isEmpty())
                .toList();
    }

    /** Returns its rows of the summary. */
    List<String> rows() {
        List<String> rows = new ArrayList<>();
        rows.add("| rounds of faults | " + count + ", of them " + outageCount + " outages |");
        nodes.shards().ifPresent(set -> {
            rows.add("| drains and balances of " + set.count() + " shards | " + plans + " |");
            rows.add("| old replicas that were kept, checked and removed | " + operator.removedFolders() + " |");
        });
        counts.forEach((fault, times) -> rows.add("| " + HistoryLine.word(fault) + " | " + times + " |"));
        rows.add(String.format(
                Locale.ROOT,
                "| longest wait until all clients had made progress under faults | %.1f s |",
                longestStall.toMillis() / 1000.0));
        return rows;
    }
}
