package io.balsa.client;

import io.balsa.Applied;
import io.balsa.client.delivery.Call;
import io.balsa.client.delivery.Outcome;
import io.balsa.client.delivery.SendQueue;
import io.balsa.config.ClientSettings;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.SessionMachine.Origin;
import io.balsa.model.MachineAddress;
import io.balsa.protocol.reply.ClientReply.SessionOpened;
import io.balsa.released.Levels;
import io.balsa.threads.ClientEnvironment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * A cluster without nodes: an actor in the place of the client hosts the machines and answers at once. Its sessions do
 * not expire; the test ends them.
 */
public final class InMemoryMachines {
    private static final ClientSettings SETTINGS =
            new ClientSettings(Duration.ofSeconds(5), 8, 1 << 20, 1 << 20, 100, false);

    private final NamedMachines machines = CoordinationMachines.beside(new KeyValueMachine());
    private final RequestQueue requestQueue = new RequestQueue(SETTINGS, System::nanoTime);
    private final Connection connection;
    private final TreeSet<Long> sessions = new TreeSet<>();
    private final List<Waiting> waiting = new ArrayList<>();
    private final Semaphore asked = new Semaphore(0);
    private final Semaphore applied = new Semaphore(0);
    private final Semaphore refused = new Semaphore(0);
    private Optional<Outcome.Refusal> refusal = Optional.empty();
    private Predicate<Asked> interceptor = request -> false;
    private boolean letsNoneWait;
    private boolean losesNextAnswer;
    private int unansweredOpenings;
    private long index = 1;
    private Duration lastWait = Duration.ZERO;
    private int renewals;
    private int failingRenewals;
    private Outcome<Applied> renewalFailure;
    private Optional<List<Runnable>> heldBack = Optional.empty();

    /** A waiting query that the test may answer. */
    public record Asked(byte[] query, Duration atMost, Consumer<Outcome<Applied>> answer) {}

    private record Waiting(BooleanSupplier ready, RaftClient.Await request) {}

    public InMemoryMachines(ActorTestKit kit) {
        machines.formatLevel(Levels.THIRD, index);
        ActorRef<Object> client = kit.spawn(Behaviors.receiveMessage(message -> {
            receive(message);
            return Behaviors.same();
        }));
        connection = ReadableTransport.open(client, requestQueue);
        requestQueue.setWaker(this::answerQueries);
    }

    public Connection connection() {
        return connection;
    }

    /** Returns a connection for sessions, which has another clock and other timers. */
    public Connection connectionIn(ClientEnvironment environment) {
        return new ConnectionRuntime(connection.runtime().transport(), new RequestQueue(SETTINGS, environment))
                .direct();
    }

    /** Returns a client whose stages complete on a thread for callbacks, as those of a node do. */
    public Connection forProgram() {
        return connection.runtime().forProgram();
    }

    /** Waits until so many commands have been applied since the last call, renewals aside. */
    public boolean hasApplied(int commands) throws InterruptedException {
        return applied.tryAcquire(commands, 30, TimeUnit.SECONDS);
    }

    /** Lets {@link #hasApplied} count from now on. */
    public void forgetApplied() {
        applied.drainPermits();
    }

    /** Ends all sessions. Their clients learn it with their next command. */
    public synchronized void endSessions() {
        List.copyOf(sessions).forEach(this::endSession);
    }

    /** From now on the leader answers waiting queries at once, as if too many of them waited. */
    public synchronized void letNoneWait() {
        letsNoneWait = true;
    }

    /** From now on the test itself answers the waiting queries for which this returns true. */
    public synchronized void intercept(Predicate<Asked> taken) {
        interceptor = taken;
    }

    /** The next requests for a session end with an unknown outcome, as when the client is cut off. */
    public synchronized void leaveOpeningsUnanswered(int count) {
        unansweredOpenings = count;
    }

    /** The next command outside a kept session is applied, and ends with an unknown outcome. */
    public synchronized void loseNextAnswer() {
        losesNextAnswer = true;
    }

    /** Applies commands, but keeps their answers until {@link #deliverAnswers}. */
    public synchronized void holdAnswersBack() {
        heldBack = Optional.of(new ArrayList<>());
    }

    public synchronized void deliverAnswers() {
        List<Runnable> answers = heldBack.orElseThrow();
        heldBack = Optional.empty();
        answers.forEach(Runnable::run);
    }

    /** Lets the next renewals end in this way. */
    public synchronized void failRenewals(int count, Outcome<Applied> failure) {
        failingRenewals = count;
        renewalFailure = failure;
    }

    /** Refuses the waiting queries, and from now on all that belongs to kept sessions or waits. */
    public synchronized void refuse(Outcome.Refusal why) {
        refusal = Optional.of(why);
        waiting.forEach(one -> refuse(one.request()));
        waiting.clear();
    }

    /** Ends {@link #refuse(Outcome.Refusal)} when so many requests have been refused. */
    public void serveAfterRefusals(int count) throws InterruptedException {
        if (!refused.tryAcquire(count, 30, TimeUnit.SECONDS)) {
            throw new AssertionError("fewer than " + count + " requests have come");
        }
        serve();
    }

