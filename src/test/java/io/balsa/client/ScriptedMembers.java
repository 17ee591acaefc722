package io.balsa.client;

import io.balsa.model.EntryId;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply.Begun;
import io.balsa.protocol.reply.AdminReply.Peer;
import io.balsa.protocol.reply.AdminReply.Replica;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.protocol.reply.Alarm;
import io.balsa.protocol.reply.Digests;
import io.balsa.protocol.reply.StoreStatus;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/** The voters n1, n2 and n3 at the addresses a1, a2 and a3. They give prepared answers, and repeat the last survey. */
public final class ScriptedMembers implements ReplicaAdmin.Members {
    public static final Alarm SUSPENDED = new Alarm(Alarm.REPLICA_SUSPENDED, true, "it is suspended", "refill it");

    private final Queue<List<Status>> surveys = new ConcurrentLinkedQueue<>();
    private final Queue<Begun> answers = new ConcurrentLinkedQueue<>();
    private final Queue<String> asked = new ConcurrentLinkedQueue<>();

    /** Adds a survey in which n1 leads in term 1, and the first members answer with these replicas. */
    public ScriptedMembers report(Replica... replicas) {
        return reportIn(1, replicas);
    }

    public ScriptedMembers reportIn(long term, Replica... replicas) {
        return report(Stream.iterate(1, number -> number + 1)
                .limit(replicas.length)
                .map(number -> status("n" + number, term, 20, Optional.of(replicas[number - 1])))
                .toList());
    }

    public ScriptedMembers report(List<Status> statuses) {
        surveys.add(statuses);
        return this;
    }

    public boolean hasSurveys() {
        return !surveys.isEmpty();
    }

    public ScriptedMembers accept(long index) {
        answers.add(new Begun(1, index, Optional.empty(), ""));
        return this;
    }

    public ScriptedMembers refuse(Begun.Refusal refusal, String reason) {
        answers.add(new Begun(1, 0, Optional.of(refusal), reason));
        return this;
    }

    /** Returns the requests so far, each with its address. */
    public List<String> asked() {
        return List.copyOf(asked);
    }

    @Override
    public CompletionStage<Collection<Status>> survey() {
        return CompletableFuture.completedFuture(surveys.size() > 1 ? surveys.remove() : surveys.element());
    }

    /** A request without a prepared answer is not answered. */
    @Override
    public CompletionStage<Begun> ask(String address, AdminQuestion question) {
        AdminRequest request = AdminRequest.of(question, new Target("c", "main"), 1, null);
        String index = request instanceof AdminRequest.Skip skip ? " " + skip.index() : "";
        asked.add(address + " " + request.getClass().getSimpleName() + index);
        return answers.isEmpty()
                ? CompletableFuture.failedFuture(new UnavailableException(address + " does not answer"))
                : CompletableFuture.completedFuture(answers.remove());
    }

    /** Returns a replica whose main machine has this digest at this index. It last agreed at index 5. */
    public static Replica digested(long index, long value, Alarm... alarms) {
        List<Digests.Part> parts =
                List.of(new Digests.Part(Digests.MAIN, value, true), new Digests.Part(Digests.SESSIONS, 15, true));
        return new Replica(
                2,
                3 << 19,
                8 << 20,
                4,
                new Digests(index, parts, Optional.of(List.of())),
                5,
                0,
                false,
                List.of(alarms),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** Returns a replica that has a digest only of its sessions. */
    public static Replica leavingOut(long index, boolean failed) {
        Optional<List<Digests.LeftOut>> said = Optional.of(List.of(new Digests.LeftOut(Digests.MAIN, failed)));
        Digests digests = new Digests(index, List.of(new Digests.Part(Digests.SESSIONS, 15, true)), said);
        return new Replica(
                0,
                0,
                0,
                0,
                digests,
                5,
                0,
                false,
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    public static Replica raising(Alarm... alarms) {
        return digested(5, 1, alarms);
    }

    public static Replica heldAt(long index) {
        Alarm alarm = new Alarm(Alarm.POISON_COMMAND, true, "it fails on " + index, "skip it");
        return new Replica(
                0,
                0,
                0,
                0,
                Digests.NONE,
                0,
                index,
                false,
                List.of(alarm),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** Returns a replica with state on disk. */
    public static Replica storing(StoreStatus store) {
        return new Replica(
                0,
                0,
                0,
                0,
                Digests.NONE,
                0,
                0,
                false,
                List.of(),
                List.of(),
                Optional.of(store),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    public static Status storing(String node, StoreStatus store) {
        return status(node, 1, 20_000, Optional.of(storing(store)));
    }

    public static Replica refilling() {
        return new Replica(
                0,
                0,
                0,
                0,
                Digests.NONE,
                0,
                0,
                true,
                List.of(SUSPENDED),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** Returns the status of a member that has committed index 20,000 and has a snapshot at 20. The leader is n1. */
    public static Status status(String node, long term, long applied, Optional<Replica> replica) {
        List<Peer> peers = Stream.of("1", "2", "3")
                .map(number -> new Peer("n" + number, "a" + number, true, false, 0, 0, 0, 0, "connected"))
                .toList();
        EntryId last = new EntryId(20_000, term);
        return new Status(
                1,
                "c",
                "main",
                node,
                node.equals("n1") ? "Leader" : "Follower",
                term,
                Optional.empty(),
                Optional.of("n1"),
                true,
                last,
                last,
                last.index(),
                applied,
                1,
                20,
                "id",
                peers,
                Optional.empty(),
                replica);
    }

    /** Returns the status of a member that has applied all that is committed, and raises these alarms. */
    public static Status status(String node, Alarm... alarms) {
        return status(node, 1, 20_000, Optional.of(raising(alarms)));
    }
}
