package io.balsa.show.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.RefusedException;
import io.balsa.client.delivery.Outcome;
import io.balsa.model.EntryId;
import io.balsa.model.SecretReport;
import io.balsa.protocol.reply.AdminReply.Condition;
import io.balsa.protocol.reply.AdminReply.FormatLevels;
import io.balsa.protocol.reply.AdminReply.Peer;
import io.balsa.protocol.reply.AdminReply.Refused;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.protocol.reply.Alarm;
import io.balsa.show.Answer;
import io.balsa.show.diagnosis.Finding.Kind;
import io.balsa.threads.TimerThread;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each problem of a cluster is found under its name, and a healthy cluster has no findings. */
final class DiagnosisTest {
    private static final Thresholds LIMITS = new Thresholds(1000, Duration.ofMillis(100), Duration.ofSeconds(1));
    private static final long NOW = 1_000_000;

    private final Map<String, Status> statuses = new HashMap<>();
    private final Map<String, Condition> conditions = new HashMap<>();
    private final Map<String, Throwable> failures = new HashMap<>();
    private final Set<String> listening = new HashSet<>();
    private final AtomicLong clock = new AtomicLong(NOW);

    /** The milliseconds that pass with each look at the clock. */
    private long step;

    private SortedMap<String, String> asked = new TreeMap<>(Map.of("n1", "a1", "n2", "a2", "n3", "a3"));

    @BeforeEach
    void allIsWell() {
        statuses.put("a1", status("n1", "Leader", 5000, voters("replicating", 20)));
        statuses.put("a2", status("n2", "Follower", 5000, voters("connected", 20)));
        statuses.put("a3", status("n3", "Follower", 4900, voters("connected", 20)));
        for (String number : List.of("1", "2", "3")) {
            conditions.put("a" + number, condition("n" + number, "1.0", 0));
        }
    }

    @Test
    void aHealthyClusterHasNoFinding() {
        Diagnosis diagnosis = diagnose();

        assertThat(diagnosis.findings()).isEmpty();
        assertThat(new String(diagnosis.toAnswer().in(Answer.Format.TABLE), StandardCharsets.UTF_8))
                .isEqualTo("nothing looks wrong: 3 of 3 members answer, and n1 leads in term 7, at format level 1\n");
    }

    @Test
    void aNodeThatLacksTheAppendedSecretIsNamedWhileAllStillWorks() {
        List.of("1", "2", "3").forEach(number -> useSecrets(number, "old", "new"));
        assertThat(found()).isEmpty();

        useSecrets("2", "old");

        assertThat(found()).containsExactly(Kind.SECRETS_DIFFER);
        assertThat(only(Kind.SECRETS_DIFFER).where()).isEqualTo("n2");
    }

    @Test
    void aSilenceDuringARotationIsNotBlamedOnTheProcessorAlone() {
        List.of("1", "3").forEach(number -> useSecrets(number, "new", "old"));
        silence("a2");
        listening.add("a2");

        assertThat(only(Kind.NO_ANSWER).next()).startsWith("it may lack the new secret");
    }

    private void useSecrets(String number, String... all) {
        Optional<SecretReport> secrets = Optional.of(new SecretReport(all[0], List.of(all), List.of()));
        conditions.put(
                "a" + number,
                new Condition(1, "n" + number, "1.0", NOW, -1, 10, 500, 900, List.of(), Optional.empty(), secrets));
    }

    @Test
    void aNodeThatIsDownIsOneFindingWithTheTimeSinceItWasHeard() {
        silence("a2");
        statuses.put("a1", status("n1", "Leader", 5000, voters("quiet", 42_000)));

        Finding down = only(Kind.NODE_DOWN);

        assertThat(down.where()).isEqualTo("n2");
        assertThat(down.since()).contains(Duration.ofMillis(20));
        assertThat(found()).doesNotContain(Kind.NO_QUORUM, Kind.NO_LEADER);
    }

    @Test
    void silentMembersThatAreHeardDuringTheDiagnosisAreNotDownAndStillAMajority() {
        step = 100;
        silence("a2");
        silence("a3");

        assertThat(found()).containsExactly(Kind.NO_ANSWER, Kind.NO_ANSWER);
    }

    @Test
    void aSilentMemberThatWasLastHeardBeforeTheDiagnosisIsDown() {
        step = 100;
        silence("a2");
        statuses.put("a1", status("n1", "Leader", 5000, voters("quiet", 5000)));
        statuses.put("a3", status("n3", "Follower", 5000, voters("quiet", 5000)));

        assertThat(found()).containsExactly(Kind.NODE_DOWN);
    }

