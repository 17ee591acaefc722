package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.journal.Journal;
import io.balsa.journal.RedoFolder;
import io.balsa.journal.RedoWriter;
import io.balsa.journal.SharedSync;
import io.balsa.measure.Measures;
import io.balsa.measure.Stopwatch;
import io.balsa.protocol.Local;
import io.balsa.released.Levels;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.runtime.SimProcess;
import io.balsa.sim.server.ProcessDisk;
import io.balsa.sim.server.SimEnvironment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** The real journals of three {@link ScriptedShard}s and their real redo log, in virtual time. */
final class ScriptedJournals {
    static final String REDO = "main.redo";

    private static final Duration RETRY = Duration.ofMillis(20);

    private final SimEnvironment environment;
    private final SplittableRandom random;
    private final SimDisk redo = new SimDisk();
    private final List<ScriptedShard> shards;
    private int formatLevel = Levels.SEVENTH;
    private SimProcess process = SimProcess.NONE;
    private Optional<Throwable> failure = Optional.empty();

    ScriptedJournals(long seed) {
        environment = new SimEnvironment(seed);
        environment.runtime().silenceDeadProcesses();
        environment.slowDisks(Duration.ofMillis(2));
        random = environment.random();
        shards = Stream.generate(() ->
                        new SimDisk().among(name -> Optional.of(redo).filter(any -> name.equals(REDO))))
                .limit(3)
                .map(disk -> new ScriptedShard(disk, random))
                .toList();
    }

    SplittableRandom random() {
        return random;
    }

    SimDisk redo() {
        return redo;
    }

    List<ScriptedShard> shards() {
        return shards;
    }

    List<SimDisk> disks() {
        return Stream.concat(Stream.of(redo), shards.stream().map(ScriptedShard::disk))
                .toList();
    }

    Optional<Throwable> failure() {
        return failure;
    }

    ScriptedJournals at(int level) {
        formatLevel = level;
        return this;
    }

    /** Only a sync that takes no time can fail inside the actor that asks for it. */
    ScriptedJournals withInstantSyncs() {
        environment.slowDisks(Duration.ZERO);
        return this;
    }

    /** Completes the folders as a start does. */
    void replay() throws IOException {
        RedoReplay replay = new RedoReplay(redo, REDO);
        for (ScriptedShard shard : shards) {
            replay.completeIfMarked(shard.disk());
        }
        replay.finish();
    }

    /** Starts a process, and checks what it finds. */
    ScriptedJournals boot() throws IOException {
        replay();
        failure = Optional.empty();
        process = environment
                .system()
                .<Void>boot("node", own -> Behaviors.setup(context -> start(context, own)), ref -> {});
        process.onEnd(cause -> failure = cause);
        run(Duration.ZERO, () -> false);
        assertThat(failure).isEmpty();
        return this;
    }

    private Behavior<Void> start(ActorContext<Void> context, SimProcess own) {
        ProcessDisk disk = new ProcessDisk(redo, environment, own);
        disk.slowDown();
        RedoFolder folder = new RedoFolder(REDO, disk, TestFolder.SEGMENT, random::nextLong);
        SharedSync sync = new SharedSync(context.spawn(RedoWriter.create(folder), "redo-log"), folder);
        context.watch(sync.writer());
        for (ScriptedShard shard : shards) {
            context.watch(spawn(context, shard, new ProcessDisk(shard.disk(), environment, own), sync, own));
        }
        return Behaviors.receive(Void.class)
                .onSignal(PostStop.class, stop -> {
                    if (own.isUp()) {
                        folder.deleteIfUnused();
                    }
                    return Behaviors.same();
                })
                .build();
    }

    private ActorRef<Journal.Command> spawn(
            ActorContext<Void> context, ScriptedShard shard, ProcessDisk disk, SharedSync sync, SimProcess own) {
        Storage storage = TestFolder.open(disk);
        storage.recordFormatLevel(formatLevel);
        shard.resume(storage);
        disk.slowDown();
        String name = "shard-" + shards.indexOf(shard);
        ActorRef<Local> raft = context.spawn(
                Behaviors.receiveMessage(message -> {
                    if (own.isUp()) {
                        shard.hear(message);
                    }
                    return Behaviors.same();
                }),
                name + "-raft");
        Stopwatch stopwatch = new Stopwatch(environment.runtime()::nanos, new Measures());
        ActorRef<Journal.Command> journal = context.spawn(Journal.ofShard(storage, sync, raft, RETRY, stopwatch), name);
        shard.attach(journal::tell);
        return journal;
    }

    /** Lets the shards take random steps, until a condition holds. */
    void load(int steps, BooleanSupplier until) {
        for (int step = 0; step < steps && !until.getAsBoolean(); step++) {
            try {
                shards.get(random.nextInt(shards.size())).step();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
            run(Duration.ofNanos(random.nextInt(100) == 0 ? 1_500_000_000 : random.nextInt(1_500_000)), until);
        }
    }

    /** Has each shard append one entry at the same moment, and waits for their acknowledgements, so many times. */
    ScriptedJournals appendTogether(int rounds) {
        for (int round = 0; round < rounds; round++) {
            shards.forEach(shard -> shard.append(1));
            settle();
        }
        return this;
    }

    void run(Duration span, BooleanSupplier until) {
        environment.runtime().runUntil(until, span);
    }

    void settle() {
        run(Duration.ofSeconds(10), () -> shards.stream().allMatch(ScriptedShard::isSettled));
        assertThat(failure).isEmpty();
        assertThat(shards).as("shards whose entries are acknowledged").allMatch(ScriptedShard::isSettled);
    }

    void stop() {
        environment.system().stopActors(process, () -> {});
        run(Duration.ofSeconds(1), () -> false);
        kill();
    }

    void kill() {
        environment.system().kill(process);
        disks().forEach(SimDisk::crashProcess);
        environment.runtime().drain();
    }

    void cutPower() {
        kill();
        disks().forEach(disk -> disk.crashPower(random));
    }

    /** Returns how many folders depend on the redo log. */
    long marked() {
        return shards.stream()
                .filter(shard -> shard.disk().exists(RedoMark.FILE))
                .count();
    }
}
