package io.balsa.testkit;

import io.balsa.machine.HostedMachine;
import io.balsa.machine.SessionMachine;
import io.balsa.machine.SessionMachine.Origin;
import io.balsa.machine.StateMachine;
import io.balsa.model.DateStamp;
import io.balsa.typed.Command;
import io.balsa.typed.Query;
import io.balsa.typed.Typed;
import io.balsa.typed.protocol.EffectRequest;
import io.balsa.typed.protocol.ReaderReply;
import io.balsa.typed.protocol.StashReply;
import io.balsa.typed.protocol.Ticket;
import io.balsa.typed.protocol.WaitingQuery;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Tests the handlers of a {@code TypedMachine} or a {@code TypedDiskMachine} without a cluster, with a clock that the
 * test controls:
 *
 * <pre>{@code
 * MachineTestKit<WorkQueue> kit = MachineTestKit.of(WorkQueue::new);
 * CompletableFuture<Optional<Job>> claim = kit.submit(new Claim(Duration.ofMinutes(1)));
 * kit.timePasses(Duration.ofMinutes(1));
 * assertThat(claim).isCompletedWithValue(Optional.empty());
 * }</pre>
 *
 * <p>The kit calls the state machine as a node does, and all commands, replies, timers and events are serialized and
 * deserialized. Everything happens in the caller's thread before a method returns, so an exception of a handler reaches
 * the test. There is no quota, and a disk-based state machine needs no RocksDB. Only one thread may use a kit.
 *
 * @param <M> the class of the state machine
 */
public final class MachineTestKit<M extends StateMachine> {
    private static final long OWN_SESSION = 1;
    private static final String READER = "MachineTestKit";
    private static final Instant FIRST_DATE = Instant.parse("2000-01-01T00:00:00Z");

    private final Supplier<M> factory;
    private final Set<Long> sessions = new HashSet<>(Set.of(OWN_SESSION));
    private final Map<Ticket, Consumer<byte[]>> stashed = new LinkedHashMap<>();
    private M machine;
    private HostedMachine hosted;
    private int version;
    private long lastSession = OWN_SESSION;
    private long index;
    private long time;

    /** The date minus the log time, in milliseconds. */
    private long dateOffset = FIRST_DATE.toEpochMilli();

    private MachineTestKit(Supplier<M> factory) {
        this.factory = Objects.requireNonNull(factory, "machine");
        this.machine = newMachine();
        this.hosted = HostedMachine.of(machine);
        this.version = typed().oldestVersion();
        stampDate();
    }

    /**
     * Creates a kit with an empty state machine in its newest version, at log time 0, on 1 January 2000.
     *
     * @param machine creates a new state machine on each call
     * @throws IllegalArgumentException when it is not a typed state machine
     */
    public static <M extends StateMachine> MachineTestKit<M> of(Supplier<M> machine) {
        MachineTestKit<M> kit = new MachineTestKit<>(machine);
        return kit.upgradeTo(kit.typed().newestVersion());
    }

    /**
     * Like {@link #of(Supplier)}, but starts in an earlier version, to test the {@link #upgrade} from there.
     *
     * @throws IllegalArgumentException when the state machine does not have this version
     */
    public static <M extends StateMachine> MachineTestKit<M> of(Supplier<M> machine, int version) {
        return new MachineTestKit<>(machine).upgradeTo(version);
    }

    /**
     * Applies a command at the next index, starting at 1, and returns its reply. Like a connection, the kit uses its
     * own session for it.
     *
     * @throws IllegalArgumentException when the running version cannot read the command
     * @throws IllegalStateException when the state machine stashes it; use {@link #submit(Command)} for such a command
     */
    public <R> R runCommand(Command<R> command) {
        return runCommand(OWN_SESSION, command);
    }

    /** Like {@link #runCommand(Command)}, but in a session from {@link #openSession}. */
    public <R> R runCommand(long session, Command<R> command) {
        CompletableFuture<R> reply = submit(session, command);
        if (reply.cancel(false)) {
            throw new IllegalStateException(command + " was stashed, and so has no reply yet: send it with submit");
        }
        return reply.join();
    }

    /**
     * Applies a command that the state machine may stash. The result completes in the call of this kit that makes the
     * state machine answer. Cancel it to remove the command from the stash, as a client does.
     *
     * @throws IllegalArgumentException when the running version cannot read the command
     */
    public <R> CompletableFuture<R> submit(Command<R> command) {
        return submit(OWN_SESSION, command);
    }

