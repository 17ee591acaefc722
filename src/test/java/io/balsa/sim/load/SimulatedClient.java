package io.balsa.sim.load;

import io.balsa.Consistency;
import io.balsa.model.NodeId;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.PlainRequests;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Reason;
import io.balsa.protocol.reply.ClientReply.Status;
import io.balsa.sim.checks.ClientHistory;
import io.balsa.sim.cluster.ClientEndpoint;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.fixture.Fingerprint;
import io.balsa.sim.fixture.SimMachine;
import io.balsa.sim.runtime.SimRuntime.Timer;
import io.balsa.sim.runtime.Violation;
import io.balsa.sim.server.SimEnvironment;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;

/**
 * A client that sends one request after another, and goes to another server when one does not answer. With a session it
 * repeats a command until it has an answer; without one it sends each command only once.
 */
public final class SimulatedClient {
    /** The size of a large command in bytes: too large for the path of heartbeats (64 KiB). */
    private static final int LARGE = 70_000;

    /** The largest number of large commands in a request. */
    private static final int MAX_LARGE = 3;

    /** The largest number of commands in a request: enough for several messages between servers. */
    private static final int LARGEST_BATCH = 24;

    /**
     * The highest maximum age of a stale read in milliseconds. The state of a server that is cut off is older now and
     * then.
     */
    private static final int LONGEST_AGE = 500;

    private static final Duration TIMEOUT = Duration.ofMillis(700);

    private final String name;
    private final Cluster cluster;
    private final ClientHistory clientHistory;
    private final SplittableRandom random;
    private final List<NodeId> servers;
    private final ClientEndpoint client;
    private final boolean usesSession;
    private boolean large;
    private NodeId target;
    private long session;
    private long sequence = 1;
    private long pending;
    private Optional<Task> task = Optional.empty();
    private Optional<Timer> timer = Optional.empty();
    private boolean closing;
    private long words;
    private long retries;
    private long unknown;
    private long expired;
    private long tooOld;

    public SimulatedClient(String name, Cluster cluster, ClientHistory clientHistory, boolean usesSession) {
        this.name = name;
        this.cluster = cluster;
        this.clientHistory = clientHistory;
        this.usesSession = usesSession;
        this.random = cluster.environment().random().split();
        this.servers = cluster.servers().stream().map(ClusterServer::id).toList();
        this.target = servers.get(random.nextInt(servers.size()));
        this.client = new ClientEndpoint(name, cluster.environment(), servers, this::onReply);
    }

    /** What the client is doing. */
    private sealed interface Task {}

    private record Open() implements Task {}

    private record Write(long firstSequence, List<String> words, int padding) implements Task {}

    private record Read(ClientHistory.ReadStart start, Consistency consistency, long maxAgeMillis) implements Task {}

    long retries() {
        return retries;
    }

    /** Commands whose outcome it does not know. */
    long unknown() {
        return unknown;
    }

    /** Stale reads that were refused because the state was too old. */
    long tooOld() {
        return tooOld;
    }

    /** Sessions that had expired when it used them. */
    long expired() {
        return expired;
    }

    /** Crashes, and begins anew under the same name. */
    void crash() {
        cluster.environment().trace().note(() -> name + " crashes");
        forgetSession();
        schedule(Duration.ofMillis(random.nextInt(60)), this::next);
    }

    private void forgetSession() {
        pending = 0;
        session = 0;
        sequence = 1;
        task = Optional.empty();
    }

    /** From now on some of its commands are large. */
    void sendLarge() {
        large = true;
    }

    public void start() {
        next();
    }

    /** Begins nothing new. */
    public void close() {
        closing = true;
    }

    public boolean isIdle() {
        return task.isEmpty();
    }

    private void next() {
        task = Optional.empty();
        if (closing) {
            return;
        }
        if (usesSession && session == 0) {
            begin(new Open());
        } else if (random.nextInt(4) == 0) {
            target = servers.get(random.nextInt(servers.size()));
            begin(newRead());
        } else {
            begin(newWrite());
        }
    }

    private Read newRead() {
        Consistency how = switch (random.nextInt(3)) {
            case 0 -> Consistency.LINEARIZABLE;
            case 1 -> Consistency.LEASE;
            default -> Consistency.STALE;
        };
        boolean stale = how == Consistency.STALE;
        long maxAge = stale ? 1L + random.nextInt(LONGEST_AGE) : ClientRequest.Query.ANY_AGE;
        return new Read(stale ? clientHistory.beginStaleRead() : clientHistory.beginRead(), how, maxAge);
    }

    private Write newWrite() {
        List<String> batch = new ArrayList<>();
        for (int left = usesSession ? batchSize() : 1; left > 0; left--) {
            String word = name + "-" + ++words;
            clientHistory.recordInvocation(word);
            batch.add(word);
        }
        boolean padded = large && batch.size() <= MAX_LARGE && random.nextInt(20) == 0;
        return new Write(sequence, batch, padded ? LARGE : 0);
    }

