package io.balsa.sim.machine;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.client.ActorTransport;
import io.balsa.client.RaftClient;
import io.balsa.client.delivery.Freshness;
import io.balsa.client.delivery.Outcome;
import io.balsa.config.ClientSettings;
import io.balsa.model.MachineAddress;
import io.balsa.model.NodeId;
import io.balsa.protocol.reply.ClientReply.SessionOpened;
import io.balsa.sim.replay.Requests;
import io.balsa.sim.replay.Step;
import io.balsa.sim.runtime.SimProcess;
import io.balsa.sim.server.SimDialer;
import io.balsa.sim.server.SimEnvironment;
import java.time.Duration;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * One process of a program, with the production client. All its requests go into the history.
 *
 * <p>A request names its machine as a generator does. Its callback gets the reply, or nothing after any other outcome.
 * The callback runs within the client's actor, so it must do {@link #later} whatever may throw.
 */
final class RecordedClient {
    private static final ClientSettings SETTINGS =
            new ClientSettings(Duration.ofSeconds(5), 4, 1024 * 1024, SimEnvironment.LARGEST_COMMAND, 16, false);

    /** Longer than a seed may last, so that a query which is not woken fails the seed. */
    private static final Duration LONGEST_WAIT = Duration.ofMinutes(5);

    private final Context context;
    private final SimProcess process;
    private Optional<ActorRef<RaftClient.Command>> client = Optional.empty();
    private Optional<ShortSession> session = Optional.empty();
    private boolean isLeaving;

    /** What all processes of a seed share. */
    record Context(MachineCluster cluster, MachineHistory history, Requests requests) {
        SimEnvironment environment() {
            return cluster.environment();
        }
    }

    /** A session that only commands renew. */
    private static final class ShortSession {
        private final long id;
        private final Duration timeToLive;
        private final NavigableSet<Long> unanswered = new TreeSet<>();
        private long sequence;

        ShortSession(long id, Duration timeToLive) {
            this.id = id;
            this.timeToLive = timeToLive;
        }
    }

    /** @param onStart is called within an actor, as soon as the process can send requests */
    RecordedClient(String name, Context context, Consumer<RecordedClient> onStart) {
        this.context = context;
        SimEnvironment environment = context.environment();
        RaftClient.Setup setup = new RaftClient.Setup(
                SimEnvironment.TARGET,
                MachineCluster.IDS.stream().map(SimEnvironment::address).toList(),
                SETTINGS,
                environment.runtime()::nanos,
                new SimDialer(NodeId.of(name), environment, context.cluster().servers()),
                0);
        process = environment.system().boot(name, itself -> RaftClient.create(setup), ref -> {
            client = Optional.of(ref);
            onStart.accept(this);
        });
    }

    boolean hasStarted() {
        return client.isPresent();
    }

    /** Sends the commands in a session with this time to live, from when it is open. After its end, opens another. */
    void useShortSessions(Duration timeToLive) {
        session = Optional.empty();
        transport().openKept(timeToLive, outcome -> {
            if (outcome instanceof Outcome.Done<SessionOpened> opened) {
                session = Optional.of(new ShortSession(opened.value().session(), timeToLive));
            }
        });
    }

    void submit(String machine, byte[] command, Consumer<Optional<byte[]>> callback) {
        Consumer<Outcome<Applied>> answer = recorded(Step.Kind.COMMAND, machine, command, callback);
        if (session.isPresent()) {
            submitIn(session.get(), addressed(machine, command), answer);
        } else {
            client.orElseThrow().tell(new RaftClient.Submit(addressed(machine, command), answer));
        }
    }

    /** Every failure counts as an unknown outcome, as it does for a program that has lost its session. */
    private void submitIn(ShortSession own, byte[] command, Consumer<Outcome<Applied>> answer) {
        long sequence = ++own.sequence;
        own.unanswered.add(sequence);
        transport().submitKept(own.id, sequence, own.unanswered.first(), command, outcome -> {
            own.unanswered.remove(sequence);
            if (outcome instanceof Outcome.Done<Applied>) {
                answer.accept(outcome);
                return;
            }
            answer.accept(new Outcome.Unknown<>("its session has failed"));
            if (session.filter(own::equals).isPresent() && !isLeaving) {
                useShortSessions(own.timeToLive);
            }
        });
    }

    void read(String machine, byte[] query, Freshness freshness, Consumer<Optional<byte[]>> callback) {
        Consumer<Outcome<Applied>> answer = recorded(Step.Kind.QUERY, machine, query, callback);
        client.orElseThrow().tell(new RaftClient.Query(addressed(machine, query), freshness, answer));
    }

    /** Sends a query that waits in the cluster: mostly for as long as it must, and sometimes for a moment. */
    void await(String machine, byte[] query, SplittableRandom random, Consumer<Optional<byte[]>> callback) {
        Duration wait = random.nextInt(4) == 0 ? Duration.ofMillis(random.nextInt(300)) : LONGEST_WAIT;
        Consumer<Outcome<Applied>> answer = recorded(Step.Kind.QUERY, machine, query, callback);
        transport().await(addressed(machine, query), Consistency.LINEARIZABLE, wait, answer);
    }

    private Consumer<Outcome<Applied>> recorded(
            Step.Kind kind, String machine, byte[] request, Consumer<Optional<byte[]>> callback) {
        Consumer<Outcome<Applied>> record =
                context.history().begin(kind, context.requests().sectionOf(machine), request);
        return outcome -> {
            if (process.isUp()) {
                record.accept(outcome);
                callback.accept(
                        outcome instanceof Outcome.Done<Applied> done
                                ? Optional.of(done.value().reply())
                                : Optional.empty());
            }
        };
    }

    private static byte[] addressed(String machine, byte[] request) {
        return machine.isEmpty() ? request : MachineAddress.put(machine, request);
    }

    private ActorTransport transport() {
        return new ActorTransport(client.orElseThrow());
    }

    /** Runs an action after some milliseconds, unless this process has died or leaves by then. */
    void later(int millis, Runnable action) {
        context.environment().runtime().after(Duration.ofMillis(millis).toNanos(), () -> {
            if (process.isUp() && !isLeaving) {
                action.run();
            }
        });
    }

    /** Closes the session of its commands, and ends. */
    void leave() {
        isLeaving = true;
        if (session.isPresent()) {
            transport().closeSession(session.get().id, outcome -> kill());
        } else {
            client.orElseThrow().tell(new RaftClient.Leave(outcome -> kill()));
        }
    }

    void kill() {
        context.environment().system().kill(process);
    }
}