    @Test
    void silentMembersWhosePortsAcceptConnectionsAreNotDown() {
        List.of("a1", "a2", "a3").forEach(this::silence);
        listening.addAll(List.of("a1", "a2"));

        assertThat(found()).containsExactly(Kind.NO_QUORUM, Kind.NODE_DOWN, Kind.NO_ANSWER, Kind.NO_ANSWER);
        assertThat(only(Kind.NO_QUORUM).next())
                .contains("a disk that hangs", "short of CPU")
                .doesNotContain("start the");
    }

    @Test
    void aShortageOfProcessorTimeIsReportedInTheWordsOfTheNode() {
        Optional<Alarm> shortage = Optional.of(new Alarm("short-of-cpu", false, "late", "give more"));
        conditions.put(
                "a2", new Condition(1, "n2", "1.0", NOW, -1, 10, 500, 900, List.of(), shortage, Optional.empty()));

        assertThat(diagnose().findings()).containsExactly(Finding.of(Kind.SHORT_OF_CPU, "n2", "late", "give more"));
    }

    @Test
    void withoutAMajorityThereIsNoQuorumAndNoLeader() {
        silence("a1");
        silence("a2");
        statuses.put("a3", leaderless(statuses.get("a3")));

        assertThat(found()).containsExactly(Kind.NO_QUORUM, Kind.NO_LEADER, Kind.NODE_DOWN, Kind.NODE_DOWN);
        assertThat(only(Kind.NO_QUORUM).next()).contains("backup.md");
    }

    @Test
    void diagnosesAClusterThatDoesNotAnswer() {
        List.of("a1", "a2", "a3").forEach(this::silence);

        assertThat(found()).containsExactly(Kind.NO_QUORUM, Kind.NODE_DOWN, Kind.NODE_DOWN, Kind.NODE_DOWN);
    }

    @Test
    void aWrongAddressIsReportedWithTheNodesThatHaveIt() {
        asked = new TreeMap<>(Map.of("n1", "a1", "n2", "a3", "n3", "a2"));

        List<Finding> wrong = diagnose().findings();

        assertThat(wrong).extracting(Finding::kind).containsExactly(Kind.WRONG_ENTRY, Kind.WRONG_ENTRY);
        assertThat(wrong.get(0).where()).isEqualTo("n2");
        assertThat(wrong.get(0).what())
                .isEqualTo("according to the configuration of this client it is at a3, but: n3 answers there");
    }

    @Test
    void anAddressOfAnotherClusterIsAWrongEntryAndNotANodeThatIsDown() {
        silence("a2");
        failures.put("a2", new RefusedException(Outcome.Refusal.FOREIGN, "a2 belongs to cluster \"x\" group \"main\""));

        assertThat(only(Kind.WRONG_ENTRY).what()).contains("n1, n3, the configuration of this client", "cluster \"x\"");
        assertThat(found()).doesNotContain(Kind.NODE_DOWN);
    }

    @Test
    void findsRecentRefusalsWithReasonAndNextStep() {
        conditions.put("a1", refusing(new Refused("n2", "it takes us for n3; check the addresses", 90_000, 100)));
        conditions.put("a3", refusing(new Refused("n9", "old; do nothing", 90_000, 30_000)));

        Finding refused = only(Kind.REFUSED);

        assertThat(refused.where()).isEqualTo("n2");
        assertThat(refused.what()).isEqualTo("n1 refuses its messages: it takes us for n3");
        assertThat(refused.next()).isEqualTo("check the addresses");
        assertThat(refused.age()).isEqualTo("90 s");
    }

    @Test
    void aMemberThatOnlyTheClientHearsIsCutOff() {
        statuses.put(
                "a1",
                status(
                        "n1",
                        "Leader",
                        5000,
                        List.of(peer("n1", "self", 0), peer("n2", "quiet", 200_000), peer("n3", "x", 5))));

        assertThat(only(Kind.CUT_OFF).what()).isEqualTo("it answers this client, but is not heard by n1");
        assertThat(only(Kind.CUT_OFF).age()).isEqualTo("3 min");
    }