    private int batchSize() {
        return random.nextInt(8) == 0 ? 1 + random.nextInt(LARGEST_BATCH) : 1 + random.nextInt(3);
    }

    private void begin(Task next) {
        task = Optional.of(next);
        send();
    }

    private void send() {
        pending = client.nextRequest();
        client.send(cluster.server(target), request(task.orElseThrow()));
        schedule(TIMEOUT, this::onTimeout);
    }

    private Function<Client, ClientRequest> request(Task current) {
        long number = pending;
        if (current instanceof Open) {
            return to -> PlainRequests.openSession(SimEnvironment.TARGET, number, to);
        } else if (current instanceof Write write) {
            byte[][] commands = write.words().stream()
                    .map(word -> (word + " ".repeat(write.padding())).getBytes(StandardCharsets.UTF_8))
                    .toArray(byte[][]::new);
            long first = usesSession ? write.firstSequence() : 0;
            return to -> new ClientRequest.Submit(
                    SimEnvironment.TARGET,
                    number,
                    to,
                    session,
                    first,
                    first,
                    commands,
                    Optional.empty(),
                    Optional.empty());
        }
        Read query = (Read) current;
        byte[][] queries = {SimMachine.fingerprintQuery()};
        return to -> PlainRequests.query(
                SimEnvironment.TARGET, number, to, query.consistency(), query.maxAgeMillis(), queries);
    }

    /**
     * No answer has come in time. Now and then the client pauses for longer than a session lasts before it repeats a
     * request, which may have been carried out.
     */
    private void onTimeout() {
        if (usesSession && random.nextInt(8) == 0) {
            pending = 0;
            schedule(idle(random), this::tryAnotherServer);
        } else {
            tryAnotherServer();
        }
    }

    private static Duration idle(SplittableRandom random) {
        return Duration.ofMillis(1000 + random.nextInt(1500));
    }

    private void tryAnotherServer() {
        target = servers.get(random.nextInt(servers.size()));
        if (!usesSession && task.orElseThrow() instanceof Write) {
            unknown++;
            next();
        } else {
            retries++;
            send();
        }
    }

    private void onReply(ClientReply reply) {
        if (reply.request() != pending || task.isEmpty()) {
            return;
        }
        if (reply instanceof ClientReply.Rejected rejected) {
            onRejected(rejected);
            return;
        } else if (reply instanceof ClientReply.TooOld old) {
            tooOld++;
            onRejected(new ClientReply.Rejected(old.request(), Reason.NOT_LEADER, Optional.empty()));
            return;
        }
        done(reply);
        pending = 0;
        boolean pauses = usesSession && random.nextInt(150) == 0;
        schedule(pauses ? idle(random) : Duration.ofMillis(random.nextInt(60)), this::next);
    }

    private void done(ClientReply reply) {
        if (reply instanceof ClientReply.SessionOpened opened) {
            session = opened.session();
        } else if (reply instanceof ClientReply.Queried queried) {
            clientHistory.endRead(((Read) task.orElseThrow()).start(), Fingerprint.of(queried.answers()[0]));
        } else if (reply instanceof ClientReply.Submitted submitted) {
            written((Write) task.orElseThrow(), submitted);
        }
    }

    private void written(Write write, ClientReply.Submitted answer) {
        for (int i = 0; i < write.words().size(); i++) {
            Status status = answer.statuses()[i];
            if (usesSession && status == Status.SESSION_EXPIRED) {
                // Also in the middle of a batch, when sessions that hold something need the memory for their replies.
                expired++;
                forgetSession();
                return;
            }
            if (status != Status.DONE) {
                throw new Violation("Sessions", name + " " + write + " was answered " + status);
            }
            clientHistory.recordAcknowledgement(write.words().get(i), answer.indexes()[i]);
        }
        sequence += write.words().size();
    }

    private void onRejected(ClientReply.Rejected rejected) {
        boolean once = !usesSession && task.orElseThrow() instanceof Write;
        if (once && rejected.reason() == Reason.LEADERSHIP_LOST) {
            unknown++;
        } else if (once) {
            ((Write) task.orElseThrow()).words().forEach(clientHistory::recordRefusal);
        }
        target = rejected.leader().flatMap(this::serverAt).orElse(servers.get(random.nextInt(servers.size())));
        pending = 0;
        schedule(Duration.ofMillis(10 + random.nextInt(60)), once ? this::next : this::send);
    }

    private Optional<NodeId> serverAt(String address) {
        return servers.stream()
                .filter(id -> SimEnvironment.address(id).equals(address))
                .findFirst();
    }

    private void schedule(Duration delay, Runnable action) {
        timer.ifPresent(Timer::cancel);
        timer = Optional.of(cluster.environment().runtime().after(delay.toNanos(), action));
    }
}