    /** Returns how many refused requests {@link #serveAfterRefusals} has not waited for. */
    public int refusals() {
        return refused.availablePermits();
    }

    public synchronized void serve() {
        refusal = Optional.empty();
    }

    /** Returns how many renewals have arrived. */
    public synchronized int renewals() {
        return renewals;
    }

    /** Returns how long the last waiting query has allowed the leader to wait. */
    public synchronized Duration lastWait() {
        return lastWait;
    }

    /** Returns how many queries wait for a change. */
    public synchronized int waitingQueries() {
        return waiting.size();
    }

    /** Waits until so many waiting queries have come since the last call. Returns false when they do not come. */
    public boolean isAsked(int times) throws InterruptedException {
        return asked.tryAcquire(times, 30, TimeUnit.SECONDS);
    }

    private synchronized void receive(Object message) {
        if (refusal.isPresent()) {
            refuse(message);
        } else if (message instanceof ReadableTransport.OpenKept open && unansweredOpenings > 0) {
            unansweredOpenings--;
            open.answer().accept(new Outcome.Unknown<>("no server answers"));
        } else if (message instanceof ReadableTransport.OpenKept open) {
            sessions.add(++index);
            Optional<Long> expireAfter = Optional.of(open.expireAfter().toMillis());
            open.answer().accept(new Outcome.Done<>(new SessionOpened(0, index, expireAfter)));
        } else if (message instanceof ReadableTransport.SubmitKept submit) {
            onSubmit(submit);
        } else if (message instanceof RaftClient.Await request) {
            onAwait(request);
        } else if (message instanceof ReadableTransport.CloseSession close) {
            endSession(close.session());
            close.answer().accept(new Outcome.Done<>(close.session()));
        } else {
            throw new IllegalArgumentException("this cluster does not know " + message);
        }
        answerWaiting();
    }

    private void onAwait(RaftClient.Await request) {
        if (interceptor.test(new Asked(request.query(), request.atMost(), request.answer()::accept))) {
            return;
        }
        waiting.add(new Waiting(machines.readyFor(request.query()), request));
        lastWait = request.atMost();
        asked.release();
    }

    private void refuse(Object message) {
        if (message instanceof ReadableTransport.OpenKept open) {
            open.answer().accept(refusal());
        } else if (message instanceof ReadableTransport.SubmitKept submit) {
            submit.answer().accept(refusal());
        } else if (message instanceof RaftClient.Await request) {
            request.answer().accept(refusal());
        } else if (message instanceof ReadableTransport.CloseSession close) {
            close.answer().accept(refusal());
        }
        refused.release();
    }

    private <T> Outcome<T> refusal() {
        return new Outcome.Refused<>(refusal.orElseThrow(), "the test refuses it");
    }

    private void onSubmit(ReadableTransport.SubmitKept submit) {
        Outcome<Applied> outcome = apply(submit);
        boolean isRenewal = Arrays.equals(submit.command(), MachineAddress.renewal());
        renewals += isRenewal ? 1 : 0;
        boolean fails = isRenewal && failingRenewals-- > 0;
        Runnable answer = () -> submit.answer().accept(fails ? renewalFailure : outcome);
        heldBack.ifPresentOrElse(answers -> answers.add(answer), answer);
        applied.release(isRenewal ? 0 : 1);
    }

    private Outcome<Applied> apply(ReadableTransport.SubmitKept submit) {
        if (!sessions.contains(submit.session())) {
            return new Outcome.Refused<>(Outcome.Refusal.SESSION_EXPIRED, "the test has ended it");
        }
        byte[] reply = machines.apply(new Origin(++index, 0, submit.session()), submit.command());
        return new Outcome.Done<>(new Applied(index, reply));
    }

    private void endSession(long session) {
        if (sessions.remove(session)) {
            machines.sessionEnded(new Origin(++index, 0, session));
            answerWaiting();
        }
    }

    private void answerWaiting() {
        List<Waiting> ready = waiting.stream()
                .filter(one -> letsNoneWait || one.ready().getAsBoolean())
                .toList();
        waiting.removeAll(ready);
        ready.forEach(one -> one.request().answer().accept(answer(one.request().query())));
    }

    private synchronized void answerQueries() {
        SendQueue queries = new SendQueue();
        requestQueue.drainTo(queries);
        while (queries.has(Call.Kind.COMMAND)) {
            queries.take(Call.Kind.COMMAND, 1).forEach(this::onCommand);
        }
        queries.takeAll().forEach(query -> query.answer(answer(query.bytes())));
    }

    private void onCommand(Call command) {
        byte[] reply = machines.apply(new Origin(++index, 0, 0), command.bytes());
        Outcome<Applied> outcome = losesNextAnswer
                ? new Outcome.Unknown<>("the answer was lost")
                : new Outcome.Done<>(new Applied(index, reply));
        losesNextAnswer = false;
        Runnable answer = () -> command.answer(outcome);
        heldBack.ifPresentOrElse(answers -> answers.add(answer), answer);
        applied.release();
        answerWaiting();
    }

    /** Answers a query from the present state. */
    public synchronized Outcome<Applied> answer(byte[] query) {
        return new Outcome.Done<>(new Applied(index, machines.query(query)));
    }
}
