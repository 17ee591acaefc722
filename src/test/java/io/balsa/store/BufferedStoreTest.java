package io.balsa.store;

import static io.balsa.store.Pairs.hex;
import static io.balsa.store.Pairs.listed;
import static io.balsa.store.Pairs.unhex;
import static io.balsa.store.Pairs.within;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.storage.CorruptionException;
import io.balsa.storage.FilePool;
import io.balsa.storage.StorageFullException;
import io.balsa.storage.StoreFile;
import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The buffer and a machine's space against a sorted map. The test decides when the writer runs. */
final class BufferedStoreTest {
    private final Random random = new Random(1);
    private final Map<FrozenStore, NavigableMap<String, String>> frozen = new LinkedHashMap<>();
    private StoreRig rig;
    private Space space;
    private NavigableMap<String, String> model;
    private Optional<Pending> pending;

    private record Pending(Checkpoint checkpoint, NavigableMap<String, String> content) {}

    private enum Step {
        WRITE,
        BACKGROUND,
        POLL,
        FREEZE,
        CHECKPOINT,
        FILL_OR_FREE_DISK,
        TRIAL
    }

    @BeforeEach
    void begin() throws IOException {
        rig = new StoreRig();
        space = new Space(rig.store, "m");
        model = new TreeMap<>();
        pending = Optional.empty();
        frozen.clear();
    }

    @Test
    void everyOrderOfFourStepsKeepsTheContent() throws IOException {
        for (int order = 0; order < 5 * 5 * 5 * 5; order++) {
            begin();
            write(6);
            for (int i = 0, rest = order; i < 4; i++, rest /= 5) {
                take(Step.values()[rest % 5]);
                write(1);
            }
            end();
        }
    }

    @Test
    void longRandomOrdersKeepTheContentAlsoOnAFullDisk() throws IOException {
        for (int run = 0; run < 20; run++) {
            begin();
            for (int i = 0; i < 80; i++) {
                take(Step.values()[random.nextInt(Step.values().length)]);
                check(space, model);
            }
            end();
        }
    }

    private void take(Step step) {
        switch (step) {
            case WRITE -> write(random.nextInt(4) == 0 ? 50 : 7);
            case BACKGROUND -> rig.runBackground();
            case POLL -> rig.store.poll();
            case FREEZE -> frozen.put(rig.store.freeze(), new TreeMap<>(model));
            case CHECKPOINT ->
                pending = pending.or(() -> Optional.of(new Pending(rig.store.checkpoint(), new TreeMap<>(model))));
            case FILL_OR_FREE_DISK -> fillDisk(random.nextInt(3) == 0);
            case TRIAL -> tryAndTakeBack();
        }
    }

    private void fillDisk(boolean full) {
        rig.disk.full(full);
        rig.store.retry();
    }

    private void tryAndTakeBack() {
        NavigableMap<String, String> before = new TreeMap<>(model);
        Space.Summary summary = space.summary();
        long buffered = rig.store.bufferedBytes();
        try (BufferedStore.Trial trial = rig.store.trial()) {
            write(60);
            rig.runBackground();
            check(space, model);
            trial.rollBack();
        }
        space.assume(summary);
        model = before;
        assertThat(rig.store.bufferedBytes()).isEqualTo(buffered);
    }

    /** Checks the content, the views, the summary and the checkpoint, and that only one view stays open. */
    private void end() throws IOException {
        fillDisk(false);
        check(space, model);
        frozen.forEach((view, content) -> check(space.in(view), content));
        frozen.keySet().forEach(FrozenStore::close);
        assertThat(space.summary()).isEqualTo(recount());
        rig.runBackground();
        rig.store.poll();
        assertThat(rig.engines.openViews()).isLessThanOrEqualTo(1);
        if (pending.isPresent()) {
            rig.store.begin(pending.get().checkpoint().files());
            check(space, pending.get().content());
        }
        rig.store.close();
        assertThat(rig.engines.openEngines()).isZero();
    }

