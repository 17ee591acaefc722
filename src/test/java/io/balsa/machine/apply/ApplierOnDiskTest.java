package io.balsa.machine.apply;

import static io.balsa.machine.ScriptedDiskMachine.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.machine.ScriptedDiskMachine;
import io.balsa.machine.quota.Usage;
import io.balsa.model.DiskQuota;
import io.balsa.model.Payload;
import io.balsa.model.Snapshot;
import io.balsa.protocol.Local;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Reason;
import io.balsa.released.Levels;
import io.balsa.sim.disk.SimDisk;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.FilePool;
import io.balsa.storage.ReplicaFiles;
import io.balsa.storage.StoreFile;
import io.balsa.storage.WatchedDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The applier with a machine on disk: readers, damage, poison commands, room and quota. */
final class ApplierOnDiskTest {
    private final SimDisk disk = new SimDisk();
    private final ScriptedDiskMachine machine = new ScriptedDiskMachine();
    private final DiskApplier server = DiskApplier.on(disk).start(machine, false);
    private final DiskApplier leader = DiskApplier.on(new SimDisk()).start(new ScriptedDiskMachine(), false);

    @BeforeEach
    void fill() {
        for (DiskApplier each : List.of(server, leader)) {
            each.configure(Levels.FOURTH, DiskQuota.NONE);
            each.submit(commands("put a 1", "fill k 10"));
        }
    }

    @AfterEach
    void close() {
        server.close();
        leader.close();
    }

    @Test
    void aSlowQueryDelaysNoCommandAndSeesNoLaterWrite() throws InterruptedException {
        askSlowly(1);

        assertThat(server.submit(commands("put a 2", "fill k 200", "get a"))).endsWith("DONE 2");
        server.snapshot();
        assertThat(query("get a")).isEqualTo("2");
        machine.proceed.release();

        ClientReply.Queried answer = server.client.expectMessageClass(ClientReply.Queried.class);
        assertThat(answer.answers()[0]).asString(UTF_8).isEqualTo("1");
        assertThat(answer.appliedIndex()).isEqualTo(3);
    }

    @Test
    void aQueryBeyondTheReadersWaitsForItsTurnAndCountsAsOpen() throws InterruptedException {
        askSlowly(2);
        server.ask(bytes("slow a"), Optional.empty());
        server.submit(commands("put a 2"));
        assertThat(server.inspect(server.queries::count)).isEqualTo(3);

        machine.proceed.release(3);

        assertThat(List.of(answer(), answer(), answer())).containsExactlyInAnyOrder("1", "1", "2");
        assertThat(server.inspect(server.queries::count)).isZero();
    }

    @Test
    void queriesWhoseTimeIsOverAreNotAnsweredAndFreeTheirReaders() throws InterruptedException {
        askSlowly(2);
        server.ask(bytes("get a"), Optional.empty());

        server.inspect(() -> server.clock.addAndGet(Duration.ofHours(2).toNanos()));
        server.runTimers(Duration.ofMillis(50)); // one tick of the queries

        expectRejection(Reason.BUSY);
        assertThat(server.inspect(server.queries::count)).as("after all ticks").isEqualTo(2);
        machine.proceed.release(2);
        expectRejection(Reason.REFUSED);
        expectRejection(Reason.REFUSED);
        assertThat(query("get a")).isEqualTo("1");
    }

    @Test
    void damageThatOnlyTheSnapshotHasIsRepairedByTheNextOne() throws IOException {
        List<StoreFile> files = server.snapshot().files();
        WatchedDisk.flip(server.disk, FilePool.nameOf(files.get(files.size() - 1)), 0, 0);
        server.snapshots.pool().forgetChecks();
        assertThatThrownBy(() -> files.forEach(file -> server.snapshots.check().nextFile()))
                .isInstanceOf(CorruptionException.class);
        server.await(Local.SnapshotDamaged.class);

        assertThat(server.submit(commands("get a"))).containsExactly("DONE 1");

        server.snapshot();
        server.start(new ScriptedDiskMachine(), false);
        assertThat(query("get a")).isEqualTo("1");
    }

    @Test
    void aDamagedSnapshotIsReplacedAfterTheNextEntryWithoutARequest() throws IOException {
        List<StoreFile> files = server.snapshot().files();
        server.disk.delete(FilePool.nameOf(files.get(0)));
        assertThatThrownBy(() -> server.snapshots.pool().check(files.get(0))).isInstanceOf(CorruptionException.class);
        server.await(Local.SnapshotDamaged.class);

        server.submit(commands("get a"));

        assertThat(server.await(Local.SnapshotWritten.class).snapshot().last().index())
                .isEqualTo(4);
    }

    @Test
    void aQueryWhoseStateIsReplacedMeanwhileIsNotAnswered() throws Exception {
        server.snapshot();
        askSlowly(1);
        refill();

        machine.proceed.release();

        expectRejection();
        assertThat(query("get a")).isEqualTo("refilled");
    }

