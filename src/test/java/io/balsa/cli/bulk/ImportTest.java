package io.balsa.cli.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.kv.KeyValueMachine;
import io.balsa.kv.KvCommand;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.kv.MalformedException;
import io.balsa.model.FormatLevel;
import io.balsa.protocol.Request;
import io.balsa.show.Answer;
import io.balsa.show.Console;
import io.balsa.show.Output;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The requests of an import, and what other clients do between them. */
final class ImportTest {
    private static final int MAX_COMMAND_BYTES = 16 * 1024;

    private final ByteArrayOutputStream remarks = new ByteArrayOutputStream();
    private final Output output =
            new Output(OutputStream.nullOutputStream(), new PrintStream(remarks, true, UTF_8), Output.Target.FILE);
    private final Store store = new Store();

    /** A machine that applies a transaction only when its result is awaited. */
    private static final class Store implements RemoteKeys {
        private final KeyValueMachine machine = new KeyValueMachine();
        private Runnable beforeTransaction = () -> {};
        private int nodesLimit = MAX_COMMAND_BYTES;
        private int refusals;
        private long index;
        private int queries;
        private int inFlight;
        private int mostInFlight;

        Store() {
            machine.formatLevel(FormatLevel.NEWEST, 0);
        }

        @Override
        public KvReply.Listing list(KvQuery.ScanWithExpiry query) {
            queries++;
            try {
                return KvReply.decode(machine.query(query.encode())).listing();
            } catch (MalformedException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public Sent submit(KvCommand command, int writes) {
            if (command.encode().length > nodesLimit + Request.ROOM) {
                refusals++;
                return () -> Result.TOO_LARGE;
            }
            mostInFlight = Math.max(mostInFlight, ++inFlight);
            return () -> {
                inFlight--;
                beforeTransaction.run();
                return machine.apply(++index, command.encode())[0] == 0 ? Result.DONE : Result.MISMATCH;
            };
        }

        @Override
        public Optional<String> shard() {
            return Optional.empty();
        }

        @Override
        public int maxCommandBytes() {
            return MAX_COMMAND_BYTES;
        }

        void put(String key, String value) {
            machine.apply(++index, new KvCommand.Put(key.getBytes(UTF_8), value.getBytes(UTF_8)).encode());
        }

        String get(String key) {
            return new String(machine.query(new KvQuery.Get(key.getBytes(UTF_8)).encode()), UTF_8).substring(1);
        }
    }

    record Streams(Output output, Optional<InputStream> input, Answer.Format format, Optional<Path> configuration)
            implements Console {}

    @Test
    void manyKeysTakeFewRequestsAndSeveralAreInFlight() {
        run(IntStream.range(0, 5000).mapToObj(i -> "k" + i), "v");

        assertThat(store.machine.size()).isEqualTo(5000);
        assertThat(store.index).isLessThan(20);
        assertThat(store.queries).isEqualTo(2);
        assertThat(store.mostInFlight).isEqualTo(4);
    }

    @Test
    void theKeysBetweenThoseOfTheInputAreNotRead() {
        IntStream.range(10_000, 30_000).forEach(i -> store.put("k" + i, "v"));

        assertThat(run(Stream.of("k10001", "k20000", "k29999"), "v")).contains("3 unchanged");
        assertThat(store.queries).isEqualTo(3);
    }

    @Test
    void aValueThatAnotherClientWritesAfterTheComparisonIsKept() {
        store.beforeTransaction = () -> store.put("b", "theirs");

        assertThatThrownBy(() -> run(Stream.of("a", "b"), "ours")).hasMessageContaining("another client");
        assertThat(store.get("b")).isEqualTo("theirs");
    }

    @Test
    void theLargestValueFitsUnderTheLongestKey() {
        run(Stream.of("a", "k".repeat(KvCommand.MAX_KEY_BYTES), "z"), "v".repeat(MAX_COMMAND_BYTES));

        assertThat(store.machine.size()).isEqualTo(3);
    }

    @Test
    void theLargestPairKeepsTheValueOfAnotherClientToo() {
        String key = "k".repeat(KvCommand.MAX_KEY_BYTES);
        store.beforeTransaction = () -> store.put(key, "theirs");

        assertThatThrownBy(() -> run(Stream.of(key), "v".repeat(MAX_COMMAND_BYTES)))
                .hasMessageContaining("another client");
        assertThat(store.get(key)).isEqualTo("theirs");
    }

    @Test
    void anExpiringPairWithoutRoomForItsConditionIsRefusedBeforeAnyWrite() {
        String json = "{\"entries\":[{\"key\":\"a\",\"value\":\"v\"},{\"ttlMs\":1000,\"key\":\""
                + "k".repeat(KvCommand.MAX_KEY_BYTES) + "\",\"value\":\"" + "v".repeat(MAX_COMMAND_BYTES) + "\"}]}";

        assertThatThrownBy(() -> run(json)).hasMessageContaining("are allowed");
        assertThat(store.machine.size()).isZero();
    }

    @Test
    void batchesShrinkToWhatTheNodesTake() {
        store.nodesLimit = 1024;

        run(IntStream.range(0, 20_000).mapToObj(i -> "k" + i), "v");

        assertThat(store.machine.size()).isEqualTo(20_000);
        assertThat(store.refusals).isBetween(1, 6);
    }

    @Test
    void aValueAboveTheSettingIsImportedIfACommandHoldsIt() {
        run(Stream.of("k"), "v".repeat(MAX_COMMAND_BYTES + Request.ROOM - 100));

        assertThat(store.machine.size()).isOne();
    }

    @Test
    void progressIsShownOnceASecond() {
        AtomicLong nanos = new AtomicLong();
        ProgressLine progress = new ProgressLine(output, nanos::get, "writing", 50);
        for (int i = 0; i < 5; i++) {
            nanos.addAndGet(Duration.ofMillis(600).toNanos());
            progress.add(10);
        }

        assertThat(remarks.toString(UTF_8).lines()).containsExactly("writing: 30 of 50 keys", "writing: 50 of 50 keys");
    }

    private String run(Stream<String> keys, String value) {
        return run(keys.map(key -> "{\"key\":\"" + key + "\",\"value\":\"" + value + "\"}")
                .collect(Collectors.joining(",", "{\"entries\":[", "]}")));
    }

    private String run(String json) {
        Import.Options options = new Import.Options(
                new byte[0], Optional.empty(), Optional.empty(), Import.Conflicts.REFUSE, false, false);
        Console console = new Streams(output, Optional.empty(), Answer.Format.TABLE, Optional.empty());
        Answer answer =
                new Import(store, console, options).run("input", new ByteArrayInputStream(json.getBytes(UTF_8)));
        return new String(answer.in(Answer.Format.TABLE), UTF_8);
    }
}