    /** Like {@link #submit(Command)}, but in a session from {@link #openSession}. */
    public <R> CompletableFuture<R> submit(long session, Command<R> command) {
        requireOpen(session);
        byte[] bytes = typed().encode(command);
        byte[] first = timed().apply(new Origin(++index, time, session), bytes);
        CompletableFuture<R> reply = new CompletableFuture<>();
        Consumer<byte[]> answer = last -> reply.complete(decode(command, last));
        Optional<Ticket> ticket = StashReply.in(first).map(StashReply::ticket);
        if (ticket.isPresent()) {
            stashed.put(ticket.get(), answer);
            Future<?> _ = reply.whenComplete((value, failure) -> release(ticket.get()));
        } else {
            answer.accept(first);
        }
        deliverAnswers();
        return reply;
    }

    /**
     * Returns the answer to a query.
     *
     * @throws IllegalArgumentException when the running version cannot read the query
     */
    public <R> R runQuery(Query<R> query) {
        byte[] answer = machine.query(typed().encode(query));
        requireRead(query, answer);
        return typed().inspectForTestKit().decodeAnswer(query, answer);
    }

    /**
     * Returns whether {@code TypedClient.await} would get its answer now.
     *
     * @throws IllegalArgumentException when the running version has no {@code readyWhen} for the query
     */
    public boolean isReady(Query<?> query) {
        byte[] waiting = WaitingQuery.of(typed().encode(query));
        byte[] answer = machine.query(waiting);
        requireRead(query, answer);
        if (WaitingQuery.isNoCondition(answer)) {
            throw new IllegalArgumentException(query + " waits for nothing: add readyWhen to the handlers");
        }
        return hosted.watchable().orElseThrow().readyFor(waiting).getAsBoolean();
    }

    /**
     * Advances log time and the date, in whole milliseconds. Each timer fires, and each wait ends, exactly at its time,
     * so a timer that a handler starts in the meantime fires too. Each such moment takes an index, as in a cluster.
     *
     * @throws IllegalArgumentException when the span is negative
     */
    public void timePasses(Duration span) {
        if (span.isNegative()) {
            throw new IllegalArgumentException("log time cannot go back by " + span.negated());
        }
        long until = Math.addExact(time, span.toMillis());
        while (timed().nextExpiry() <= until) {
            time = Math.max(time, timed().nextExpiry());
            timed().expire(new Origin(++index, time, 0));
            deliverAnswers();
        }
        time = Math.max(time, until);
    }

    /**
     * Moves the date forward while log time stands still, as in an outage. The timers for all dates up to this one
     * fire.
     *
     * @throws IllegalArgumentException when it is before the current {@link #date}, or after the year 9999
     */
    public void setDate(Instant date) {
        dateOffset = TestClock.checked(date, date()) - time;
        stampDate();
        timePasses(Duration.ZERO);
    }

    /** Returns the date that a handler would get now. */
    public Instant date() {
        return Instant.ofEpochMilli(dateOffset + time);
    }

    private void stampDate() {
        typed().applyDateStamp(
                        new Origin(index, time, 0),
                        new DateStamp(dateOffset + time, dateOffset + time, DateStamp.LAST_DATE, 0));
    }

    /** Returns the id of a new session, which handlers see as {@code origin.session()}. It never expires by itself. */
    public long openSession() {
        sessions.add(++lastSession);
        return lastSession;
    }

    /**
     * Ends a session, as if its client had died or closed it.
     *
     * @throws IllegalArgumentException when it is not open
     */
    public void endSession(long session) {
        requireOpen(session);
        sessions.remove(session);
        timed().sessionEnded(new Origin(++index, time, session));
        deliverAnswers();
    }

    /** Returns all events that the handlers have emitted so far, in their order, as a reader gets them. */
    public List<Object> events() {
        byte[] registered = applyOwn(new EffectRequest.Register(READER, EffectRequest.CONFIRMED));
        try {
            return typed().versionThatRefused(registered).isPresent() ? List.of() : readEvents();
        } catch (IOException e) {
            throw new UncheckedIOException("an event cannot be read back: " + e.getMessage(), e);
        }
    }

