package io.balsa.persistence;

import static io.balsa.persistence.Stages.join;

import io.balsa.persistence.OtherJournal.Witness;
import io.balsa.persistence.machine.ImportRequests;
import io.balsa.persistence.machine.ImportRequests.BeginCopy;
import io.balsa.persistence.machine.ImportRequests.BeginImport;
import io.balsa.persistence.machine.ImportRequests.Copied;
import io.balsa.persistence.machine.ImportRequests.EndCopy;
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

/**
 * One attempt of an import. It checks that the other journal is complete, copies each entity, and then compares the
 * copy with what the other plug-in reads.
 */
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
    private boolean hasEndedOldOffsets;

    ImportRun(ActorSystem system, OtherJournal other) {
        this.system = system;
        this.other = other;
        this.client = JournalClient.of(system);
        this.snapshots = new Snapshots(system);
        this.payloads = new Payloads(system);
        this.log = system.log();
    }

    /** Returns the newest offset of Balsa's events. */
    long run(SnapshotCoverage coverage) {
        Set<String> ids = other.ids();
        boolean isFirst = join(client.submit(new BeginImport()));
        boolean keepsOffsets = isFirst && other.hasOffsets();
        log.info("Importing {} entities from {}", ids.size(), other);
        forEach(ids, "Checked", id -> coverage.add(id, other));
        coverage.require();
        forEach(ids, "Copied", id -> copy(id, isFirst));
        if (!other.ids().equals(ids)) {
            throw new IllegalStateException("entities were added to the other journal during the import: stop the"
                    + " application that writes there, and run the import again");
        }
        log.info("Comparing the copy with what the other plug-in reads");
        Witness witness = other.witness();
        forEach(ids, "Compared", id -> compare(id, witness, keepsOffsets));
        long newest = end(ids.size(), keepsOffsets);
        log.info(
                "Imported {} entities, which equal their originals, as the journal's {} import",
                ids.size(),
                isFirst ? "first" : "further");
        return newest;
    }

    private long end(long entities, boolean keepsOffsets) {
        if (keepsOffsets) {
            join(client.submit(new BeginCopy(ImportRequests.OLD_OFFSETS)));
            join(client.submit(new EndCopy(ImportRequests.OLD_OFFSETS, ImportRequests.VALID)));
        }
        return join(client.submit(new EndImport(keepsOffsets ? entities + 1 : entities)))
                .orElseThrow(() -> new IllegalStateException("an earlier attempt has copied entities that the other"
                        + " journal does not have: call JournalImport.discard, and run the import again"));
    }

    private void copy(String id, boolean isFirst) {
        Copied before = join(client.submit(new BeginCopy(id)))
                .orElseThrow(() -> new IllegalStateException("it has already run on Balsa, or was erased there: import"
                        + " into an empty journal, before the application starts. If JournalImport.discard was"
                        + " interrupted, call it again"));
        if (before.digest().isEmpty()) {
            if (!isFirst) {
                endOldOffsets();
            }
            new EntityCopy(client, snapshots, id, before, events).from(other);
        }
    }

    /** A projection with a later offset of the other journal has read entities that now get new offsets. */
    private synchronized void endOldOffsets() {
        if (!hasEndedOldOffsets) {
            join(client.submit(new EndCopy(ImportRequests.OLD_OFFSETS, "")));
            hasEndedOldOffsets = true;
        }
    }

    /** An entity that has run on Balsa since an earlier import was compared then, and only must not have changed. */
    private void compare(String id, Witness witness, boolean withOffsets) {
        String copied = join(client.read(new ReadCopied(id)))
                .flatMap(Copied::digest)
                .orElseThrow(() -> new IllegalStateException("its copy was discarded meanwhile: run the import again"));
        EntityObservation copy = new EntityObservation(withOffsets);
        EntityCopy.readBack(client, snapshots, id, copy);
        if (!withOffsets && !copy.digest().equals(copied)) {
            requireUnchanged(id, copied);
            return;
        }
        EntityObservation original = new EntityObservation(withOffsets);
        witness.read(id, other.tagging(original));
        Optional<String> difference = copy.firstDifference(original);
        if (difference.isPresent()) {
            requireUnchanged(id, copied);
            throw new IllegalStateException("the other plug-in reads other " + difference.get() + " than the import"
                    + " has copied: check the entity's rows and the plug-in's settings. Discard an unfinished first"
                    + " import, and run it again");
        }
    }

    private void requireUnchanged(String id, String copied) {
        EntityDigest original = new EntityDigest();
        other.read(id, other.tagging(original));
        if (!original.text().equals(copied)) {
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
