package io.balsa.typed.effect;

import static io.balsa.typed.protocol.EffectRequest.CONFIRMED;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.machine.KeptEffects;
import io.balsa.model.EffectReport;
import io.balsa.released.Levels;
import io.balsa.typed.protocol.EffectRequest;
import io.balsa.typed.protocol.EffectRequest.Confirm;
import io.balsa.typed.protocol.EffectRequest.Pass;
import io.balsa.typed.protocol.EffectRequest.ReadEvents;
import io.balsa.typed.protocol.EffectRequest.Register;
import io.balsa.typed.protocol.EffectRequest.RemoveReader;
import io.balsa.typed.protocol.ReaderList;
import io.balsa.typed.protocol.ReaderReply;
import io.balsa.typed.protocol.ReaderReply.Part;
import io.balsa.typed.protocol.ReaderReply.Status;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Events, their readers and the quota, on the heap and on disk. */
@ParameterizedClass
@EnumSource(Scripted.class)
final class EventsTest {
    private static final long GENERATION = 1_800_000_000_000_000L;
    private static final int MIB = 1 << 20;

    private final EffectReplica replica;

    EventsTest(Scripted kind) {
        replica = new EffectReplica(kind);
    }

    @Test
    void eventsAreKeptUntilTheSlowestReaderHasConfirmedThem() {
        replica.run("emit a; emit b");
        replica.at(40);
        replica.run("emit c");
        replica.send(new Register("quick", CONFIRMED));
        replica.send(new Register("slow", CONFIRMED));

        replica.send(new Confirm("quick", 3));
        replica.send(new Confirm("slow", 1));
        replica.restart(1);

        assertThat(positions("slow", CONFIRMED)).containsExactly(2L, 3L);
        assertThat(positions("quick", CONFIRMED)).isEmpty();
        assertThat(replica.readers().kept()).isEqualTo(2);
        assertThat(replica.readers().rows())
                .containsExactly(new ReaderList.Row("quick", 3, 0, 0), new ReaderList.Row("slow", 1, 2, 40));
    }

    @Test
    void aReaderIsToldWhenItsPositionIsRemovedOrUnknown() {
        replica.run("emit a; emit b; emit c");
        assertThat(replica.send(new Register("mail", 2))).isEqualTo(ReaderReply.of(Status.DONE, 2));

        assertThat(replica.read("mail", 1)).isEqualTo(ReaderReply.of(Status.REMOVED, 2));
        assertThat(replica.send(new Register("late", 1))).isEqualTo(ReaderReply.of(Status.REMOVED, 2));
        assertThat(replica.read("mail", 4)).isEqualTo(ReaderReply.of(Status.UNKNOWN_POSITION, 3));
        assertThat(replica.send(new Confirm("mail", Long.MAX_VALUE)).status()).isEqualTo(Status.UNKNOWN_POSITION);
        assertThat(replica.send(new Confirm("mail", 1))).isEqualTo(ReaderReply.of(Status.DONE, 2));
        assertThat(replica.read("late", 2).status()).isEqualTo(Status.NO_READER);
        assertThat(replica.send(new Confirm("late", 3)).status()).isEqualTo(Status.NO_READER);
        assertThat(positions("mail", CONFIRMED)).containsExactly(3L);
    }

    @Test
    void aNewReaderThatStoresItsPositionBeginsAtAnyTimeAndOneThatHasLostItIsRefused() {
        replica.run("emit a; emit b; emit c");
        replica.send(new Register("mail", 2));

        for (int start = 0; start < 2; start++) {
            assertThat(replica.send(new Register("database", 0))).isEqualTo(ReaderReply.of(Status.DONE, 2));
            assertThat(positions("database", 0)).containsExactly(3L);
            replica.restart(1);
        }
        replica.send(new Confirm("database", 3));
        assertThat(replica.send(new Register("database", 0)).status()).isEqualTo(Status.REMOVED);
    }

