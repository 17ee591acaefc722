package io.balsa.it.longrun;

import com.typesafe.config.ConfigFactory;
import io.balsa.cli.InProcessClient;
import io.balsa.client.Admin;
import io.balsa.client.BalsaClient;
import io.balsa.client.ClusterStatus;
import io.balsa.client.ClusterStatus.Member;
import io.balsa.client.Connection;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.UnavailableException;
import io.balsa.client.Verification;
import io.balsa.history.BrokenPromise;
import io.balsa.it.fixture.ClientKind;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.protocol.reply.Alarm;
import io.balsa.protocol.reply.ShardStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Does what the manual tells an operator to do, and repeats a request while it is unavailable or unknown. */
final class Operator implements AutoCloseable {
    /** The exit codes of {@code client.sh} for these two outcomes, and for a member that has not caught up yet. */
    private static final Set<Integer> TRY_AGAIN = Set.of(3, 4, 7);

    private final FiveNodes nodes;
    private final Vigil vigil;
    private final Connection connection;
    private final Admin admin;
    private final OldReplicas oldReplicas;
    private final Set<String> drained = new TreeSet<>();

    Operator(FiveNodes nodes, Vigil vigil) {
        this.nodes = nodes;
        this.vigil = vigil;
        this.connection = nodes.connect(ClientKind.ACTOR, ConfigFactory.parseString("raft.client.timeout = 10 s"));
        this.admin = connection.admin();
        this.oldReplicas = new OldReplicas(nodes);
    }

    Optional<String> leader() {
        return Waiting.served(admin::status).leader();
    }

    void demote(String id) throws Exception {
        repeat("the demotion of " + id, () -> admin.demote(id));
    }

    void promote(String id) throws Exception {
        repeat("the promotion of " + id, () -> admin.promote(id));
    }

    void add(String id) throws Exception {
        repeat("the addition of " + id, () -> admin.add(id, nodes.endpoint(id)));
    }

    /** A leader of 1.0.0 or earlier refuses the repetition of a removal. */
    void remove(String id) throws Exception {
        if (nodes.shards().isPresent()) {
            beginDrain(id);
            awaitSound();
        }
        repeat(
                "the removal of " + id,
                () -> admin.remove(id)
                        .exceptionallyCompose(failure -> admin.status().thenAccept(status -> {
                            if (!(cause(failure) instanceof RefusedException)
                                    || status.member(id).isPresent()) {
                                throw new CompletionException(cause(failure));
                            }
                        })));
    }

    /** Returns when the cluster has the plan. */
    void beginDrain(String id) throws Exception {
        vigil.await("the drain of " + id, () -> tryVerb("shard", "drain", "--no-wait", id));
        drained.add(id);
    }

    /** Returns when the cluster has the plan. */
    void beginBalance() throws Exception {
        String[] line = Stream.concat(
                        Stream.of("shard", "balance", "--no-wait"),
                        drained.stream().map("--include="::concat))
                .toArray(String[]::new);
        vigil.await("the balance", () -> tryVerb(line));
        drained.clear();
    }

    /** Where an old copy was a minority, the shard's leader has taken its vote away, and asks for this. */
    void replaceInShardsIfSetBack() throws Exception {
        awaitSound("a sound main group", admin, FiveNodes.ALL);
        for (BalsaClient shard : nodes.shardsOf(connection)) {
            vigil.await(
                    "no replica that is set back",
                    () -> attempt(
                            shard.admin().status(),
                            status -> status.leader()
                                    .map(leader -> attempt(
                                            shard.admin().nodes().status(address(leader)), this::replaceSetBack))
                                    .orElse(List.of("no leader"))));
        }
    }

    private List<String> replaceSetBack(Status leader) {
        return leader.peers().stream()
                .filter(peer -> peer.state().equals(AdminReply.Peer.SET_BACK))
                .flatMap(peer -> tryVerb("--group", leader.group(), "member", "replace", peer.node()).stream())
                .toList();
    }