    @Test
    void findsFullAndSlowDisksAndASingleLongSync() {
        conditions.put(
                "a1",
                new Condition(1, "n1", "1.0", NOW, 5000, 10, 500, 900, List.of(), Optional.empty(), Optional.empty()));
        conditions.put(
                "a2",
                new Condition(
                        1, "n2", "1.0", NOW, -1, 10, 150_000, 160_000, List.of(), Optional.empty(), Optional.empty()));
        conditions.put(
                "a3",
                new Condition(
                        1, "n3", "1.0", NOW, -1, 10, 500, 1_500_000, List.of(), Optional.empty(), Optional.empty()));

        assertThat(found()).containsExactly(Kind.DISK_FULL, Kind.SLOW_DISK, Kind.SLOW_DISK);
        assertThat(only(Kind.DISK_FULL).age()).isEqualTo("5 s");
    }

    @Test
    void findsMembersThatLagOrApplyTooSlowly() {
        statuses.put("a3", status("n3", "Follower", 3000, voters("connected", 20)));
        Status slow = status("n2", "Follower", 5000, voters("connected", 20));
        statuses.put("a2", applied(slow, 10));

        assertThat(found()).containsExactly(Kind.LAGGING, Kind.APPLY_LAG);
        assertThat(only(Kind.LAGGING).where()).isEqualTo("n3");
    }

    @Test
    void findsMembersWithoutAVoteAndNodesThatAreNoMembers() {
        Peer learner = new Peer("n3", "a3", false, false, 1, 1, 20, 0, "replicating");
        statuses.put("a1", status("n1", "Leader", 5000, List.of(peer("n1", "self", 0), peer("n2", "x", 5), learner)));
        asked.put("n4", "a4");
        statuses.put("a4", status("n4", "Follower", 0, List.of()));
        conditions.put("a4", condition("n4", "1.0", 0));

        assertThat(found()).containsExactly(Kind.NOT_PROMOTED, Kind.NOT_A_MEMBER);
        assertThat(only(Kind.NOT_A_MEMBER).next()).startsWith("client.sh member add n4 a4");
    }

    @Test
    void aClockIsComparedWithTheMedian() {
        conditions.put("a2", condition("n2", "1.0", 90_000));

        assertThat(only(Kind.CLOCK_DRIFT).what()).isEqualTo("its clock is 90.0 s ahead of the others'");
        assertThat(only(Kind.CLOCK_DRIFT).next()).contains("get their dates from the clocks", "timers fire");
        conditions.put("a2", condition("n2", "1.0", -900));
        assertThat(found()).isEmpty();
    }

    @Test
    void findsDifferentVersionsAndSkipsMembersThatDoNotReportOne() {
        conditions.remove("a3");
        assertThat(found()).isEmpty();

        conditions.put("a2", condition("n2", "2.0", 0));
        assertThat(only(Kind.VERSION_MIX).what()).isEqualTo("versions differ: n1: 1.0; n2: 2.0");
    }

    @Test
    void namesTheMemberThatHoldsTheFormatLevelBack() {
        statuses.put("a1", agreeing(statuses.get("a1"), 2));
        statuses.put("a2", agreeing(statuses.get("a2"), 2));

        assertThat(only(Kind.VERSION_MIX).what()).isEqualTo("it stays at format level 1 because of n3");
        assertThat(only(Kind.VERSION_MIX).next()).contains("raft.format-level", "rollback");
    }

    @Test
    void asksMembersThatTheAnswersName() {
        asked = new TreeMap<>(Map.of("a1", "a1"));
        conditions.put("a3", condition("n3", "2.0", 0));

        assertThat(found()).containsExactly(Kind.VERSION_MIX);
    }

    /** A new client takes time for its first connection, and reports no node for that. */
    @Test
    void theFirstAnswerMayTakeLongerThanTheOthers() {
        List<Peer> peers = List.of(peer("n1", "connected", 20), peer("n2", "connected", 20), peer("n3", "quiet", -1));
        statuses.put("a1", status("n1", "Leader", 5000, peers));
        statuses.put("a2", status("n2", "Follower", 5000, peers));
        CompletableFuture<Void> atLast =
                CompletableFuture.runAsync(() -> {}, CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS));
        DiagnosisCollector.Questions questions = new DiagnosisCollector.Questions(
                address -> address.equals("a3")
                        ? new CompletableFuture<>()
                        : atLast.thenCompose(now -> answer(address, statuses)),
                address -> answer(address, conditions),
                listening::contains);

        Diagnosis diagnosis = new DiagnosisCollector(questions, Duration.ofMillis(500), () -> NOW, Runnable::run)
                .examine(asked, LIMITS)
                .toCompletableFuture()
                .orTimeout(1, TimeUnit.MINUTES)
                .join();