    @Test
    void aReaderGoesOnAfterUnwantedEventsAndOneThatHasLostAResultIsRefused() {
        replica.run("emit none; emit result; emit none; emit none; emit new");
        replica.send(new Register("database", 0));
        replica.send(new Pass("database", 1, 0));
        assertThat(replica.send(new Register("database", 0))).isEqualTo(ReaderReply.of(Status.DONE, 1));

        replica.send(new Pass("database", 3, 2));
        replica.send(new Pass("database", 4, 0));
        replica.tell(new EffectRequest.Stuck("database", 5, "no database"));
        replica.restart(1);

        assertThat(replica.readers().kept()).isEqualTo(1);
        assertThat(replica.send(new Register("database", 1)).status()).isEqualTo(Status.REMOVED);
        assertThat(replica.send(new Register("database", 2))).isEqualTo(ReaderReply.of(Status.DONE, 4));
        replica.send(new Confirm("database", 5));
        assertThat(replica.send(new Register("database", 4)).status()).isEqualTo(Status.REMOVED);
    }

    @Test
    void belowTheSeventhLevelNoEventIsPassed() {
        replica.atLevel(Levels.SIXTH);
        replica.run("emit a");
        replica.send(new Register("database", 0));
        byte[] before = replica.snapshot();

        replica.tell(new Pass("database", 1, 0));

        assertThat(replica.snapshot()).isEqualTo(before);
    }

    @Test
    void aReaderIsStuckUntilItConfirmsThatEvent() {
        replica.run("emit a; emit b");
        replica.send(new Register("mail", CONFIRMED));
        replica.tell(new EffectRequest.Stuck("mail", 0, "no database"));
        assertThat(replica.report().events().readers().get(0).stuckAt()).isEqualTo(1);
        replica.tell(new EffectRequest.Stuck("mail", 2, "no  mail\nserver"));
        replica.send(new Confirm("mail", 1));
        replica.at(40);
        replica.restart(1);
        assertThat(replica.report().after(2).events().readers())
                .containsExactly(new EffectReport.OfReader("mail", 1, 42, 2, "no  mail?server"));

        replica.send(new Confirm("mail", 2));
        replica.tell(new EffectRequest.Stuck("mail", 2, "late"));
        assertThat(replica.report().after(2).events().readers())
                .containsExactly(new EffectReport.OfReader("mail", 0, 0, 0, ""));
    }

    @Test
    void removingTheLastReaderFreesAllEventsAndTheLaterOnes() {
        replica.send(new Register("gone", CONFIRMED));
        replica.run("emit a");

        assertThat(replica.send(new RemoveReader("gone")).status()).isEqualTo(Status.DONE);
        assertThat(replica.send(new RemoveReader("gone")).status()).isEqualTo(Status.NO_READER);
        replica.run("emit b");
        assertThat(replica.readers()).isEqualTo(new ReaderList(2, 0, 0, List.of()));

        replica.send(new Register("next", CONFIRMED));
        replica.run("emit c");
        assertThat(positions("next", CONFIRMED)).containsExactly(3L);
    }

    @Test
    void aLargeBacklogIsDeletedInSteps() {
        IntStream.range(0, 25).forEach(each -> replica.run("emit a;".repeat(999) + "emit a"));
        long all = replica.readers().bytes();

        replica.send(new Register("mail", 25_000));

        assertThat(replica.readers().kept()).isZero();
        assertThat(replica.readers().bytes()).isEqualTo(all * 3 / 5);
        replica.idleUntil(2);
        assertThat(replica.readers().bytes()).isZero();
    }

    @Test
    void aMachineHasAtMostAHundredReaders() {
        IntStream.range(0, 100).forEach(number -> replica.send(new Register("r" + number, CONFIRMED)));

        assertThat(replica.send(new Register("more", CONFIRMED)).status()).isEqualTo(Status.TOO_MANY_READERS);
        assertThat(replica.send(new Register("r7", CONFIRMED)).status()).isEqualTo(Status.DONE);
    }

    @Test
    void aReaderWaitsUntilThereIsAnEventOrItIsRemoved() {
        replica.send(new Register("mail", CONFIRMED));
        BooleanSupplier first = readyFor(0);
        replica.run("add 1");
        assertThat(first.getAsBoolean()).isFalse();
        replica.run("emit a");
        assertThat(first.getAsBoolean()).isTrue();

        BooleanSupplier second = readyFor(1);
        assertThat(second.getAsBoolean()).isFalse();
        replica.send(new RemoveReader("mail"));
        assertThat(second.getAsBoolean()).isTrue();
    }

