package io.balsa.machine.quota;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.datatype.pcollections.PCollectionsModule;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.machine.Measurable;
import io.balsa.machine.session.LimitedReplica;
import io.balsa.model.MachineAddress;
import io.balsa.protocol.reply.Alarm;
import io.balsa.released.Levels;
import io.balsa.typed.Codec;
import io.balsa.typed.Codecs;
import io.balsa.typed.Command;
import io.balsa.typed.Effect;
import io.balsa.typed.Handlers;
import io.balsa.typed.NextVersion;
import io.balsa.typed.TypedMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

/** A typed state that declares no size counts towards the quota all the same. */
final class MeasuredQuotaTest {
    private static final long MIB = 1 << 20;
    private static final String DONE = "DONE";
    private static final String REFUSED = "QUOTA";
    private static final Queue ENCODER = new Queue();

    /** Adds a job of so many characters, which the command itself does not contain. */
    record Add(int length) implements Command<Void> {}

    record Claim() implements Command<Void> {}

    record Drop(int jobs) implements Command<Void> {}

    record Note(int length) implements Command<Void> {}

    /** Replaces the first job by two short records. */
    record Close() implements Command<Void> {}

    record Claimed(String job, long index) {}

    record Jobs(PVector<String> ready, PMap<Long, Claimed> claimed, String notes) {}

    static final class Queue extends TypedMachine<Jobs> {
        private static final Codecs CODECS = Codecs.jackson(new PCollectionsModule());

        private final Codecs codecs;

        Queue() {
            this(CODECS);
        }

        Queue(Codecs codecs) {
            this.codecs = codecs;
        }

        @Override
        protected Codecs codecs() {
            return codecs;
        }

        @Override
        protected Jobs emptyState() {
            return new Jobs(TreePVector.empty(), HashTreePMap.empty(), "");
        }

        @Override
        protected Handlers<Jobs> handlers() {
            return newHandlers()
                    .onCommand(Add.class, (s, add) -> withReady(s, s.ready.plus("j".repeat(add.length))))
                    .onCommand(
                            Drop.class,
                            (s, drop) ->
                                    withReady(s, s.ready.subList(Math.min(drop.jobs, s.ready.size()), s.ready.size())))
                    .onCommand(
                            Note.class,
                            (s, note) ->
                                    Effect.persist(new Jobs(s.ready, s.claimed, s.notes + "n".repeat(note.length))))
                    .onCommand(
                            Close.class,
                            (s, close) -> withReady(s, s.ready.minus(0).plus("").plus("")))
                    .onCommand(Claim.class, (s, claim, origin) -> claim(s, origin.index()));
        }

        private static Effect<Jobs, Void> withReady(Jobs jobs, PVector<String> ready) {
            return Effect.persist(new Jobs(ready, jobs.claimed, jobs.notes));
        }

        private static Effect<Jobs, Void> claim(Jobs jobs, long index) {
            if (jobs.ready.isEmpty()) {
                return Effect.none();
            }
            Claimed claimed = new Claimed(jobs.ready.get(0), index);
            return Effect.persist(new Jobs(jobs.ready.minus(0), jobs.claimed.plus(index, claimed), jobs.notes));
        }
    }

    /** Custom codecs, which count the states that they write. */
    private static final class CountingCodecs implements Codecs {
        private int states;

        @Override
        public <T> Codec<T> of(Type type, Use use) {
            Codec<T> json = Queue.CODECS.of(type, use);
            return new Codec<>() {
                @Override
                public void write(T value, OutputStream out) throws IOException {
                    states += use == Use.STATE ? 1 : 0;
                    json.write(value, out);
                }

                @Override
                public T read(InputStream in) throws IOException {
                    return json.read(in);
                }
            };
        }
    }

    static final class RecodedQueue extends NextVersion<Jobs> {
        private final Codecs codecs = new CountingCodecs();

        RecodedQueue() {
            super(new Queue());
        }

        @Override
        protected Codecs codecs() {
            return codecs;
        }

        @Override
        protected Handlers<Jobs> handlers() {
            return newHandlers();
        }
    }

    /** A class whose fields Balsa does not visit. */
    static final class Text {
        private final String content;

        @JsonCreator
        Text(String content) {
            this.content = content;
        }

        @JsonValue
        String content() {
            return content;
        }
    }

    record Texts(List<Text> all, String notes) {}

    static final class Archive extends TypedMachine<Texts> {
        @Override
        protected Texts emptyState() {
            return new Texts(List.of(), "");
        }