    boolean isBalanced() {
        return drained.isEmpty();
    }

    void replace(String id) throws Exception {
        vigil.await("the replacement of " + id, () -> tryVerb("member", "replace", id));
        promote(id);
    }

    boolean triesTransfer(String id) {
        return attempt(admin.transferLeadership(id), done -> List.of()).isEmpty();
    }

    void transfer(String id) throws Exception {
        repeat("the transfer to " + id, () -> admin.transferLeadership(id));
    }

    /** Runs a verb of {@code client.sh}, and returns nothing, or why it is worth another attempt. */
    List<String> tryVerb(String... words) {
        Stream<String> options = Stream.of("--config", nodes.clientConf().toString(), "--timeout", "20s");
        String[] line = Stream.concat(options, Stream.of(words)).toArray(String[]::new);
        InProcessClient.Ended ended = InProcessClient.run(Shell.HOME, line);
        if (ended.code() != 0 && !TRY_AGAIN.contains(ended.code())) {
            throw new AssertionError(List.of(words) + " has ended with code " + ended.code() + ": " + ended.err());
        }
        return ended.code() == 0 ? List.of() : List.of(ended.err());
    }

    /**
     * Waits until all five nodes vote, have no alarm, and have applied what any of them has at the first answer.
     * Then waits for the end of all moves, and for the same in each shard. The alarm {@code folder-kept} counts only at
     * the end, because a folder can be compared only with a shard that is at rest.
     */
    void awaitSound() throws Exception {
        awaitSound("a sound cluster", admin, FiveNodes.ALL);
        List<BalsaClient> shards = nodes.shardsOf(connection);
        List<ShardStatus> layout = shards.isEmpty() ? List.of() : awaitRest();
        for (int i = 0; i < shards.size(); i++) {
            awaitSound(
                    "a sound " + layout.get(i).group(),
                    shards.get(i).admin(),
                    layout.get(i).nodes());
        }
        vigil.await(
                "the deletion of old replicas",
                () -> layout.stream().flatMap(oldReplicas::surplus).toList());
        for (String id : FiveNodes.ALL) {
            removeKeptFolders(id, layout);
        }
        nodes.forgetFullDisks();
    }

    private void removeKeptFolders(String id, List<ShardStatus> layout) throws Exception {
        for (ShardStatus shard : layout) {
            for (Path folder : oldReplicas.kept(id, shard)) {
                awaitAlarmOfKeptFolder(id, true);
                oldReplicas.checkAndRemove(folder, shard);
            }
        }
        awaitAlarmOfKeptFolder(id, false);
    }

    private void awaitAlarmOfKeptFolder(String id, boolean raised) throws Exception {
        Predicate<Status> isSo = status -> status.alarms().stream().anyMatch(Operator::isOfKeptFolder) == raised;
        vigil.await((raised ? "the alarm " : "the end of the alarm ") + Alarm.FOLDER_KEPT, () -> {
            nodes.restartAfterFullDisks();
            return attempt(statusOf(id), own -> isSo.test(own) ? List.of() : List.of(id));
        });
    }

    private static boolean isOfKeptFolder(Alarm alarm) {
        return alarm.name().equals(Alarm.FOLDER_KEPT);
    }

    int removedFolders() {
        return oldReplicas.removed();
    }

    private void awaitSound(String what, Admin group, List<String> voters) throws Exception {
        long[] target = {-1};
        vigil.await(what, () -> {
            nodes.restartAfterFullDisks();
            return attempt(group.status(), status -> {
                target[0] = target[0] < 0 ? newestApplied(status) : target[0];
                return flaws(status, voters, target[0]);
            });
        });
    }