        assertThat(diagnosis.findings())
                .singleElement()
                .satisfies(finding -> assertThat(finding.kind()).isEqualTo(Kind.NODE_DOWN));
    }

    /** Balsa's one timer keeps the order of the answer and the limits also on a busy machine. */
    @Test
    void aSlowNodeThatTheOthersHearIsNotDown() {
        CompletableFuture<Void> atLast = TimerThread.pause(Duration.ofMillis(300));
        DiagnosisCollector.Questions questions = new DiagnosisCollector.Questions(
                address -> address.equals("a3")
                        ? atLast.thenCompose(now -> answer(address, statuses))
                        : answer(address, statuses),
                address -> answer(address, conditions),
                listening::contains);

        assertThat(new DiagnosisCollector(questions, Duration.ofMillis(100), () -> NOW, Runnable::run)
                        .examine(asked, LIMITS))
                .succeedsWithin(Duration.ofMinutes(1))
                .satisfies(diagnosis -> assertThat(diagnosis.findings()).isEmpty());
    }

    private List<Kind> found() {
        return diagnose().findings().stream().map(Finding::kind).toList();
    }

    private Finding only(Kind kind) {
        List<Finding> found = diagnose().findings().stream()
                .filter(finding -> finding.kind() == kind)
                .toList();
        assertThat(found).as(kind.toString()).hasSize(1);
        return found.get(0);
    }

    private Diagnosis diagnose() {
        DiagnosisCollector.Questions questions = new DiagnosisCollector.Questions(
                address -> answer(address, statuses), address -> answer(address, conditions), listening::contains);
        return new DiagnosisCollector(questions, Duration.ofSeconds(30), () -> clock.getAndAdd(step), Runnable::run)
                .examine(asked, LIMITS)
                .toCompletableFuture()
                .orTimeout(1, TimeUnit.MINUTES)
                .join();
    }

    private <T> CompletionStage<T> answer(String address, Map<String, T> answers) {
        T answer = answers.get(address);
        return answer != null
                ? CompletableFuture.completedFuture(answer)
                : CompletableFuture.failedFuture(failures.getOrDefault(address, new IllegalStateException("silent")));
    }

    private void silence(String address) {
        statuses.remove(address);
        conditions.remove(address);
    }

    private static Peer peer(String id, String state, long contact) {
        return new Peer(id, id.replace('n', 'a'), true, false, 1, 1, contact, 0, state);
    }

    /** Returns the status of all three members, with n2 in this state. */
    private static List<Peer> voters(String state, long contact) {
        return List.of(peer("n1", "connected", 20), peer("n2", state, contact), peer("n3", "connected", 20));
    }

    private static Condition condition(String id, String version, long ahead) {
        return new Condition(
                1, id, version, NOW + ahead, -1, 10, 500, 900, List.of(), Optional.empty(), Optional.empty());
    }

    private static Condition refusing(Refused refused) {
        return new Condition(
                1,
                "n",
                "1.0",
                NOW,
                -1,
                10,
                500,
                900,
                new ArrayList<>(List.of(refused)),
                Optional.empty(),
                Optional.empty());
    }

    private static Status status(String id, String role, long last, List<Peer> peers) {
        EntryId end = new EntryId(last, last == 0 ? 0 : 7);
        return new Status(
                1,
                "demo",
                "main",
                id,
                role,
                7,
                Optional.empty(),
                Optional.of("n1"),
                true,
                end,
                end,
                last,
                last,
                1,
                0,
                "id",
                peers,
                Optional.empty(),
                Optional.empty());
    }

    private static Status leaderless(Status status) {
        return other(status, status.applied(), Optional.empty(), status.formats());
    }

    private static Status applied(Status status, long applied) {
        return other(status, applied, status.leader(), status.formats());
    }

    private static Status agreeing(Status status, int formatLevel) {
        return other(status, status.applied(), status.leader(), Optional.of(new FormatLevels(1, 2, formatLevel)));
    }

    private static Status other(Status status, long applied, Optional<String> leader, Optional<FormatLevels> formats) {
        return new Status(
                1,
                "demo",
                "main",
                status.node(),
                status.role(),
                7,
                Optional.empty(),
                leader,
                leader.isPresent(),
                status.last(),
                status.durable(),
                status.commitIndex(),
                applied,
                1,
                0,
                "id",
                status.peers(),
                formats,
                Optional.empty());
    }
}
