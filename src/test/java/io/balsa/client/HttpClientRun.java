package io.balsa.client;

import com.typesafe.config.ConfigFactory;
import io.balsa.Applied;
import io.balsa.client.delivery.Outcome;
import io.balsa.client.tunnel.ModelCluster;
import io.balsa.client.tunnel.ModelCluster.Outage;
import io.balsa.client.tunnel.VirtualEnvironment;
import io.balsa.config.HttpClientSettings;
import io.balsa.sim.runtime.SimRuntime;
import io.balsa.sim.runtime.SimSystem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;

/**
 * One seed of {@link HttpClientSeedsTest}: a client submits commands through several faults, with calm between them.
 * Times are in milliseconds.
 */
final class HttpClientRun {
    private static final int FAULTS = 3;
    private static final Duration FAULT_LASTS = Duration.ofSeconds(12);

    /** So many quick commands make the client forget that earlier ones were slow. */
    private static final int CALM_COMMANDS = 25;

    /** Two commands of this size do not fit into one message. */
    private static final int LARGE = 31 * 1024;

    // The limits are written out, so that a change of the client's own constants cannot move them.

    /** The time to leave a node that is silent or has no leader: a ping, half a second, and the ticks between. */
    private static final long EVIDENT = 700;

    /** The time to leave a node that wrongly says that it has a leader. */
    private static final long STUCK = 2000;

    /** The client gives such a node more time if answers have been slow. */
    private static final long PATIENT_ROUNDS = 10;

    /** The first pause of a search. Each further one doubles, and is shortened by up to a half. */
    private static final long FIRST_PAUSE = 500;

    /** A client with a list of nodes may lose this time once, by dialling the faulty node while others serve. */
    private static final long HEAD_START = 300;

    /** A node gives a request up this long before the client does. */
    private static final long NODE_MARGIN = 200;

    /** The sum of the pauses after refusals, while they shrink from 640 ms to 20 ms. */
    private static final long SHRINKING_PAUSES = 1300;

    /** A short pause after a refusal, and the tick that ends it. */
    private static final long SHORT_PAUSE = 40;

    /** Reading the settings takes longer than a run. */
    private static final Map<List<String>, HttpClientSettings> SHIPPED = new ConcurrentHashMap<>();

    private final SimRuntime runtime = SimRuntime.current();
    private final List<Submission> submissions = new ArrayList<>();
    private final Random random;
    private final ModelCluster cluster;
    private final RequestQueue queue;
    private final HttpTransport transport;
    private final long timeout;

    /** A command and its outcomes, of which there must be one. */
    private record Submission(byte[] command, long at, List<Answer> answers) {}

    private record Answer(Outcome<Applied> outcome, long at) {}

    HttpClientRun(long seed) {
        SimSystem.fresh(seed);
        random = new Random(new SplittableRandom(seed).nextLong());
        cluster = new ModelCluster(ModelCluster.Conditions.draw(random), random);
        HttpClientSettings settings =
                SHIPPED.computeIfAbsent(cluster.urls(), urls -> HttpClientSettings.of(urls, ConfigFactory.empty()));
        VirtualEnvironment environment = new VirtualEnvironment(cluster, random);
        queue = new RequestQueue(settings.client(), environment);
        transport = new HttpTransport(settings, ModelCluster.TARGET, queue, environment);
        timeout = settings.client().timeout().toMillis();
    }

    /** Plays the seed, and returns its story. */
    String play() {
        for (int i = 0; i < FAULTS; i++) {
            if (i > 0 || random.nextBoolean()) {
                playCalm();
            }
            playFault();
        }
        playCalm();
        submissions.forEach(this::checkOutcome);
        transport.abort();
        runtime.runFor(Duration.ofSeconds(1));
        return cluster.story();
    }

    private void playCalm() {
        for (int i = 0; i < CALM_COMMANDS; i++) {
            Submission one = submit(1);
            runtime.runUntil(() -> !one.answers().isEmpty(), FAULT_LASTS);
            checkDoneBy(
                    one, one.at() + (i == 0 ? reconnect() : cluster.conditions().round() + 1));
        }
    }

    /** The commands come at once or spread out, and the fault may begin while the first ones are under way. */
    private void playFault() {
        int first = submissions.size();
        boolean burst = random.nextInt(3) == 0;
        int count = random.nextInt(1, burst ? 40 : 5);
        cluster.note(count + (burst ? " large commands come at once" : " commands come one by one"));
        for (int i = 0; i < count; i++) {
            cluster.after(burst || i == 0 ? 20 : random.nextInt(20, 3000), () -> submit(burst ? LARGE : 1));
        }
        runtime.runFor(Duration.ofMillis(random.nextInt(25)));
        Outage outage = cluster.beginFault();
        runtime.runFor(FAULT_LASTS);
        boolean queued =
                count > Math.min(cluster.conditions().room(), queue.settings().maxInFlight());
        for (Submission one : submissions.subList(first, submissions.size())) {
            long due = recoveredAt(outage, one.at()) + workTime(count);
            if (!(queued && isShed(one, outage, due))) {
                checkDoneBy(one, due);
            }
        }
        cluster.heal();
        runtime.runFor(Duration.ofSeconds(1));
    }

