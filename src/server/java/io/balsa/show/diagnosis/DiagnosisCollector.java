package io.balsa.show.diagnosis;

import io.balsa.InternalApi;
import io.balsa.client.RefusedException;
import io.balsa.client.Survey;
import io.balsa.protocol.reply.AdminReply.Condition;
import io.balsa.protocol.reply.AdminReply.Peer;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.protocol.reply.ShardStatus;
import io.balsa.threads.TimerThread;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Asks every given member, and then those that the answers name. Until one has answered, it waits as long as a request
 * may take; after that, each of the others gets the same limited time. A member that another one hears is alive, and
 * gets five times as long: on an overloaded machine a first connection takes seconds.
 *
 * <p>A member that stays silent is down only if no other one has heard it meanwhile, and its port is closed.
 */
@InternalApi
public final class DiagnosisCollector {
    /** How long a member may usually take to answer after another one has answered. */
    public static final Duration TIMEOUT = Duration.ofSeconds(2);

    private static final int MORE_IF_HEARD = 4;

    private final Questions questions;
    private final Duration timeout;
    private final LongSupplier clock;
    private final Executor blocking;
    private final Set<String> heard = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> answered = new CompletableFuture<>();

    /**
     * The requests to a single server. A stage fails within a bounded time when there is no answer.
     *
     * @param listens whether the port of an address accepts a connection; it may block for a second
     */
    public record Questions(
            Function<String, CompletionStage<Status>> status,
            Function<String, CompletionStage<Condition>> condition,
            Predicate<String> listens) {}

    private record Reply(Optional<Status> status, Optional<String> refusal) {
        static final Reply NONE = new Reply(Optional.empty(), Optional.empty());
    }

    /**
     * @param timeout how long a server may take to answer after another one has answered
     * @param clock the wall clock of this machine, ms
     * @param blocking runs the checks of ports
     */
    public DiagnosisCollector(Questions questions, Duration timeout, LongSupplier clock, Executor blocking) {
        this.questions = questions;
        this.timeout = timeout;
        this.clock = clock;
        this.blocking = blocking;
    }

    /**
     * Returns the diagnosis; the stage does not fail.
     *
     * @param members addresses by id, or by the address itself
     */
    public CompletionStage<Diagnosis> examine(SortedMap<String, String> members, Thresholds thresholds) {
        long begun = clock.getAsLong();
        return all(members.values())
                .thenCompose(probeResults -> all(unasked(probeResults)).thenApply(more -> {
                    probeResults.putAll(more);
                    return probeResults;
                }))
                .thenCompose(probeResults -> living(probeResults.values(), begun)
                        .thenApply(living -> Diagnosis.of(members, probeResults, living, thresholds)))
                .thenCompose(new StallCheck(questions.status(), timeout)::addTo);
    }

    /** Looks for signs of life of the addresses that have not answered. */
    private CompletionStage<Map<String, SignOfLife>> living(Collection<ProbeResult> probeResults, long begun) {
        List<String> silent = probeResults.stream()
                .filter(probe -> !probe.answers() && probe.refusal().isEmpty())
                .map(ProbeResult::address)
                .toList();
        if (silent.isEmpty()) {
            return CompletableFuture.completedFuture(Map.of());
        }
        Map<String, SignOfLife> living = new ConcurrentHashMap<>();
        long millis = clock.getAsLong() - begun;
        CompletableFuture<?>[] askedAgain = probeResults.stream()
                .filter(ProbeResult::answers)
                .map(probe -> questions.status().apply(probe.address()))
                .map(answer -> answer.thenAccept(status -> noteHeardWithin(millis, status, living))
                        .exceptionally(silence -> null)
                        .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(askedAgain).thenApplyAsync(done -> withListening(silent, living), blocking);
    }

    private Map<String, SignOfLife> withListening(List<String> silent, Map<String, SignOfLife> living) {
        living.keySet().retainAll(silent);
        silent.stream()
                .filter(address ->
                        !living.containsKey(address) && questions.listens().test(address))
                .forEach(address -> living.put(address, SignOfLife.LISTENING));
        return living;
    }

    private static void noteHeardWithin(long millis, Status status, Map<String, SignOfLife> living) {
        status.peers().stream()
                .filter(peer -> peer.lastContactMs() >= 0 && peer.lastContactMs() < millis)
                .forEach(peer -> living.put(peer.address(), SignOfLife.HEARD));
    }

    private static List<String> unasked(Map<String, ProbeResult> probeResults) {
        return probeResults.values().stream()
                .flatMap(probe -> probe.status().stream())
                .flatMap(status -> status.peers().stream())
                .map(Peer::address)
                .filter(address -> !probeResults.containsKey(address))
                .distinct()
                .toList();
    }

    private CompletableFuture<SortedMap<String, ProbeResult>> all(Collection<String> addresses) {
        List<CompletableFuture<ProbeResult>> asked =
                addresses.stream().distinct().map(this::probe).toList();
        return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> {
                    SortedMap<String, ProbeResult> probeResults = new TreeMap<>();
                    asked.forEach(probe -> probeResults.put(probe.join().address(), probe.join()));
                    return probeResults;
                });
    }

    private CompletableFuture<ProbeResult> probe(String address) {
        long asked = clock.getAsLong();
        CompletableFuture<Reply> reply = questions
                .status()
                .apply(address)
                .handle((status, failure) -> noted(new Reply(Optional.ofNullable(status), refusal(failure))))
                .toCompletableFuture();
        CompletableFuture<Optional<ProbeResult.Timed>> condition = questions
                .condition()
                .apply(address)
                .thenApply(report -> Optional.of(new ProbeResult.Timed(report, asked, clock.getAsLong())))
                .exceptionally(silent -> Optional.empty())
                .toCompletableFuture();
        Future<?> _ = reply.thenAccept(said -> said.status()
                .filter(status -> status.role().equals(ShardStatus.ABSENT))
                .ifPresent(noServer -> condition.complete(Optional.empty())));
        return limited(address, reply, Reply.NONE)
                .thenCombine(
                        limited(address, condition, Optional.empty()),
                        (said, timed) -> new ProbeResult(address, said.status(), said.refusal(), timed));
    }

    private Reply noted(Reply reply) {
        reply.status().stream()
                .flatMap(status -> status.peers().stream())
                .filter(Survey::isHeard)
                .forEach(peer -> heard.add(peer.address()));
        if (!reply.equals(Reply.NONE)) {
            answered.complete(null);
        }
        return reply;
    }

    private <T> CompletableFuture<T> limited(String address, CompletableFuture<T> answer, T otherwise) {
        CompletableFuture<T> late = answered.thenCompose(
                        first -> TimerThread.completeAfter(answer.copy(), otherwise, timeout))
                .thenCompose(soFar -> heard.contains(address)
                        ? TimerThread.completeAfter(answer.copy(), otherwise, timeout.multipliedBy(MORE_IF_HEARD))
                        : CompletableFuture.completedFuture(soFar));
        return answer.applyToEither(late, either -> either);
    }

    private static Optional<String> refusal(Throwable failure) {
        Throwable cause = Waits.causeOf(failure);
        return cause instanceof RefusedException ? Optional.of(cause.getMessage()) : Optional.empty();
    }
}
