package io.balsa.it.persistence;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Waiting;
import io.balsa.it.persistence.Account.Event;
import io.balsa.pekko.Balsa;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.stream.javadsl.Sink;
import org.h2.tools.Server;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three applications with a node each run 1,000 sharded entities and two projections. Under load, the leader is
 * killed, some entities get a second writer, and all are killed. One view is in the key-value store. The database of
 * the other is in the JVM of the test, as is a client that keeps reading the journal. A failed run leaves its folder.
 *
 * <p>In CI, {@code JournalOperationsIT} kills a node under an entity and a live query.
 */
@Tag("soak")
final class ShardedEntitiesIT {
    private static final String DATABASE = "mem:view";
    private static final String CONFLICT = "another actor has written with this persistence id";
    private static final int SECOND_WRITERS = 5;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private Banks banks;
    private ActorSystem<Void> client;

    /** The events that the client has read while they were written. */
    private final List<Row> watched = new ArrayList<>();

    private final List<Ack> acksOfSecondWriter = new ArrayList<>();
    private int conflictsOfSecondWriter;

    @Test
    void noAcknowledgedEventIsLostAndTheProjectionSeesEachOnce() throws Exception {
        System.setProperty("h2.bindAddress", "127.0.0.1");
        Server database = Server.createTcpServer("-tcpPort", "0").start();
        try (AccountView view = new AccountView("jdbc:h2:" + DATABASE);
                Banks all = new Banks(folder, "jdbc:h2:tcp://127.0.0.1:" + database.getPort() + "/" + DATABASE);
                PekkoApplications clients = new PekkoApplications(folder, 0, settingsOfClient(all))) {
            banks = all;
            client = clients.start(0);
            view.createTables(client);
            writeThroughFaults(view);
            List<Row> journal = checkedJournal();
            checkView(view, journal);
            Waiting.await(
                    "the view in the store equals the events",
                    () -> AccountDigests.equal(Row.after(0, client), client));
            assertThat(conflictsOfSecondWriter).isEqualTo(SECOND_WRITERS);
            assertThat(banks.said()).anyMatch(line -> line.contains(CONFLICT));
            assertThat(Waiting.join(Balsa.get(client).connection().admin().verify(Waiting.LIMIT)))
                    .matches(
                            compared -> compared.isSound() && compared.digests().size() == 3);
        } finally {
            database.stop();
        }
    }

    private static String settingsOfClient(Banks banks) throws Exception {
        return Account.SETTINGS
                + AccountView.SETTINGS
                + Files.readString(banks.nodes().conf());
    }

    private void writeThroughFaults(AccountView view) throws Exception {
        banks.startAll();
        Waiting.await("the first write", () -> !banks.acks().isEmpty());
        awaitProgress("after the start", view);

        String killed = banks.killLeader();
        awaitProgress("without the leader's process", view);
        banks.rejoin(killed);
        await(killed + " is back", () -> banks.isServed(killed));

        writeAsSecondWriters();

        banks.killAll();
        banks.startAll();
        Waiting.await("a write after the restart", () -> banks.isServed(killed));
        awaitProgress("after the restart of all", view);
        banks.stopWriting();
    }

    /** Waits until each account has acknowledged a further write, and the view has grown. */
    private void awaitProgress(String when, AccountView view) throws Exception {
        int projected = view.rows().size();
        awaitAcks("all accounts write " + when, Bank.ACCOUNTS, ack -> true);
        await("the view grows " + when, () -> view.rows().size() > projected);
    }

    private void awaitAcks(String what, int accounts, Predicate<Ack> counts) throws Exception {
        int earlier = banks.acks().size();
        Callable<Long> reached = () -> banks.acks().stream()
                .skip(earlier)
                .filter(counts)
                .map(Ack::account)
                .distinct()
                .count();
        await(what + ", half of them", () -> 2 * reached.call() >= accounts);
        await(what, () -> reached.call() == accounts);
    }

    /** Reads on in the journal while it waits. No read may end within an atomic write. */
    private void await(String what, Callable<Boolean> condition) throws Exception {
        Waiting.await(what, () -> {
            List<Row> news = Row.after(Row.lastOffset(watched), client);
            checkWholeWrites(news);
            watched.addAll(news);
            return condition.call();
        });
    }