    private Space.Summary recount() {
        return new Space.Summary(
                model.entrySet().stream()
                        .mapToLong(pair -> 32L + (pair.getKey() + pair.getValue()).length() / 2)
                        .sum(),
                model.entrySet().stream()
                        .mapToLong(pair -> Space.hashOf(unhex(pair.getKey()), unhex(pair.getValue())))
                        .sum());
    }

    private void write(int count) {
        for (int i = 0; i < count; i++) {
            put(Pairs.key(random), random.nextInt(3) == 0 ? null : Pairs.noise(random, random.nextInt(8)));
        }
    }

    private void put(byte[] key, byte[] value) {
        assertThat(hex(space.exchange(key, value))).isEqualTo(model.get(hex(key)));
        model.compute(hex(key), (same, before) -> hex(value));
    }

    private void check(SortedPairs pairs, NavigableMap<String, String> content) {
        for (KeyRange range : List.of(KeyRange.ALL, Pairs.range(random))) {
            assertThat(listed(pairs.iterate(range))).isEqualTo(within(content, range));
        }
    }

    @Test
    void aCommandLargerThanTheBufferStaysWithinItAndReadsAStreamAsItWas() throws IOException {
        write(300);
        NavigableMap<String, String> before = new TreeMap<>(model);
        Iterator<StoreView.Entry> stream = space.iterate(KeyRange.ALL);
        stream.next();

        for (int i = 0; i < 300; i++) {
            write(1);
            assertThat(rig.store.bufferedBytes()).isLessThanOrEqualTo(StoreRig.BUFFER);
        }

        before.pollFirstEntry();
        assertThat(listed(stream)).isEqualTo(within(before, KeyRange.ALL));
        end();
    }

    @Test
    void aStreamOfLargeValuesHasThemAll() throws IOException {
        for (byte key = 0; key < 7; key++) {
            put(new byte[] {key}, new byte[key == 2 ? 300_000 : 100_000]);
        }
        rig.flush();

        assertThat(space.iterate(KeyRange.ALL)).toIterable().hasSize(7);
        assertThat(space.iterate(KeyRange.ALL.reversed())).toIterable().hasSize(7);
    }

    @Test
    void machinesWhoseNamesBeginAlikeShareNoKey() throws IOException {
        List<Space> others = Stream.of("", "mm", "m\0", "n")
                .map(name -> new Space(rig.store, name))
                .toList();
        write(100);
        for (Space other : others) {
            assertThat(other.iterate(KeyRange.ALL)).isExhausted();
            Stream.of("", "00", "6d", "6d00", "ffff").forEach(key -> other.exchange(unhex(key), new byte[1]));
        }
        check(space, model);

        space.clear();

        assertThat(space.iterate(KeyRange.ALL)).isExhausted();
        assertThat(space.summary()).isEqualTo(Space.Summary.EMPTY);
        others.forEach(other ->
                assertThat(other.iterate(KeyRange.ALL.reversed())).toIterable().hasSize(5));
    }

    @Test
    void aFullDiskBlocksWhenTheBufferIsFullAndLosesNothing() throws IOException {
        rig.disk.full(true);
        write(300);
        assertThat(rig.store.isBlocked()).isTrue();
        Checkpoint inVain = rig.store.checkpoint();
        assertThatThrownBy(inVain::files).isInstanceOf(StorageFullException.class);
        inVain.close();

        fillDisk(false);
        rig.runBackground();
        rig.store.poll();

        assertThat(rig.store.isFull()).isFalse();
        assertThat(rig.disk.list(Checkpoint.FOLDER)).isEmpty();
        take(Step.CHECKPOINT);
        end();
    }

    @Test
    void oneCommandCannotFillTheHeapWhileTheDiskIsFull() {
        rig.disk.full(true);
        byte[] value = new byte[1 << 20];

        assertThatThrownBy(() -> IntStream.range(0, 34).forEach(i -> space.exchange(new byte[] {(byte) i}, value)))
                .hasCauseInstanceOf(StorageFullException.class);
        assertThat(rig.store.isSound()).isFalse();
    }

