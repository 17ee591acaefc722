package io.balsa.client.delivery;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.protocol.Request;
import io.balsa.protocol.reply.ClientReply;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/** Queries that are sent and answered together. They change nothing, so their outcome is never unknown. */
final class QueryBatch extends PendingRequest {
    /** Says why the servers reject the answer to a query. */
    static final String TOO_LARGE = "its answer is larger than the largest message of the servers"
            + " (pekko.remote.artery.advanced.maximum-large-frame-size); request less at a time";

    private final Consistency consistency;
    private final List<Call> calls;
    private final LongConsumer release;
    private boolean needsLeader;

    /**
     * @param calls queries of the same kind
     * @param release receives the bytes of answered calls
     */
    QueryBatch(List<Call> calls, LongConsumer release) {
        super(calls.get(0).deadline());
        this.consistency = consistency(calls.get(0).kind());
        this.calls = calls;
        this.release = release;
    }

    @Override
    Request message() {
        byte[][] queries = calls.stream().map(Call::bytes).toArray(byte[][]::new);
        long strictest = calls.stream().mapToLong(Call::maxAgeMillis).min().orElse(Request.Query.ANY_AGE);
        return new Request.Query(consistency, strictest, isForAnyServer(), queries, Optional.empty());
    }

    @Override
    Lane lane() {
        return Lane.ofQuery(isForAnyServer());
    }

    @Override
    long bytes() {
        return calls.stream()
                .mapToLong(call -> call.bytes().length + SendQueue.ENCODING)
                .sum();
    }

    @Override
    boolean isQuery() {
        return true;
    }

    @Override
    boolean isForAnyServer() {
        return !needsLeader && Call.Kind.FOR_ANY_SERVER.contains(calls.get(0).kind());
    }

    /** Sends the queries to the leader from now on, which can answer what other servers could not. */
    @Override
    void requireLeader() {
        needsLeader = true;
    }

    @Override
    String tooLarge() {
        return TOO_LARGE;
    }

    Call.Kind kind() {
        return calls.get(0).kind();
    }

    @Override
    boolean answered(ClientReply reply) {
        if (!(reply instanceof ClientReply.Queried queried) || queried.answers().length != calls.size()) {
            return false;
        }
        release();
        for (int i = 0; i < calls.size(); i++) {
            calls.get(i).answer(new Outcome.Done<>(new Applied(queried.appliedIndex(), queried.answers()[i])));
        }
        return true;
    }

    @Override
    void refuse(Outcome.Refusal refusal, String reason) {
        end(new Outcome.Refused<>(refusal, reason));
    }

    @Override
    void giveUp(String reason) {
        end(new Outcome.Unavailable<>(reason));
    }

    @Override
    List<PendingRequest> split() {
        if (calls.size() == 1) {
            return List.of();
        }
        return calls.stream()
                .map(call -> (PendingRequest) new QueryBatch(List.of(call), release))
                .toList();
    }

    private void end(Outcome<Applied> outcome) {
        release();
        calls.forEach(call -> call.answer(outcome));
    }

    private void release() {
        release.accept(calls.stream().mapToLong(Call::cost).sum());
    }

    private static Consistency consistency(Call.Kind kind) {
        return switch (kind) {
            case LINEARIZABLE_QUERY, SHARED_QUERY -> Consistency.LINEARIZABLE;
            case LEASE_QUERY -> Consistency.LEASE;
            case STALE_QUERY, RECENT_QUERY -> Consistency.STALE;
            case COMMAND, RELEASE -> throw new IllegalArgumentException("a command is no query");
        };
    }
}
