package io.balsa.persistence;

import static io.balsa.persistence.Stages.join;

import io.balsa.persistence.machine.ImportRequests.BeginCopy;
import io.balsa.persistence.machine.ImportRequests.BeginImport;
import io.balsa.persistence.machine.ImportRequests.Copied;
import io.balsa.persistence.machine.ImportRequests.EndImport;
import io.balsa.persistence.machine.ImportRequests.ReadCopied;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.event.LoggingAdapter;

/** One attempt of an import. It copies each entity, and then compares it with the other journal again. */
final class ImportRun {
    /** Fewer than the 20 connections that the JDBC plug-in has by default. */
    private static final int ENTITIES_AT_ONCE = 16;

    private static final Duration PROGRESS_EVERY = Duration.ofSeconds(10);

    private final ActorSystem system;
    private final OtherJournal other;
    private final JournalClient client;
    private final Snapshots snapshots;
    private final Payloads payloads;
    private final LoggingAdapter log;
    private final LongAdder events = new LongAdder();

    ImportRun(ActorSystem system, OtherJournal other) {
        this.system = system;
        this.other = other;
        this.client = JournalClient.of(system);
        this.snapshots = new Snapshots(system);
        this.payloads = new Payloads(system);
        this.log = system.log();
    }

    /** Returns the newest offset of Balsa's events. */
    long run() {
        Set<String> ids = other.ids();
        boolean isFirst = join(client.submit(new BeginImport()));
        log.info("Importing {} entities from {}", ids.size(), other);
        forEach(ids, "Copied", this::copy);
        if (!other.ids().equals(ids)) {
            throw new IllegalStateException("entities were added to the other journal during the import: stop the"
                    + " application that writes there, and run the import again");
        }
        forEach(ids, "Compared", this::compare);
        long newest = join(client.submit(new EndImport(ids.size())))
                .orElseThrow(() -> new IllegalStateException("an earlier attempt has copied entities that the other"
                        + " journal does not have: call JournalImport.discard, and run the import again"));
        log.info(
                "Imported {} entities, which equal their originals, as the journal's {} import",
                ids.size(),
                isFirst ? "first" : "further");
        return newest;
    }

    private void copy(String id) {
        Copied before = join(client.submit(new BeginCopy(id)))
                .orElseThrow(() -> new IllegalStateException("it has already run on Balsa, or was erased there: import"
                        + " into an empty journal, before the application starts. If JournalImport.discard was"
                        + " interrupted, call it again"));
        if (before.digest().isEmpty()) {
            new EntityCopy(client, snapshots, id, before, events).from(other);
        }
    }

    private void compare(String id) {
        EntityDigest original = new EntityDigest();
        other.read(id, original);
        if (!join(client.read(new ReadCopied(id))).flatMap(Copied::digest).equals(Optional.of(original.text()))) {
            throw new IllegalStateException("it has changed in the other journal since it was copied: stop the"
                    + " application that writes there. Discard an unfinished first import, and run it again");
        }
    }

    /** Begins no further entity after a failure, and throws it when the others have ended. */
    private void forEach(Set<String> ids, String done, Consumer<String> work) {
        Queue<String> left = new ConcurrentLinkedQueue<>(ids);
        LongAdder ended = new LongAdder();
        Cancellable progress = system.scheduler()
                .scheduleAtFixedRate(
                        PROGRESS_EVERY,
                        PROGRESS_EVERY,
                        () -> log.info("{} {} of {} entities; {} events so far", done, ended, ids.size(), events),
                        system.dispatcher());
        try {
            join(CompletableFuture.allOf(Stream.generate(() -> payloads.apart(() -> work(left, work, ended)))
                    .limit(ENTITIES_AT_ONCE)
                    .toArray(CompletableFuture<?>[]::new)));
        } finally {
            progress.cancel();
        }
    }

    private static Void work(Queue<String> left, Consumer<String> work, LongAdder ended) {
        for (String id = left.poll(); id != null; id = left.poll()) {
            try {
                work.accept(id);
                ended.increment();
            } catch (RuntimeException failure) {
                left.clear();
                Throwable cause = Stages.causeOf(failure);
                throw new IllegalStateException("cannot import " + id + ": " + cause.getMessage(), cause);
            }
        }
        return null;
    }
}
