package io.balsa.it.persistence;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.persistence.Account.Snapshots;
import io.balsa.it.persistence.Account.Summary;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;

/** Accounts that store tagged events until they are stopped, and note what was acknowledged. No write may fail. */
final class AccountWriters implements AutoCloseable {
    static final String TAG = "all";

    /** Without a pause, the writers take the CPU from a starting node. */
    private static final long PAUSE_MILLIS = 20;

    private static final int LARGEST_WRITE = 3;

    private final ActorSystem<?> system;
    private final List<Writer> writers;
    private final List<CompletableFuture<Void>> runs;
    private volatile boolean isStopped;

    /** Every second account saves snapshots. The others recover from their first event. */
    AccountWriters(ActorSystem<?> system, int count) {
        this.system = system;
        writers = IntStream.range(0, count)
                .mapToObj(number -> new Writer("a" + number, number % 2 == 0 ? Snapshots.NONE : Snapshots.SMALL))
                .toList();
        runs = writers.stream()
                .map(writer -> CompletableFuture.runAsync(writer::run, Thread::startVirtualThread))
                .toList();
    }

    /** Returns the number of acknowledged events of each account, or throws the failure of a write. */
    List<Long> progress() {
        runs.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
        return writers.stream().map(writer -> writer.last.sequenceNr()).toList();
    }

    /** Waits for the writes in flight. */
    void stop() {
        isStopped = true;
        runs.forEach(run -> join(run));
    }

    /** Checks, after {@link #stop}, that these rows and a recovery of each account have the acknowledged events. */
    void checkAgainst(List<Row> journal) {
        writers.forEach(writer -> writer.checkAgainst(journal));
        assertThat(journal)
                .hasSize(writers.stream()
                        .mapToInt(writer -> writer.events.size())
                        .sum());
    }

    @Override
    public void close() {
        isStopped = true;
    }

    private final class Writer {
        private final String id;
        private final Snapshots snapshots;
        private final List<String> events = new ArrayList<>();
        private volatile Summary last = new Summary(0, 0, 0, 0);

        Writer(String id, Snapshots snapshots) {
            this.id = id;
            this.snapshots = snapshots;
        }

        void run() {
            try (LocalAccount account = recover()) {
                for (int number = 0; !isStopped; number++) {
                    write(account, id + "-" + number, 1 + number % LARGEST_WRITE);
                    TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
                }
            } catch (InterruptedException interrupted) {
                throw new IllegalStateException(interrupted);
            }
        }

        private LocalAccount recover() {
            return new LocalAccount(system, Account.tagged(id, snapshots, TAG));
        }

        private void write(LocalAccount account, String name, int parts) {
            last = join(account.write(name, parts));
            for (int part = 1; part <= parts; part++) {
                events.add(describe(events.size() + 1L, name, part));
            }
        }

        void checkAgainst(List<Row> journal) {
            assertThat(journal)
                    .filteredOn(row -> row.persistenceId().equals(Account.TYPE + "|" + id))
                    .map(row -> describe(
                            row.sequenceNr(), row.event().write(), row.event().part()))
                    .isEqualTo(events);
            try (LocalAccount account = recover()) {
                Summary recovered = join(account.read());
                assertThat(recovered.sequenceNr())
                        .as("the last event of %s", id)
                        .isEqualTo(events.size());
                assertThat(recovered.digest())
                        .as("the recovered state of %s", id)
                        .isEqualTo(last.digest());
            }
        }
    }

    private static String describe(long sequenceNr, String write, int part) {
        return sequenceNr + ": part " + part + " of " + write;
    }
}