    @Test
    void aLargeCommandGoesOnWhenTheDiskHasRoomAgain() {
        rig.disk.full(true);
        write(300);
        rig.disk.full(false);

        space.exchange(new byte[9], new byte[32 << 20]);

        assertThat(rig.store.isSound()).isTrue();
        assertThat(rig.store.bufferedBytes()).isLessThanOrEqualTo(StoreRig.BUFFER);
    }

    /** Replicas decide by trials, and their buffers differ. */
    @Test
    void whatWaitsInTheBufferDoesNotCountTowardsATrial() {
        rig.disk.full(true);
        byte[] value = new byte[1 << 20];
        IntStream.range(0, 20).forEach(i -> space.exchange(new byte[] {0, (byte) i}, value));

        try (BufferedStore.Trial trial = rig.store.trial()) {
            IntStream.range(0, 31).forEach(i -> space.exchange(new byte[] {1, (byte) i}, value));

            assertThatThrownBy(() -> space.exchange(new byte[] {2}, value)).hasMessageContaining("too much");
            assertThat(trial.hasOverflowed()).isTrue();
        }
    }

    @Test
    void aViewAndACheckpointOfAReplacedContentFail() throws IOException {
        write(100);
        rig.flush();
        FrozenStore view = rig.store.freeze();
        Checkpoint late = rig.store.checkpoint();

        rig.store.begin(List.of());
        rig.runBackground();

        assertThat(view.isSound()).isFalse();
        assertThatThrownBy(() -> space.in(view).find(new byte[9])).isInstanceOf(CancellationException.class);
        assertThatThrownBy(late::files).isInstanceOf(CancellationException.class);
        assertThat(rig.store.isSound()).isTrue();
        assertThat(space.iterate(KeyRange.ALL)).isExhausted();
    }

    @Test
    void anEmptyBeginningKeepsNoFileOfTheEarlierEngine() throws IOException {
        write(100);
        rig.flush();
        rig.store.begin(List.of());
        flushValue(1);

        assertThat(space.iterate(KeyRange.ALL)).toIterable().hasSize(1);
    }

    @Test
    void aNameOfTheEarlierEngineMayStandForAnotherTable() throws IOException {
        List<StoreFile> first = flushValue(1);
        flushValue(2);
        List<String> names = flushValue(3).stream().map(StoreFile::name).toList();
        rig.store.begin(first);
        List<StoreFile> again = flushValue(4);
        assertThat(again).extracting(StoreFile::name).isSubsetOf(names);

        rig.store.begin(again);
        assertThat(space.find(new byte[9])).containsExactly(4);
    }

    private List<StoreFile> flushValue(int value) throws IOException {
        space.exchange(new byte[9], new byte[] {(byte) value});
        return rig.flush();
    }

    @Test
    void aDamagedOrMissingFileOfASnapshotIsNeverAnAnswer() throws IOException {
        write(200);
        List<StoreFile> files = rig.flush();
        for (StoreFile file : files) {
            byte[] intact = rig.disk.bytes(FilePool.nameOf(file));
            rig.disk.flip(FilePool.nameOf(file), file.size() - 1, 3);
            assertThatThrownBy(() -> readAll(files)).isInstanceOf(CorruptionException.class);
            assertThat(rig.store.failure()).containsInstanceOf(CorruptionException.class);
            rig.disk.remove(FilePool.nameOf(file));
            assertThatThrownBy(() -> readAll(files)).hasMessageContaining("is missing");
            rig.disk.put(FilePool.nameOf(file), intact);
        }
        readAll(files);
    }

    private void readAll(List<StoreFile> files) throws IOException {
        rig.store.begin(files);
        check(space, model);
    }

    @Test
    void aTableThatIsDamagedBeforeItsFirstCheckpointGetsNoHash() {
        write(200);
        Checkpoint checkpoint = rig.store.checkpoint();
        rig.runBackground();
        rig.disk.flip(Checkpoint.FOLDER + "/" + rig.disk.list(Checkpoint.FOLDER).get(0), 9, 0);

        assertThatThrownBy(checkpoint::files).isInstanceOf(CorruptionException.class);
        assertThat(rig.disk.list("store/files")).isEmpty();
    }
}