    @Test
    void aWaitingQueryIsAnsweredAfterItsChange() {
        server.ask(bytes("get b"), Optional.of(60_000L));
        server.submit(commands("put c 1"));

        server.submit(commands("put b 7"));

        assertThat(answer()).isEqualTo("7");
    }

    @ParameterizedTest
    @ValueSource(strings = {"unwritten a", "unwritten b"})
    void aWaitingQueryWhoseConditionThrowsAnErrorNowOrLaterIsOnlyRefused(String query) {
        server.ask(bytes(query), Optional.of(60_000L));
        server.send(commands("put b 7"));

        List<ClientReply> replies = server.client.receiveSeveralMessages(2);

        assertThat(replies)
                .filteredOn(ClientReply.Rejected.class::isInstance)
                .extracting(reply -> ((ClientReply.Rejected) reply).reason())
                .containsExactly(Reason.REFUSED);
        assertThat(query("get b")).isEqualTo("7");
    }

    @ParameterizedTest
    @ValueSource(strings = {"get a", "swallow a", "put a 2", "count k"})
    void aCommandThatMeetsDamageIsNeitherAnsweredNorBlamed(String command) throws IOException {
        startWithDamagedTables();

        server.send(commands(command));

        assertThat(server.await(Local.StoreDamaged.class).appliedIndex()).isEqualTo(3);
        server.ask(bytes("get a"), Optional.empty());
        expectRejection();
        assertThat(new ReplicaFiles(server.disk).poisonIndex()).isZero();
        server.applier.tell(new Applier.TakeSnapshot());
        server.await(Local.SnapshotRefused.class);
        refill();
        server.client.expectMessageClass(ClientReply.Rejected.class);
        checkRefilled();
    }

    @ParameterizedTest
    @CsvSource({"get a,false", "swallow a,false", "count k,false", "get a,true", "swallow a,true"})
    void aQueryThatMeetsDamageIsSentElsewhere(String query, boolean waits) throws IOException {
        startWithDamagedTables();

        server.ask(bytes(query), Optional.of(60_000L).filter(millis -> waits));

        expectRejection();
        server.await(Local.StoreDamaged.class);
        refill();
        checkRefilled();
    }

    @Test
    void theCheckOfFilesFindsDamageThatNoClientMeets() throws IOException {
        startWithDamagedTables();

        server.runTimers(Duration.ofSeconds(5)); // until the first check

        assertThat(server.await(Local.StoreDamaged.class).damage()).hasMessageContaining("does not have its hash");
        refill();
        checkRefilled();
    }

    /** The leader's snapshot has a file with the same hash, which this process has found intact earlier. */
    @Test
    void aRefillReplacesAFileThatBothHave() throws IOException {
        leader.submit(commands("put b 1"));
        leader.snapshot();
        server.install(leader);
        damageTables(server.snapshots.list().get(0).files());
        server.ask(bytes("count k"), Optional.empty());
        expectRejection();
        server.await(Local.StoreDamaged.class);

        refill();

        checkRefilled();
    }

    @Test
    void aStartWithAMissingFileWaitsForARefill() throws IOException {
        server.disk.delete(FilePool.nameOf(server.snapshot().files().get(0)));

        server.start(new ScriptedDiskMachine(), false);

        assertThat(server.await(Local.StoreDamaged.class).damage()).hasMessageContaining("is missing");
        server.ask(bytes("get a"), Optional.empty());
        expectRejection();
        refill();
        checkRefilled();
    }

    @ParameterizedTest
    @ValueSource(ints = {Levels.THIRD, Levels.FOURTH})
    void theWritesOfAPoisonCommandAreTakenBack(int level) {
        server.start(new ScriptedDiskMachine(), false).configure(level, DiskQuota.NONE);
        server.submit(commands("put a 1", "fill k 10"));
        server.snapshot();
        Usage before = server.usage();
        server.send(commands("poison p"));
        server.awaitEnd();

        server.start(new ScriptedDiskMachine(), false).send(commands("poison p"));

        assertThat(server.await(Local.Blocked.class).index()).isEqualTo(4);
        assertThat(List.of(query("count p"), query("count k"), query("get a"))).containsExactly("0", "10", "1");
        server.applier.tell(new Applier.Skip(List.of(4L), List.of()));
        server.awaitApplied();
        assertThat(server.usage()).isEqualTo(before);
    }

    @Test
    void aCommandThatWritesTooMuchToBeTriedIsHeldAndLosesItsMark() {
        server.snapshot();
        new ReplicaFiles(server.disk).savePoisonIndex(4);

        server.start(new ScriptedDiskMachine(), false).send(commands("flood p"));

        assertThat(server.await(Local.Blocked.class).index()).isEqualTo(4);
        assertThat(query("count p")).isEqualTo("0");
        assertThat(new ReplicaFiles(server.disk).poisonIndex()).isZero();
    }