    private List<ShardStatus> awaitRest() throws Exception {
        AtomicReference<List<ShardStatus>> last = new AtomicReference<>();
        vigil.await("shards at rest", () -> {
            nodes.restartAfterFullDisks();
            return attempt(shardList(FiveNodes.STEADY.get(0)), list -> {
                last.set(list.shards());
                return list.shards().stream()
                        .filter(shard -> !shard.state().equals(ShardStatus.SETTLED)
                                || shard.leader().isEmpty()
                                || !shard.missing().isEmpty()
                                || !shard.nodes().equals(shard.wanted()))
                        .map(ShardStatus::toString)
                        .toList();
            });
        });
        return last.get();
    }

    private CompletionStage<AdminReply.ShardList> shardList(String id) {
        return admin.nodes().ask(address(id), AdminQuestion.Plain.SHARDS, AdminReply.ShardList.class);
    }

    /** A cluster uses a format level only when each node has told its version. */
    void awaitFormats(int level) throws Exception {
        Predicate<Status> isRaised = status ->
                status.formats().filter(levels -> levels.cluster() >= level).isPresent();
        for (String id : FiveNodes.ALL) {
            vigil.await(
                    "format level " + level,
                    () -> attempt(statusOf(id), own -> isRaised.test(own) ? List.of() : List.of(id)));
        }
    }

    private CompletionStage<Status> statusOf(String id) {
        return admin.nodes().status(address(id));
    }

    private String address(String id) {
        return "pekko://raft@" + nodes.endpoint(id) + "/user/raft";
    }

    private static long newestApplied(ClusterStatus status) {
        return status.members().stream()
                .map(Member::appliedIndex)
                .flatMapToLong(OptionalLong::stream)
                .max()
                .orElse(0);
    }

    private static List<String> flaws(ClusterStatus status, List<String> voters, long applied) {
        List<String> flaws = new ArrayList<>(status.leader().isPresent() ? List.of() : List.of("no leader"));
        for (String id : voters) {
            Optional<Member> member = status.member(id);
            if (member.filter(one -> isSound(one, applied)).isEmpty()) {
                flaws.add(id + " is not a sound voter at " + applied + ": " + member);
            }
        }
        return flaws;
    }

    private static boolean isSound(Member member, long applied) {
        return member.voter()
                && member.appliedIndex().orElse(-1) >= applied
                && member.alarms().stream().allMatch(Operator::isOfKeptFolder);
    }

    void compareReplicas() throws Exception {
        for (BalsaClient group : Stream.concat(Stream.of(connection), nodes.shardsOf(connection).stream())
                .toList()) {
            vigil.await(
                    "digests of all nodes",
                    () -> attempt(group.admin().verify(Duration.ofSeconds(30)), Operator::omitted));
        }
    }

    private static List<String> omitted(Verification compared) {
        if (!compared.isSound()) {
            throw new BrokenPromise("Replicas are equal and whole", compared.toString());
        }
        return List.copyOf(compared.omitted().keySet());
    }

    /** Returns what each node says about itself, for the report of a failure. */
    String statusOfAll() {
        List<CompletionStage<String>> answers = FiveNodes.ALL.stream()
                .map(id -> statusOf(id)
                        .handle((status, failure) -> id + ": " + (failure == null ? status : failure) + "\n"))
                .toList();
        return String.join("", answers.stream().map(Waiting::join).toList());
    }

    private void repeat(String what, Supplier<CompletionStage<Void>> request) throws Exception {
        vigil.await(what, () -> attempt(request.get(), done -> List.of()));
    }

    /** Returns what is missing in the answer, or why there is none. */
    private static <T> List<String> attempt(CompletionStage<T> request, Function<T, List<String>> missing) {
        try {
            return missing.apply(Waiting.join(request));
        } catch (CompletionException failed) {
            if (cause(failed) instanceof UnavailableException || cause(failed) instanceof OutcomeUnknownException) {
                return List.of(cause(failed).toString());
            }
            throw failed;
        }
    }

    private static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException ? failure.getCause() : failure;
    }

    @Override
    public void close() {
        connection.close();
    }
}
