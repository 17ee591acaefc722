package io.balsa.client;

import io.balsa.InternalApi;
import io.balsa.client.AdminFailure.Kind;
import io.balsa.model.ShardSummary;
import io.balsa.model.ShardSummary.Problem;
import io.balsa.protocol.Members;
import io.balsa.protocol.reply.AdminReply.MembersChanged;
import io.balsa.threads.Waits;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/** Changes the members of a group (§6). */
@InternalApi
public record MemberAdmin(GroupAccess group) {
    private static final String REPEAT =
            "client.sh shard list shows whether they have a leader; repeating this is safe";

    private record Attempt(GroupAnswers before, MembersChanged answer) {
        /** A leader that was just elected is ready as soon as it has committed an entry. */
        boolean foundReadyLeader() {
            return !answer.refusal().equals(Optional.of(MembersChanged.Refusal.NOT_READY));
        }

        MembersChanged accepted(Members wanted) {
            if (answer.refusal().isPresent()) {
                throw new RefusedChange(before, wanted).failure(answer);
            }
            return answer;
        }
    }

    /**
     * A change that the group has committed.
     *
     * @param inShards why a member is not yet renewed in all its shards
     */
    public record Committed(MembersChanged answer, Optional<AdminFailure> inShards) {
        public void requireWhole() {
            if (inShards.isPresent()) {
                throw inShards.get();
            }
        }
    }

    /** Completes when the change is committed. A member is renewed in its shards too. */
    public CompletionStage<Void> change(Members wanted) {
        return begin(wanted).thenAccept(Committed::requireWhole);
    }

    /** Does {@link #change}, for a caller that has a use for a change which not all shards have made. */
    public CompletionStage<Committed> begin(Members wanted) {
        if (wanted.renew().isEmpty()) {
            return commit(wanted).thenApply(answer -> new Committed(answer, Optional.empty()));
        }
        return group.answers().thenCompose(before -> {
            Stream.of(wanted.renew(), wanted.demote(), wanted.promote())
                    .flatMap(List::stream)
                    .filter(id -> !wanted.add().containsKey(id))
                    .forEach(before::requireKnown);
            return renewWithShards(wanted, new ShardVisitor(group, before));
        });
    }

    /** Asks the present leader once, for a caller whose decision must not grow old while it waits. */
    public CompletionStage<MembersChanged> offer(GroupAnswers now, Members wanted) {
        return CompletableFuture.completedFuture(now)
                .thenCompose(before -> ask(before, wanted))
                .thenApply(attempt -> attempt.accepted(wanted));
    }

    /** Returns the answers of the members after a change. */
    public CompletionStage<GroupAnswers> afterChange() {
        return new AdminFailure(
                        Kind.UNKNOWN, "the change is committed, but no member answers any more", "repeating it is safe")
                .unlessDone(group.answers());
    }

    private CompletionStage<MembersChanged> commit(Members wanted) {
        return group.repeat(
                        () -> group.awaitLeader().thenCompose(before -> ask(before, wanted)), Attempt::foundReadyLeader)
                .thenApply(last -> last.accepted(wanted));
    }

    private CompletionStage<Attempt> ask(GroupAnswers before, Members wanted) {
        return new RefusedChange(before, wanted)
                .unanswered()
                .unlessAnswered(group.nodes().changeMembers(before.leaderAddress(), sparingLeader(wanted, before)))
                .thenApply(answer -> new Attempt(before, answer));
    }

    /** A leader has not lost its folder, although it may have lost those of its shards. It keeps its vote. */
    private static Members sparingLeader(Members wanted, GroupAnswers now) {
        List<String> renew = wanted.renew().stream()
                .filter(id -> !id.equals(now.newest().node()))
                .toList();
        return new Members(
                wanted.add(), wanted.promote(), wanted.demote(), wanted.remove(), renew, wanted.withoutQuorum());
    }

    /** The shards come first, because the main group does not answer while the node is down. */
    private CompletionStage<Committed> renewWithShards(Members wanted, ShardVisitor shards) {
        AtomicBoolean asked = new AtomicBoolean();
        return shards.atOnce(
                        shard -> wanted.renew().stream().anyMatch(shard::concerns),
                        shard -> new ShardRenewal(shard.access(), wanted.renew(), () -> asked.set(true)).run())
                .handle((results, unlisted) -> unlisted == null
                        ? ShardSummary.of(results.failed().entrySet().stream()
                                .map(shard -> new Problem(
                                        shard.getKey(), shard.getValue().getMessage())))
                        : List.of(Waits.causeOf(unlisted).getMessage()))
                .thenCompose(left -> commit(wanted)
                        .handle((answer, failure) -> renewed(answer, Waits.causeOf(failure), left, asked.get())));
    }

    private static Committed renewed(MembersChanged answer, Throwable ofMain, List<String> ofShards, boolean asked) {
        if (asked && ofMain instanceof AdminFailure failure) {
            throw new AdminFailure(
                    Kind.UNKNOWN,
                    failure.getMessage() + "; its shards may have replaced the member",
                    failure.nextStep().isEmpty() ? REPEAT : failure.nextStep());
        } else if (asked && AdminFailure.isSilence(ofMain)) {
            throw new AdminFailure(Kind.UNKNOWN, ofMain.getMessage(), REPEAT);
        } else if (ofMain != null) {
            throw new CompletionException(ofMain);
        }
        return new Committed(
                answer,
                Optional.of(ofShards)
                        .filter(left -> !left.isEmpty())
                        .map(left -> new AdminFailure(
                                Kind.UNKNOWN,
                                "the member is not yet replaced in all shards: " + String.join("; ", left),
                                REPEAT)));
    }
}
