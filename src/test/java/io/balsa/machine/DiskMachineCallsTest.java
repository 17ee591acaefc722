package io.balsa.machine;

import static io.balsa.machine.ScriptedDiskMachine.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.storage.CorruptionException;
import io.balsa.store.BufferedStore;
import io.balsa.store.Pairs;
import io.balsa.store.Space;
import io.balsa.store.Store;
import io.balsa.store.StoreCall;
import io.balsa.store.StoreRig;
import io.balsa.store.StoreView;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What one call of a machine on disk may do with its store, and the numbers and formats that must not change. */
final class DiskMachineCallsTest {
    private final Space space = new Space(BufferedStore.onHeap(), "");
    private final ScriptedDiskMachine machine = new ScriptedDiskMachine();

    @Test
    void aStoreAndItsStreamsEndWithTheCall() {
        Store kept = StoreCall.write(space, 1, 0, store -> store);
        Stream<StoreView.Entry> stream = StoreCall.read(space, 1, 0, view -> view.withPrefix(new byte[0]));

        assertThatThrownBy(() -> kept.put(new byte[1], new byte[1])).hasMessageContaining("keep neither in a field");
        assertThatThrownBy(() -> kept.delete(new byte[1])).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> kept.get(new byte[1])).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(stream::toList).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aNewKeyCountsAsAPutDoesAndAUnitTestSeesOneThatIsNotNew() {
        Space other = new Space(BufferedStore.onHeap(), "");
        other.exchange(bytes("a"), bytes("1"));
        Function<Store, Store> putNew = store -> {
            store.putNew(bytes("a"), bytes("1"));
            return store;
        };

        StoreCall.write(space, 1, 0, putNew);

        assertThat(space.summary()).isEqualTo(other.summary());
        assertThatThrownBy(() -> StoreCall.write(space, 1, 0, putNew)).hasMessageContaining("use put");
    }

    @Test
    void noArrayOfTheMachineIsOneOfTheStore() {
        List<StoreView.Entry> found = StoreCall.write(space, 1, 0, store -> {
            byte[] both = {1};
            store.put(both, both);
            both[0] = 2;
            store.get(new byte[] {1}).orElseThrow()[0] = 3;
            store.withPrefix(new byte[0]).forEach(entry -> entry.value()[0] = 4);
            return store.withPrefix(new byte[0]).toList();
        });

        assertThat(found).singleElement().matches(entry -> entry.key()[0] == 1 && entry.value()[0] == 1);
    }

    @Test
    void aMachineThatSwallowsDamageGetsNoResult() throws IOException {
        StoreRig rig = new StoreRig();
        machine.attach(rig.host("", true));
        machine.apply(1, bytes("put a 1"));
        rig.damageTables();

        assertThatThrownBy(() -> machine.apply(2, bytes("swallow a"))).isInstanceOf(CorruptionException.class);
        assertThatThrownBy(() -> machine.query(bytes("swallow b"))).isInstanceOf(CorruptionException.class);
    }

    /** Each server has its own moments for writing files. */
    @Test
    void theHashOfTheContentDoesNotDependOnTheFiles() throws IOException {
        StoreRig rig = new StoreRig();
        machine.attach(rig.host("", true));
        machine.apply(1, bytes("put a 1"));
        long buffered = machine.contentHash().compute(OutputStream.nullOutputStream());
        rig.flush();

        assertThat(machine.contentHash().compute(OutputStream.nullOutputStream()))
                .isEqualTo(buffered);
    }

    @Test
    void aCommandOfAnySizeIsTriedForTheQuotaWithoutATrace() throws IOException {
        StoreRig rig = new StoreRig();
        machine.attach(rig.host("", true));

        assertThat(machine.mayGrow(new SessionMachine.Origin(1, 0, 0), bytes("fill k 2000000000")))
                .isTrue();

        assertThat(machine.storedBytes()).isZero();
        assertThat(rig.store.bufferedBytes()).isZero();
        assertThat(machine.query(bytes("count k"))).isEqualTo(bytes("0"));
    }

    @Test
    void aCommandThatGrowsOnlyAfterItsTrialHasEndedDoesNotPassTheQuota() {
        machine.apply(1, bytes("churn a b"));

        assertThat(machine.mayGrow(new SessionMachine.Origin(2, 0, 0), bytes("churn a c")))
                .isTrue();
    }

    @Test
    void theHashAndTheSizeOfAPairAreFixed() {
        assertThat(Space.bytesOf(3, new byte[5])).isEqualTo(40);
        assertThat(Space.hashOf(bytes("a"), bytes("1"))).isEqualTo(0x8C8A873184A79BFBL);
        assertThat(Space.hashOf(new byte[0], new byte[0])).isNotZero();
        assertThat(Space.hashOf(bytes("ab"), bytes("c"))).isNotEqualTo(Space.hashOf(bytes("a"), bytes("bc")));
        assertThat(Space.hashOf(bytes("a"), bytes("1")) + Space.hashOf(bytes("b"), bytes("2")))
                .isNotEqualTo(Space.hashOf(bytes("a"), bytes("2")) + Space.hashOf(bytes("b"), bytes("1")));
    }

    @ParameterizedTest
    @CsvSource({
        "false,62444d0101000000016100000001310000000000adf6eb96",
        "true,62444d0200000000000000228c8a873184a79bfb00000000fbf18430"
    })
    void bothFormsOfASnapshotAreFixed(boolean withFiles, String expected) throws IOException {
        machine.attach(new StoreRig().host("", withFiles));
        machine.apply(1, bytes("put a 1"));
        Consumer<OutputStream> frozen = machine.freeze();
        ByteArrayOutputStream now = new ByteArrayOutputStream();
        ByteArrayOutputStream later = new ByteArrayOutputStream();

        machine.snapshot(now);
        machine.apply(2, bytes("put b 2"));
        frozen.accept(later);

        assertThat(Pairs.hex(now.toByteArray())).isEqualTo(expected);
        assertThat(later.toByteArray()).isEqualTo(now.toByteArray());
    }
}
