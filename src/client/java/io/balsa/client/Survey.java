package io.balsa.client;

import io.balsa.InternalApi;
import io.balsa.protocol.reply.AdminReply.Peer;
import io.balsa.protocol.reply.AdminReply.Status;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Asks every member for its status: first the given ones, then those that the answers name.
 *
 * <p>Once one has answered, the others get only a little more time, because a dead member would otherwise cost the
 * whole timeout. A member that another one hears is alive and gets longer: a first connection to a busy server may take
 * seconds.
 */
@InternalApi
public final class Survey {
    private final Function<String, CompletionStage<Status>> ask;
    private final ConcurrentMap<String, Status> answers = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, CompletableFuture<Void>> asked = new ConcurrentHashMap<>();

    /**
     * How long to wait for the others once one member has answered.
     *
     * @param all for all members
     * @param heard after that, for members that another one hears
     */
    public record Timeouts(Duration all, Duration heard) {}

    private Survey(Function<String, CompletionStage<Status>> ask) {
        this.ask = ask;
    }

    /**
     * Asks the members.
     *
     * @param ask asks the member at an address; fails within a bounded time when it does not answer
     * @return the answers by address. Fails when no member answers; with a refusal if there was one, because it says
     *     more than a timeout
     */
    public static CompletionStage<Map<String, Status>> take(
            Function<String, CompletionStage<Status>> ask,
            Collection<String> addresses,
            Timeouts timeout,
            Timers timers) {
        Survey survey = new Survey(ask);
        return survey.anyOf(addresses)
                .thenCompose(first -> settled(survey.all(), timeout.all(), timers))
                .thenCompose(firstRound -> settled(survey.named(Survey::isHeard), timeout.heard(), timers))
                .thenApply(done -> Collections.unmodifiableMap(new TreeMap<>(survey.answers)));
    }

    /** Returns the status with the newest term. Prefers the leader's, then one that names the leader. */
    public static Status newest(Collection<Status> answers) {
        return answers.stream()
                .max(Comparator.comparingLong(Status::term)
                        .thenComparing(Survey::leads)
                        .thenComparing(status -> status.leader().isPresent()))
                .orElseThrow();
    }

    public static boolean leads(Status status) {
        return status.role().equals("Leader");
    }

    /** Returns whether the member that has answered hears this one. */
    public static boolean isHeard(Peer peer) {
        return !List.of(Peer.QUIET, Peer.SET_BACK).contains(peer.state());
    }

    /** Returns whether the member that has answered and this one hear each other. */
    public static boolean worksBothWays(Peer peer) {
        return isHeard(peer) && !peer.state().equals(Peer.DEAF);
    }

    private CompletableFuture<Status> anyOf(Collection<String> addresses) {
        CompletableFuture<Status> first = new CompletableFuture<>();
        CompletableFuture<?>[] all = addresses.stream()
                .map(address -> asking(address).thenRun(() -> first.complete(answers.get(address))))
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture<Void> none = CompletableFuture.allOf(all)
                .exceptionallyCompose(failed -> CompletableFuture.failedFuture(reason(all, failed)));
        return CompletableFuture.anyOf(first, none).thenApply(done -> first.join());
    }

    private static Throwable reason(CompletableFuture<?>[] answers, Throwable otherwise) {
        return Arrays.stream(answers)
                .map(answer -> answer.handle((none, failure) -> failure).join())
                .filter(failure -> failure != null && failure.getCause() instanceof RefusedException)
                .findFirst()
                .orElse(otherwise)
                .getCause();
    }

    /** Returns the answers of all members that were asked before or that an answer names. */
    private List<CompletableFuture<Void>> all() {
        return Stream.concat(named(peer -> true).stream(), asked.values().stream())
                .distinct()
                .toList();
    }

    /** Returns the answers of members that other answers name. Asks those that were not asked before. */
    private List<CompletableFuture<Void>> named(Predicate<Peer> which) {
        return answers.values().stream()
                .flatMap(status -> status.peers().stream())
                .filter(which)
                .map(Peer::address)
                .distinct()
                .map(this::asking)
                .toList();
    }

    /** Completes when all of these have answered or failed, or after the limit. */
    private static CompletableFuture<Void> settled(
            Collection<CompletableFuture<Void>> questions, Duration limit, Timers timers) {
        CompletableFuture<?>[] all = questions.stream()
                .map(answer -> answer.exceptionally(silent -> null))
                .toArray(CompletableFuture<?>[]::new);
        return timers.completeAfter(CompletableFuture.allOf(all), null, limit);
    }

    private CompletableFuture<Void> asking(String address) {
        return asked.computeIfAbsent(
                address,
                newAddress -> ask.apply(newAddress)
                        .thenAccept(status -> answers.put(newAddress, status))
                        .toCompletableFuture());
    }
}