    /** The lost history has had the positions 2 and 3. */
    @Test
    void afterARestoreNoPositionOfTheLostHistoryIsUsedAgain() {
        KeptEffects host = replica.hosted().effects().orElseThrow();
        long session = replica.open(1000);
        replica.send(new Register("mail", CONFIRMED));
        replica.hold(session, "emit a");

        host.inGeneration(0, true);
        replica.close(session);
        replica.at(1);
        host.inGeneration(GENERATION, false);
        replica.idleUntil(5);

        assertThat(positions("mail", 0)).containsExactly(1L, GENERATION + 1);
        assertThat(positions("mail", 1)).containsExactly(GENERATION + 1);
        assertThat(replica.read("mail", 2).status()).isEqualTo(Status.UNKNOWN_POSITION);
        assertThat(replica.readers().rows().get(0).behind()).isEqualTo(2);
    }

    @Test
    void unconfirmedEventsFillTheQuotaAndAConfirmationFreesIt() {
        replica.limit(2 * MIB);
        replica.send(new Register("mail", CONFIRMED));

        long applied = IntStream.range(0, 100)
                .filter(each -> replica.run("large 50000").equals("done"))
                .count();

        assertThat(applied).isBetween(41L, 43L);
        byte[] full = replica.snapshot();
        assertThat(replica.run("emit a")).isEqualTo("QUOTA");
        assertThat(replica.snapshot()).as("after the trial").isEqualTo(full);
        assertThat(replica.run("nothing")).isEqualTo("done");
        assertThat(replica.send(new Confirm("mail", applied)).status()).isEqualTo(Status.DONE);
        assertThat(replica.run("emit a")).isEqualTo("done");
    }

    @Test
    void timersFillTheQuotaAndCanBeCancelled() {
        replica.limit(2 * MIB);
        String large = " 1000 emit " + "x".repeat(50_000);

        long applied = IntStream.range(0, 100)
                .filter(each -> replica.run("start t" + each + large).equals("done"))
                .count();

        assertThat(applied).as("a tenth beyond the quota").isBetween(45L, 47L);
        assertThat(replica.run("cancel t0; emit cancelled")).isEqualTo("done");
    }

    /** Otherwise a queue that has filled the quota could never be worked off. */
    @Test
    void aFullStateCanStillStartSomeTimersAndEmitSomeEvents() {
        replica.limit(4 * MIB);
        replica.run("start large 1000 emit " + "x".repeat(MIB));
        replica.run("add " + (replica.hosted().stored().isPresent() ? 3100 : 2100));

        assertThat(replica.run("add 1")).isEqualTo("QUOTA");
        assertThat(replica.run("start a 10 emit fired; emit claimed")).isEqualTo("done");
        replica.at(10);
        assertThat(replica.notes()).containsExactly("claimed@0", "fired@10");
    }

    @Test
    void aTimerThatStartsItselfWaitsWhileEventsFillTheQuota() {
        replica.limit(2 * MIB);
        replica.send(new Register("mail", CONFIRMED));
        replica.run("tick");

        replica.idleUntil(10_000);
        long emitted = replica.readers().newest();
        assertThat(emitted).isBetween(11L, 24L);

        replica.send(new Confirm("mail", emitted));
        replica.idleUntil(11_100);
        assertThat(replica.readers().newest()).isGreaterThan(emitted);
    }

    @Test
    void malformedRequestsAreRefusedAndChangeNothing() {
        replica.run("emit a");
        byte[] before = replica.snapshot();

        List<String> requests = List.of(
                "balsa.",
                "balsa.Register",
                "balsa.Register a",
                "balsa.Register a -2",
                "balsa.Register é 0",
                "balsa.Register a 0 0",
                "balsa.Confirm a 99999999999999999999",
                "balsa.Release 1",
                "balsa.ListReaders ",
                "balsa.Await Do {\"script\":\"emit b\"}");

        assertThat(requests)
                .allSatisfy(request -> assertThat(replica.raw(request)).startsWith("-1 is the version"));
        assertThat(replica.snapshot()).isEqualTo(before);
    }

    private BooleanSupplier readyFor(long after) {
        return replica.hosted().watchable().orElseThrow().readyFor(new ReadEvents("mail", after, 0).encode());
    }

    private List<Long> positions(String reader, long after) {
        ReaderReply reply = replica.read(reader, after);
        assertThat(reply.status()).isEqualTo(Status.DONE);
        return reply.events().stream().map(Part::position).toList();
    }
}