        @Override
        protected Handlers<Texts> handlers() {
            return newHandlers()
                    .onCommand(Drop.class, (texts, drop) -> Effect.persist(emptyState()))
                    .onCommand(Claim.class, (texts, claim) -> Effect.persist(new Texts(texts.all, texts.notes + "c")))
                    .onCommand(Add.class, (texts, add) -> {
                        List<Text> more = new ArrayList<>(texts.all);
                        more.add(new Text("t".repeat(add.length)));
                        return Effect.persist(new Texts(more, texts.notes));
                    });
        }
    }

    private static LimitedReplica replica(TypedMachine<?> machine, long quota) {
        return new LimitedReplica(machine, Levels.EIGHTH, quota, 10);
    }

    private static String outcome(LimitedReplica replica, Command<?> command) {
        return replica.outcome(0, ENCODER.encode(command));
    }

    /** Returns how often a command was applied before its first refusal. */
    private static int fill(LimitedReplica replica, Command<?> command, int most) {
        int applied = 0;
        while (applied < most && outcome(replica, command).equals(DONE)) {
            applied++;
        }
        return applied;
    }

    /** A job takes 64 bytes beside its characters. The second state has too many to be measured at each command. */
    @ParameterizedTest
    @CsvSource({"10000, 1", "8, 2"})
    void growthIsRefusedNearTheQuotaAndTheQueueCanBeDrained(int length, int mebibytes) {
        LimitedReplica replica = replica(new Queue(), mebibytes * MIB);
        int fitting = (int) (mebibytes * MIB / (64 + length));

        assertThat(fill(replica, new Add(length), 2 * fitting)).isBetween(fitting - 5, fitting * 105 / 100);
        assertThat(replica.alarms()).containsExactly(Alarm.QUOTA_EXCEEDED);
        assertThat(replica.outcome(0, MachineAddress.put(CoordinationMachines.KEYS, LimitedReplica.put("key", 1))))
                .isEqualTo(REFUSED);

        assertThat(outcome(replica, new Claim())).isEqualTo(DONE);
        assertThat(outcome(replica, new Drop(fitting / 2))).isEqualTo(DONE);
        assertThat(replica.alarms()).isEmpty();
        assertThat(outcome(replica, new Add(length))).isEqualTo(DONE);
    }

    @Test
    void aValueThatGrowsWithoutNewElementsEndsAtTheReserve() {
        LimitedReplica replica = replica(new Queue(), 50_000);

        assertThat(fill(replica, new Note(1000), 200)).isBetween(54, 56);
    }

    @Test
    void aStateWithAnotherClassIsJudgedByItsSnapshot() {
        LimitedReplica replica = replica(new Archive(), 400_000);

        assertThat(fill(replica, new Add(1000), 200)).isBetween(99, 104);
        assertThat(outcome(replica, new Claim())).isEqualTo(DONE);
        assertThat(outcome(replica, new Drop(0))).isEqualTo(DONE);
        assertThat(outcome(replica, new Add(1000))).isEqualTo(DONE);
    }

    @Test
    void aFullQueueWithCustomCodecsCanBeClaimed() {
        LimitedReplica replica = replica(new Queue(new CountingCodecs()), 400_000);

        assertThat(fill(replica, new Add(1000), 200)).isBetween(99, 104);
        assertThat(fill(replica, new Claim(), 50)).isEqualTo(50);
    }

    @ParameterizedTest
    @ValueSource(ints = {400_000, 350_000, 200_000})
    void aLargeStateIsNotMeasuredForEachCommand(int quota) {
        CountingCodecs codecs = new CountingCodecs();
        LimitedReplica replica = filledBeyond(new Queue(codecs), quota);
        codecs.states = 0;

        for (int refused = 0; refused < 500; refused++) {
            assertThat(outcome(replica, new Add(5000))).isEqualTo(REFUSED);
        }

        assertThat(codecs.states).isBetween(1, 2);
        assertThat(outcome(replica, new Drop(60))).isEqualTo(DONE);
    }

    @Test
    void refusedCommandsDoNotSlowDownThoseThatMakeRoom() {
        LimitedReplica replica = filledBeyond(new Queue(new CountingCodecs()), 350_000);

        for (int round = 0; round < 10; round++) {
            assertThat(outcome(replica, new Add(1000))).isEqualTo(REFUSED);
            assertThat(outcome(replica, new Drop(1))).isEqualTo(DONE);
        }
    }