    @Test
    void belowLevel4ASnapshotHasNoFiles() {
        server.start(new ScriptedDiskMachine(), false).configure(Levels.THIRD, DiskQuota.NONE);
        server.submit(commands("fill k 100"));
        assertThat(server.snapshot().files()).isEmpty();

        server.start(new ScriptedDiskMachine(), false).configure(Levels.FOURTH, DiskQuota.NONE);

        assertThat(server.snapshot().files()).isNotEmpty();
        assertThat(query("count k")).isEqualTo("100");
    }

    @ParameterizedTest
    @ValueSource(ints = {Levels.THIRD, Levels.FOURTH})
    void aRestoreOnAFullDiskEndsWhenThereIsRoom(int level) throws IOException {
        leader.start(new ScriptedDiskMachine(), false).configure(level, DiskQuota.NONE);
        leader.submit(commands("put a 5", "fill k 100", "put b 1", "put c 1"));
        leader.snapshot();
        Snapshot snapshot = server.receive(leader);
        setFull(true);
        server.install(snapshot);
        assertThat(server.await(Local.StoreFull.class).full()).isTrue();

        setFull(false);

        assertThat(server.await(Local.StoreFull.class).full()).isFalse();
        assertThat(server.submit(commands("get a", "count k"))).containsExactly("DONE 5", "DONE 100");
    }

    @Test
    void commandsWaitWhileDiskAndBufferAreFull() {
        setFull(true);
        server.submit(commands("fill k 100"));
        assertThat(server.await(Local.StoreFull.class).full()).isTrue();
        server.send(commands("put a 2"));
        assertThat(query("get a")).isEqualTo("1");

        setFull(false);

        assertThat(server.replies()).containsExactly("DONE ok");
        assertThat(query("count k")).isEqualTo("100");
    }

    @Test
    void tooLittleRoomIsReportedBeforeAWriteFails() {
        for (long room : new long[] {DiskApplier.MEMORY / 2 - 1, DiskApplier.MEMORY}) {
            server.disk.room.set(room);
            server.runTimers(DiskApplier.ROOM_CHECK);

            assertThat(server.await(Local.StoreFull.class).full()).isEqualTo(room < DiskApplier.MEMORY);
        }
    }

    @Test
    void atTheQuotaOnlyGrowthIsRefusedAlsoByAReplicaFromASnapshot() throws IOException {
        long used = leader.usage().onDisk().usedBytes();
        leader.configure(Levels.FOURTH, new DiskQuota(used, false));
        leader.snapshot();
        server.install(leader);
        List<Payload> commands =
                commands("put b 1", "put a 22", "fill x 99", "put a 2", "get a", "count x", "delete k0", "put b 1");

        List<String> replies = leader.submit(commands);

        assertThat(replies.subList(0, 3)).doesNotContain("DONE ok");
        assertThat(replies).endsWith("DONE ok", "DONE 2", "DONE 0", "DONE ok", "DONE ok");
        assertThat(server.submit(commands)).isEqualTo(replies);
        assertThat(server.usage()).isEqualTo(leader.usage());
        assertThat(server.usage().onDisk().usedBytes()).isEqualTo(used - (32 + 2 + 50) + (32 + 1 + 1));
    }

    private void setFull(boolean full) {
        synchronized (server.disk) {
            disk.full(full);
        }
        server.runTimers(DiskApplier.ROOM_CHECK);
    }

    private void startWithDamagedTables() throws IOException {
        List<StoreFile> files = server.snapshot().files();
        server.start(new ScriptedDiskMachine(), false);
        damageTables(files);
    }

    private void damageTables(List<StoreFile> files) throws IOException {
        for (StoreFile file : files.subList(0, files.size() - 1)) {
            WatchedDisk.flip(server.disk, FilePool.nameOf(file), file.size() / 2, 0);
        }
    }

    private void refill() throws IOException {
        leader.submit(commands("put b 1", "put a refilled"));
        leader.snapshot();
        server.install(leader);
    }

    private void checkRefilled() {
        assertThat(server.submit(commands("get a", "count k"))).containsExactly("DONE refilled", "DONE 10");
        assertThat(server.usage()).isEqualTo(leader.usage());
        assertThat(server.snapshot().files()).isNotEmpty();
    }

    private void askSlowly(int count) throws InterruptedException {
        IntStream.range(0, count).forEach(i -> server.ask(bytes("slow a"), Optional.empty()));
        assertThat(machine.begun.tryAcquire(count, 30, TimeUnit.SECONDS)).isTrue();
    }

    private void expectRejection() {
        expectRejection(Reason.NOT_LEADER);
    }

    private void expectRejection(Reason reason) {
        assertThat(server.client.expectMessageClass(ClientReply.Rejected.class).reason())
                .isEqualTo(reason);
    }

    private String query(String query) {
        return new String(server.query(bytes(query)), UTF_8);
    }

    private String answer() {
        return new String(
                server.client.expectMessageClass(ClientReply.Queried.class).answers()[0], UTF_8);
    }

    private static List<Payload> commands(String... texts) {
        return Stream.of(texts).map(ApplierHarness::command).toList();
    }
}
