package io.balsa.show.diagnosis;

import io.balsa.InternalApi;
import io.balsa.client.UnavailableException;
import io.balsa.model.Advice;
import io.balsa.protocol.reply.AdminReply.Replica;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.protocol.reply.Digests;
import io.balsa.protocol.reply.MachineVersion;
import io.balsa.protocol.reply.StoreStatus;
import io.balsa.show.ClusterView;
import io.balsa.show.machine.ReaderAnswers;
import io.balsa.threads.Waits;
import io.balsa.typed.Readers;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.LongStream;

/** Finds the readers of events that have gone, long before their events fill the quota. */
@InternalApi
public final class ReaderChecks {
    private static final Duration LONGEST_LAG = Duration.ofHours(1);

    /** The events of one machine may take one such part of the quota. */
    private static final int PARTS_OF_QUOTA = 10;

    /** With these findings a query would wait for its whole timeout. */
    private static final Set<Finding.Kind> WITHOUT_ANSWERS = Set.of(
            Finding.Kind.NO_QUORUM, Finding.Kind.POISON_COMMAND, Finding.Kind.MACHINES_DIFFER, Finding.Kind.STALLED);

    private ReaderChecks() {}

    /**
     * Asks each machine that has versions, if there is a leader. One that has no events is left out.
     *
     * @param readers lists the readers of a machine; of the main one for no name
     */
    public static CompletionStage<Diagnosis> addTo(
            Diagnosis diagnosis, Function<Optional<String>, CompletionStage<Readers>> readers) {
        CompletionStage<Diagnosis> all = CompletableFuture.completedFuture(diagnosis);
        Optional<Replica> leader =
                diagnosis.view().flatMap(ClusterView::leading).flatMap(Status::replica);
        if (diagnosis.findings().stream().map(Finding::kind).anyMatch(WITHOUT_ANSWERS::contains)) {
            return all;
        }
        for (MachineVersion version : leader.map(Replica::versions).orElse(List.of())) {
            Optional<String> machine = Optional.of(version.machine()).filter(name -> !name.equals(Digests.MAIN));
            CompletionStage<List<Finding>> found = readers.apply(machine)
                    .thenApply(list ->
                            check(diagnosis.view().orElseThrow().group(), machine, list, quota(leader.orElseThrow())))
                    .exceptionally(ReaderChecks::unlessAnswered);
            all = all.thenCombine(found, Diagnosis::with);
        }
        return all;
    }

    /** The status does not say which of the two quotas a machine counts towards. */
    private static long quota(Replica replica) {
        return LongStream.of(
                        replica.quotaBytes(),
                        replica.store().map(StoreStatus::quotaBytes).orElse(0L))
                .filter(bytes -> bytes > 0)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    static List<Finding> check(String group, Optional<String> machine, Readers list, long quota) {
        boolean isLarge = list.bytes() >= quota / PARTS_OF_QUOTA;
        String option = machine.map(name -> " --machine " + name).orElse("");
        String kept = machine.orElse("the main state machine") + " keeps " + list.kept() + " events in " + list.bytes()
                + " bytes";
        if (list.readers().isEmpty()) {
            return isLarge && list.kept() > 0
                    ? List.of(finding(
                            kept + ", and has no reader",
                            ReaderAnswers.WITHOUT_READER + " (" + Advice.command(group, "readers" + option) + ")"))
                    : List.of();
        }
        long most =
                list.readers().stream().mapToLong(Readers.Reader::behind).max().orElseThrow();
        return list.readers().stream()
                .filter(one -> one.behind() > 0)
                .filter(one -> one.lag().compareTo(LONGEST_LAG) >= 0 || (isLarge && one.behind() == most))
                .sorted(Comparator.comparingLong(Readers.Reader::confirmed))
                .map(one -> finding(
                        "the reader " + one.name() + " is " + one.behind() + " events and "
                                + one.lag().toSeconds() + " s behind; " + kept,
                        "start it, or if it has gone for good: "
                                + Advice.command(group, "readers remove " + one.name() + option)))
                .toList();
    }

    private static Finding finding(String what, String next) {
        return Finding.of(Finding.Kind.READER_BEHIND, "cluster", what, next);
    }

    private static List<Finding> unlessAnswered(Throwable failure) {
        return Waits.causeOf(failure) instanceof UnavailableException silence
                ? List.of(Finding.of(
                        Finding.Kind.NO_ANSWER,
                        "cluster",
                        "the readers were not examined: " + silence.getMessage(),
                        "try again"))
                : List.of();
    }
}