    @Test
    void anUntypicalSampleAdmitsNothingAboveTheCeiling() {
        LimitedReplica replica = filledBeyond(new Queue(new CountingCodecs()), 300_000);

        assertThat(outcome(replica, new Note(0))).isEqualTo(DONE);
        assertThat(outcome(replica, new Note(1000))).isEqualTo(REFUSED);
    }

    /** Returns a replica that has got its quota after 100 jobs, which take 400 kB with custom codecs. */
    private static LimitedReplica filledBeyond(Queue queue, long quota) {
        LimitedReplica replica = new LimitedReplica(queue, Levels.SEVENTH, quota, 10);
        assertThat(fill(replica, new Add(1000), 99)).isEqualTo(99);
        replica.configure(Levels.EIGHTH, quota);
        assertThat(outcome(replica, new Add(1000))).isEqualTo(DONE);
        assertThat(outcome(replica, new Drop(0))).isEqualTo(DONE);
        return replica;
    }

    @Test
    void aLargeStateMayShrinkByACommandThatAddsElements() {
        LimitedReplica replica = replica(new Queue(), MIB);
        assertThat(fill(replica, new Add(10_000), 5)).isEqualTo(5);
        assertThat(fill(replica, new Add(8), 20_000)).isBetween(10_001, 19_999);

        assertThat(outcome(replica, new Close())).isEqualTo(DONE);
        assertThat(outcome(replica, new Add(8))).isEqualTo(REFUSED);
    }

    @Test
    void aStateThatHasOutgrownItsReserveWorksAgainWithALargerQuota() {
        LimitedReplica replica = filledBeyond(new Queue(), 50_000);
        assertThat(LimitedReplica.refusal(replica.apply(0, ENCODER.encode(new Claim()))))
                .hasValueSatisfying(refused -> assertThat(refused.nextStep()).contains("a larger raft.quota"));

        replica.configure(Levels.EIGHTH, 200_000);

        assertThat(outcome(replica, new Claim())).isEqualTo(DONE);
    }

    @Test
    void aVersionWithOtherCodecsIsMeasuredByThem() {
        RecodedQueue measuredBefore = new RecodedQueue();
        RecodedQueue restarted = new RecodedQueue();
        Measurable.Size old = sizeOf(measuredBefore);

        measuredBefore.upgrade(2);
        restarted.upgrade(2);

        assertThat(sizeOf(measuredBefore)).isEqualTo(sizeOf(restarted)).isNotEqualTo(old);
    }

    private static Measurable.Size sizeOf(TypedMachine<?> machine) {
        return machine.measurable().orElseThrow().size();
    }

    @Test
    void aRestoredReplicaHasTheSameSamples() throws IOException {
        LimitedReplica original = filledBeyond(new Queue(new CountingCodecs()), 400_000);
        assertThat(outcome(original, new Note(1000))).isEqualTo(REFUSED);
        LimitedReplica copy = replica(new Queue(new CountingCodecs()), 400_000);

        copy.install(original);

        assertThat(outcome(copy, new Note(0))).isEqualTo(outcome(original, new Note(0)));
    }

    @Test
    void olderEntriesAreNotRefused() {
        LimitedReplica replica = new LimitedReplica(new Queue(), Levels.SEVENTH, 50_000, 10);
        assertThat(fill(replica, new Add(1000), 100)).isEqualTo(100);

        replica.configure(Levels.EIGHTH, 50_000);

        assertThat(fill(replica, new Add(1000), 100)).isOne();
    }

    @Test
    void aRestoredReplicaRefusesTheSameCommands() throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        LimitedReplica original = replica(new Queue(), 100_000);
        LimitedReplica copy = replica(new Queue(), 100_000);
        List<String> outcomes = new ArrayList<>();
        for (int step = 0; step < 1000; step++) {
            if (step % 23 == 0) {
                copy = replica(new Queue(), 100_000);
                copy.install(original);
            }
            Command<?> command = randomCommand(random);
            outcomes.add(outcome(original, command));
            assertThat(outcome(copy, command)).isEqualTo(outcomes.get(step));
            assertThat(LimitedReplica.hashOf(copy.sessions())).isEqualTo(LimitedReplica.hashOf(original.sessions()));
        }
        assertThat(outcomes).contains(DONE, REFUSED);
    }

    private static Command<?> randomCommand(SplittableRandom random) {
        return switch (random.nextInt(20)) {
            case 0 -> new Drop(random.nextInt(20));
            case 1 -> new Claim();
            case 2 -> new Note(random.nextInt(100));
            default -> new Add(random.nextInt(2000));
        };
    }
}