    /** Each makes its sharded entity stale with one write, and writes again when that entity has overtaken it. */
    private void writeAsSecondWriters() throws Exception {
        Map<Integer, LocalAccount> writers = new HashMap<>();
        for (int account = 0; account < Bank.ACCOUNTS; account += Bank.ACCOUNTS / SECOND_WRITERS) {
            writers.put(account, new LocalAccount(client, Integer.toString(account), Account.Snapshots.NONE));
            writeAsSecond(writers.get(account), account, "second/" + account);
        }
        Map<Integer, Long> own = acksOfSecondWriter.stream().collect(toMap(Ack::account, Ack::sequenceNr));
        assertThat(own)
                .as("the second writers that were faster than their entity")
                .isNotEmpty();
        awaitAcks(
                "the entities write again",
                own.size(),
                ack -> ack.sequenceNr() > own.getOrDefault(ack.account(), Long.MAX_VALUE));
        own.keySet().forEach(account -> writeAsSecond(writers.get(account), account, "stale/" + account));
    }

    private void writeAsSecond(LocalAccount writer, int account, String name) {
        try {
            acksOfSecondWriter.add(Ack.of(account, name, Waiting.join(writer.write(name, 3))));
        } catch (CompletionException refused) {
            assertThat(refused).rootCause().hasMessageContaining(CONFLICT);
            conflictsOfSecondWriter++;
        }
    }

    private List<Row> checkedJournal() throws Exception {
        List<Ack> acks = new ArrayList<>(banks.acks());
        acks.addAll(acksOfSecondWriter);
        List<Row> journal = Row.after(0, client);
        Map<String, List<Row>> histories = byEntity(journal);
        assertThat(histories).hasSize(Bank.ACCOUNTS);
        checkWholeWrites(journal);
        assertThat(journal.stream().map(Row::offset).toList()).isSorted().doesNotHaveDuplicates();
        assertThat(journal.stream()
                        .map(Row::event)
                        .filter(event -> event.part() == 1)
                        .map(Event::write))
                .doesNotHaveDuplicates();
        histories.forEach(this::checkHistory);
        acks.forEach(ack -> checkStored(ack, histories.get(ack.persistenceId())));
        assertThat(journal.subList(0, watched.size()).equals(watched))
                .as("the client has read the final journal")
                .isTrue();
        assertThat(acks).as("recoveries from a snapshot").anyMatch(ack -> ack.replayed() > 0 && ack.replayed() < 5);
        System.out.println(acks.size() + " acknowledged writes, " + journal.size() + " events");
        return journal;
    }

    /** The parts of a write follow each other, with no other event between them. */
    private static void checkWholeWrites(List<Row> rows) {
        String write = "";
        int next = 1;
        for (Row row : rows) {
            Event event = row.event();
            write = next == 1 ? event.write() : write;
            assertThat(event.write() + " part " + event.part()).as("%s", row).isEqualTo(write + " part " + next);
            next = event.part() % event.parts() + 1;
        }
        assertThat(next).as("the next part at the end of a read, in %s", write).isOne();
    }

    /** The numbers have no gap, each writer knew exactly the earlier events, and the query by id agrees. */
    private void checkHistory(String persistenceId, List<Row> history) {
        long number = 0;
        long digest = 0;
        for (Row row : history) {
            assertThat(row.sequenceNr()).as("the number of %s", row).isEqualTo(++number);
            assertThat(row.event().digestBefore())
                    .as("the state before %s", row)
                    .isEqualTo(digest);
            digest = row.event().digestAfter();
        }
        List<Object> byId = Waiting.join(Row.journal(client)
                .currentEventsByPersistenceId(persistenceId, 1, number)
                .map(EventEnvelope::event)
                .runWith(Sink.seq(), client));
        assertThat(byId).isEqualTo(history.stream().map(Row::event).toList());
    }

    private static void checkStored(Ack ack, List<Row> history) {
        assertThat(history.size()).as("the events of %s", ack).isGreaterThanOrEqualTo((int) ack.sequenceNr());
        Event last = history.get((int) ack.sequenceNr() - 1).event();
        assertThat(last.write()).as("the write at the number of %s", ack).isEqualTo(ack.write());
        assertThat(last.digestAfter()).as("the state of %s", ack).isEqualTo(ack.digest());
    }

    /** A write that the applications have given up may still be stored, so the view may go further than the journal. */
    private static void checkView(AccountView view, List<Row> journal) throws Exception {
        long end = Row.lastOffset(journal);
        Waiting.await("the view has caught up", () -> view.hasReached(journal));
        Map<String, List<Row>> seen =
                byEntity(view.rows().stream().filter(row -> row.offset() <= end).toList());
        byEntity(journal)
                .forEach((id, history) ->
                        assertThat(seen.get(id)).as("the view of %s", id).containsExactlyElementsOf(history));
    }

    private static Map<String, List<Row>> byEntity(List<Row> rows) {
        return rows.stream().collect(groupingBy(Row::persistenceId));
    }
}