    private List<Object> readEvents() throws IOException {
        List<Object> events = new ArrayList<>();
        ByteArrayOutputStream begun = new ByteArrayOutputStream();
        long after = 0;
        Deque<ReaderReply.Part> parts = new ArrayDeque<>(page(0, 0));
        while (!parts.isEmpty()) {
            ReaderReply.Part part = parts.remove();
            begun.writeBytes(part.bytes());
            if (part.missing() == 0) {
                events.add(typed().inspectForTestKit().decodeEvent(part.version(), begun.toByteArray()));
                begun.reset();
                after = part.position();
            }
            if (parts.isEmpty()) {
                parts.addAll(page(after, begun.size()));
            }
        }
        return List.copyOf(events);
    }

    private List<ReaderReply.Part> page(long after, int skip) throws IOException {
        byte[] query = new EffectRequest.ReadEvents(READER, after, skip).encode();
        return ReaderReply.decode(machine.query(query)).events();
    }

    /**
     * Replaces the state machine with a new one that has restored its snapshot. Sessions and stashed commands are
     * preserved.
     */
    public void restart() {
        M next = newMachine();
        HostedMachine restored = HostedMachine.of(next);
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        hosted.freezable().orElseThrow().freeze().accept(snapshot);
        try {
            restored.restore(version, new ByteArrayInputStream(snapshot.toByteArray()));
        } catch (IOException e) {
            throw new UncheckedIOException("the machine cannot restore its own snapshot: " + e.getMessage(), e);
        }
        machine = next;
        hosted = restored;
    }

    /**
     * Migrates the state and the timers to the next version.
     *
     * @throws IllegalStateException when the newest version is already running
     */
    public void upgrade() {
        if (version == typed().newestVersion()) {
            throw new IllegalStateException("the machine runs its newest version, " + version
                    + ": begin with an earlier one, by MachineTestKit.of(machine, version)");
        }
        upgradeTo(version + 1);
    }

    /** Returns the state machine, for inspecting its state. After a {@link #restart} it is a different object. */
    public M machine() {
        return machine;
    }

    private MachineTestKit<M> upgradeTo(int wanted) {
        if (wanted < version || wanted > typed().newestVersion()) {
            throw new IllegalArgumentException(machine.getClass().getName() + " has no version " + wanted + ", only "
                    + version + " to " + typed().newestVersion());
        }
        while (version < wanted) {
            typed().upgrade(version + 1);
            version++;
            stampDate();
        }
        return this;
    }

    /** A callback of the test may use the kit meanwhile, and so answer or cancel other commands. */
    private void deliverAnswers() {
        for (Ticket ticket : List.copyOf(stashed.keySet())) {
            byte[] answer = machine.query(new EffectRequest.ReadAnswer(ticket).encode());
            if (stashed.containsKey(ticket) && StashReply.in(answer).isEmpty()) {
                stashed.remove(ticket).accept(answer);
            }
        }
    }

    private void release(Ticket ticket) {
        stashed.remove(ticket);
        applyOwn(new EffectRequest.Release(List.of(ticket)));
    }

    /** Takes no index, so that the indexes which handlers see follow from the calls of the test. */
    private byte[] applyOwn(EffectRequest request) {
        return timed().apply(new Origin(index, time, OWN_SESSION), request.encode());
    }

    private <R> R decode(Command<R> command, byte[] reply) {
        requireRead(command, reply);
        return typed().inspectForTestKit().decodeReply(command, reply);
    }

    private void requireRead(Object request, byte[] reply) {
        if (typed().versionThatRefused(reply).isPresent()) {
            throw new IllegalArgumentException("version " + version + " of the machine cannot read " + request
                    + ": give it a handler and no null, or call upgrade if a later version knows it");
        }
    }

    private void requireOpen(long session) {
        if (!sessions.contains(session)) {
            throw new IllegalArgumentException("the session " + session + " is not open: get one from openSession");
        }
    }

    private M newMachine() {
        M next = Objects.requireNonNull(factory.get(), "the factory has returned null instead of a new machine");
        if (HostedMachine.as(next, Typed.class).isEmpty()) {
            throw new IllegalArgumentException(next.getClass().getName() + " is no TypedMachine or TypedDiskMachine:"
                    + " test a machine on bytes by calling its methods, and each of NamedMachines by itself");
        }
        if (next == machine) {
            throw new IllegalArgumentException(
                    "the factory has returned the same machine again: pass a constructor, such as Bank::new");
        }
        return next;
    }

    private Typed typed() {
        return HostedMachine.as(machine, Typed.class).orElseThrow();
    }

    private SessionMachine timed() {
        return hosted.timed().orElseThrow();
    }
}
