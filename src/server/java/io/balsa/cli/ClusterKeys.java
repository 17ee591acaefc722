package io.balsa.cli;

import static io.balsa.cli.failure.Blocking.await;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.cli.bulk.RemoteKeys;
import io.balsa.cli.cluster.Cluster;
import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.client.PerShard;
import io.balsa.client.RefusedException;
import io.balsa.client.delivery.Freshness;
import io.balsa.client.delivery.Outcome;
import io.balsa.kv.KvCommand;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.model.Advice;
import io.balsa.model.ShardSet;
import io.balsa.threads.Waits;
import io.balsa.trace.EventDetails.Sent;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The keys of the cluster that the command line names. It counts the writes that were sent and confirmed. */
final class ClusterKeys implements RemoteKeys {
    private final ClientMain client;
    private final Cluster cluster;
    private final Optional<PerShard<RemoteKeys>> ofSet;

    /** The shards of a set count in the object of that set. */
    private final ClusterKeys counts;

    private boolean hasKeyValues;
    private long sent;
    private long confirmed;

    ClusterKeys(ClientMain client) {
        this.client = client;
        this.cluster = client.cluster();
        this.counts = this;
        this.ofSet = client.namedSet().map(any -> client.groups().map(shard -> new ClusterKeys(this, shard)));
    }

    private ClusterKeys(ClusterKeys set, Cluster shard) {
        this.client = set.client;
        this.cluster = shard;
        this.counts = set;
        this.ofSet = Optional.empty();
    }

    @Override
    public PerShard<RemoteKeys> shards() {
        return ofSet.orElseGet(RemoteKeys.super::shards);
    }

    @Override
    public KvReply.Listing list(KvQuery.ScanWithExpiry query) {
        if (!counts.hasKeyValues) {
            cluster.requireKeyValues();
            counts.hasKeyValues = true;
        }
        Applied answer = await(ScanVerb.storeOf(cluster, Freshness.of(Consistency.LINEARIZABLE))
                .ask(query.encode()));
        return KeyValueVerbs.decoded(KeyValueVerbs.reply(answer.reply())::listing);
    }

    @Override
    public Sent submit(KvCommand command, int writes) {
        CompletionStage<Applied> applied = cluster.submit(command.encode());
        counts.sent += writes;
        return () -> {
            if (await(applied.handle((done, failure) -> isTooLarge(failure)))) {
                counts.sent -= writes;
                return Result.TOO_LARGE;
            }
            KvReply.Status status = KeyValueVerbs.reply(await(applied).reply()).status();
            if (status == KvReply.Status.MISMATCH) {
                return Result.MISMATCH;
            }
            KeyValueVerbs.check(client, new LinkedHashMap<>(), status);
            counts.confirmed += writes;
            return Result.DONE;
        };
    }

    private static boolean isTooLarge(Throwable failure) {
        Throwable cause = Waits.causeOf(failure);
        return cause instanceof RefusedException refused && refused.refusal() == Outcome.Refusal.TOO_LARGE;
    }

    @Override
    public int maxCommandBytes() {
        return cluster.maxCommandBytes();
    }

    @Override
    public Optional<String> shard() {
        return client.namedGroup().filter(ShardSet::mayBeShard);
    }

    /** Adds to a failure how far the work has come. After a write was sent, "nothing was done" is not true. */
    Failure withState(Failure failure) {
        boolean mayNotWrite = confirmed == 0 && failure.exitCode() == ClientExitCode.CONFIGURATION;
        if (sent == 0 || mayNotWrite) {
            return failure;
        }
        ClientExitCode code =
                failure.exitCode() == ClientExitCode.UNAVAILABLE ? ClientExitCode.OUTCOME_UNKNOWN : failure.exitCode();
        Advice first = switch (code) {
            case OUTCOME_UNKNOWN -> Advice.run("status shows which nodes answer");
            case FULL -> Advice.of("make room");
            default -> failure.hint();
        };
        return new Failure(
                code,
                "stopped after " + confirmed + " keys, and up to " + (sent - confirmed) + " more may be done: "
                        + failure.getMessage(),
                first.and(Advice.of("then repeat this command, which does the rest")));
    }
}
