package io.balsa.sim.machine;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.client.ActorTransport;
import io.balsa.client.BalsaClient;
import io.balsa.client.Connection;
import io.balsa.client.LogSubscription;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.delivery.Freshness;
import io.balsa.client.delivery.Outcome;
import io.balsa.config.ClientSettings;
import io.balsa.model.MachineAddress;
import io.balsa.model.NodeId;
import io.balsa.protocol.reply.ClientReply.SessionOpened;
import io.balsa.sim.replay.Requests;
import io.balsa.sim.replay.Step;
import io.balsa.sim.server.SimConnection;
import io.balsa.sim.server.SimDialer;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * One process of a program, with the production client. All its requests go into the history.
 *
 * <p>A request names its machine as a generator does. A stage swallows what its callbacks throw, so the program gets
 * its outcomes through {@link #when}.
 */
final class RecordedClient {
    private static final ClientSettings SETTINGS =
            new ClientSettings(Duration.ofSeconds(5), 4, 1024 * 1024, SimEnvironment.LARGEST_COMMAND, 16, false);

    /** Longer than a seed may last, so that a query which is not woken fails the seed. */
    private static final Duration LONGEST_WAIT = Duration.ofMinutes(5);

    private final Context context;
    private final SimConnection client;
    private final SplittableRandom random;
    private Optional<ShortSession> session = Optional.empty();
    private boolean isLeaving;

    /** What all processes of a seed share. */
    record Context(MachineCluster cluster, MachineHistory history, Requests requests) {
        SimEnvironment environment() {
            return cluster.environment();
        }
    }

    /** A session that only commands renew. Unlike a {@code KeptSession}, it is used on purpose after it has expired. */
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

    /** @param onStart is called within the process, as soon as it can send requests */
    RecordedClient(String name, Context context, Consumer<RecordedClient> onStart) {
        SimEnvironment environment = context.environment();
        SimDialer dialer =
                new SimDialer(NodeId.of(name), environment, context.cluster().servers());
        List<String> addresses =
                MachineCluster.IDS.stream().map(SimEnvironment::address).toList();
        this.context = context;
        this.random = environment.random().split();
        this.client = new SimConnection(name, environment, dialer, addresses, SETTINGS, any -> onStart.accept(this));
    }

    boolean hasStarted() {
        return client.connection() != null;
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

    CompletionStage<Applied> submit(String machine, byte[] command) {
        byte[] addressed = addressed(machine, command);
        CompletionStage<Applied> sent = session.map(own -> submitIn(own, addressed))
                .orElseGet(() -> client.connection().submit(addressed));
        return recorded(Step.Kind.COMMAND, machine, command, sent);
    }

    /** Every failure counts as an unknown outcome, as it does for a program that has lost its session. */
    private CompletionStage<Applied> submitIn(ShortSession own, byte[] command) {
        CompletableFuture<Applied> answer = new CompletableFuture<>();
        long sequence = ++own.sequence;
        own.unanswered.add(sequence);
        transport().submitKept(own.id, sequence, own.unanswered.first(), command, outcome -> {
            own.unanswered.remove(sequence);
            if (outcome instanceof Outcome.Done<Applied> done) {
                answer.complete(done.value());
                return;
            }
            answer.completeExceptionally(new OutcomeUnknownException("its session has failed"));
            if (session.filter(own::equals).isPresent() && !isLeaving) {
                useShortSessions(own.timeToLive);
            }
        });
        return client.connection().callbacks().completing(answer);
    }

    CompletionStage<Applied> read(String machine, byte[] query, Freshness freshness) {
        return recorded(
                Step.Kind.QUERY, machine, query, client.connection().read(addressed(machine, query), freshness));
    }

    /** Sends a query that waits in the cluster: mostly for as long as it must, and sometimes for a moment. */
    CompletionStage<Applied> await(String machine, byte[] query) {
        Duration wait = random.nextInt(4) == 0 ? Duration.ofMillis(random.nextInt(300)) : LONGEST_WAIT;
        return recorded(Step.Kind.QUERY, machine, query, client.connection().await(addressed(machine, query), wait));
    }

    private CompletionStage<Applied> recorded(
            Step.Kind kind, String machine, byte[] request, CompletionStage<Applied> sent) {
        Consumer<Outcome<Applied>> record =
                context.history().begin(kind, context.requests().sectionOf(machine), request);
        return sent.whenComplete((applied, failure) -> {
            if (failure == null) {
                record.accept(new Outcome.Done<>(applied));
            } else if (!(Waits.causeOf(failure) instanceof OutcomeUnknownException)) {
                record.accept(new Outcome.Unavailable<>(failure.getMessage()));
            }
        });
    }

    /**
     * Returns the client of a machine, on which the production typed clients run.
     *
     * @param onAnswer gets each waiting query with its recorded answer, and returns what the typed client gets
     */
    BalsaClient clientOf(String machine, BiFunction<byte[], Applied, Applied> onAnswer) {
        return new OfMachine(machine, onAnswer);
    }

    private final class OfMachine implements BalsaClient {
        private final String machine;
        private final BiFunction<byte[], Applied, Applied> onAnswer;

        OfMachine(String machine, BiFunction<byte[], Applied, Applied> onAnswer) {
            this.machine = machine;
            this.onAnswer = onAnswer;
        }

        @Override
        public CompletionStage<Applied> submit(byte[] command) {
            return RecordedClient.this.submit(machine, command);
        }

        @Override
        public CompletionStage<Applied> read(byte[] query, Consistency consistency) {
            return RecordedClient.this.read(machine, query, Freshness.of(consistency));
        }

        @Override
        public CompletionStage<Applied> read(byte[] query, Duration maxAge) {
            return read(query);
        }

        @Override
        public CompletionStage<Applied> await(byte[] query, Duration wait) {
            return (wait.isZero() ? read(query) : RecordedClient.this.await(machine, query))
                    .thenApply(answer -> onAnswer.apply(query, answer));
        }

        @Override
        public LogSubscription subscribe(long from) {
            throw new UnsupportedOperationException("the history has no subscriptions");
        }

        @Override
        public BalsaClient machine(String name) {
            return new OfMachine(name, onAnswer);
        }

        @Override
        public Connection connection() {
            return client.connection();
        }
    }

    private static byte[] addressed(String machine, byte[] request) {
        return machine.isEmpty() ? request : MachineAddress.put(machine, request);
    }

    private ActorTransport transport() {
        return ActorTransport.of(client.connection());
    }

    /** Passes on the value of a stage, or else null and its failure, as {@link #later} runs an action. */
    <T> void when(CompletionStage<T> stage, BiConsumer<T, Throwable> action) {
        stage.whenComplete((value, failure) -> later(0, () -> action.accept(value, Waits.causeOf(failure))));
    }

    /** Runs an action after some milliseconds, unless this process has died or leaves by then. It may end the run. */
    void later(int millis, Runnable action) {
        context.environment().runtime().after(Duration.ofMillis(millis).toNanos(), () -> {
            if (client.process().isUp() && !isLeaving) {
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
            transport().releaseSession(outcome -> kill());
        }
    }

    void kill() {
        client.kill();
    }
}