    private Submission submit(int bytes) {
        Submission one = new Submission(new byte[bytes], cluster.now(), new ArrayList<>());
        submissions.add(one);
        queue.submit(one.command(), outcome -> one.answers().add(new Answer(outcome, cluster.now())));
        return one;
    }

    /**
     * Returns by when the client must be through to a node that serves. It may be with the faulty node until it can
     * tell, or in a pause of its search. Only an outage that it could take for a slow network doubles its patience.
     * A proxy that picks the faulty node prolongs the outage.
     */
    private long recoveredAt(Outage outage, long submittedAt) {
        List<Long> misses = cluster.misses().stream()
                .filter(at -> at <= outage.servesAt() || cluster.conditions().proxy())
                .toList();
        long lastMiss = misses.isEmpty() ? 0 : misses.get(misses.size() - 1);
        long pauseEnds = misses.isEmpty() ? 0 : lastMiss + FIRST_PAUSE + 2 * (lastMiss - misses.get(0));
        long patience = lastMiss - outage.beganAt() < STUCK ? STUCK : 2 * STUCK;
        long from = Math.max(Math.max(outage.servesAt(), lastMiss), submittedAt);
        long asStuck = from + patience + PATIENT_ROUNDS * cluster.conditions().round();
        long asEvident = Math.max(from, outage.evidentAt()) + EVIDENT;
        long detour = cluster.misses().size() > misses.size() ? HEAD_START : 0;
        return Math.max(Math.min(asStuck, asEvident), pauseEnds) + detour + reconnect();
    }

    /** Returns the time for three attempts to connect, a session and a command. */
    private long reconnect() {
        return 3L * cluster.conditions().connect() + 5 * cluster.conditions().round() + 2 * SHORT_PAUSE;
    }

    /** Returns the time for so many messages, if a node with little room takes them one by one. */
    private long workTime(int count) {
        long round = cluster.conditions().round();
        return count > cluster.conditions().room()
                ? SHRINKING_PAUSES + count * (round + SHORT_PAUSE)
                : round * (count / queue.settings().maxInFlight());
    }

    /**
     * Returns whether the client has dropped a queued command as it does under overload: with less time left than three
     * slow answers take, and at most half of its timeout. An answer that has waited through an outage counts as slow.
     */
    private boolean isShed(Submission one, Outage outage, long due) {
        long slowest =
                outage.servesAt() - outage.beganAt() + 2 * cluster.conditions().round();
        return one.answers().stream()
                .filter(answer -> answer.outcome() instanceof Outcome.Unavailable && answer.at() <= due)
                .anyMatch(answer -> deadline(one) - answer.at() <= Math.min(3 * slowest, timeout / 2));
    }

    /** Checks that a command has succeeded by a time, unless its timeout comes first. */
    private void checkDoneBy(Submission one, long due) {
        boolean done = one.answers().stream()
                .anyMatch(answer -> answer.outcome() instanceof Outcome.Done && answer.at() <= due);
        check(done || due >= deadline(one) - NODE_MARGIN, one, "must succeed by " + due + " ms");
    }

    /** Commands that travel in one message fail together, at the timeout of the oldest. */
    private long deadline(Submission one) {
        Submission oldest = submissions.stream()
                .filter(other -> !one.answers().isEmpty() && other.answers().equals(one.answers()))
                .findFirst()
                .orElse(one);
        return oldest.at() + timeout;
    }

    private void checkOutcome(Submission one) {
        check(one.answers().size() == 1, one, "must have one outcome");
        Answer answer = one.answers().get(0);
        check(answer.at() <= one.at() + timeout + SHORT_PAUSE, one, "must end at its timeout");
        List<Long> indexes = cluster.log().indexesOf(one.command());
        boolean isTrue = answer.outcome() instanceof Outcome.Done<Applied> done
                ? indexes.equals(List.of(done.value().index()))
                : indexes.size() <= (answer.outcome() instanceof Outcome.Unknown ? 1 : 0);
        check(isTrue, one, "was applied at " + indexes);
    }

    private void check(boolean holds, Submission one, String claim) {
        if (!holds) {
            throw new AssertionError("the command of " + one.at() + " ms " + claim + ", but has " + one.answers() + "\n"
                    + cluster.story());
        }
    }
}
