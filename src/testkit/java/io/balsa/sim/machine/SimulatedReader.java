package io.balsa.sim.machine;

import io.balsa.sim.runtime.Violation;
import io.balsa.typed.protocol.EffectRequest;
import io.balsa.typed.protocol.ReaderReply;
import io.balsa.typed.protocol.ReaderReply.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * A program that reads the events of a typed machine, and confirms some. It crashes and goes on. Now and then it is
 * removed, and begins again under another name. It checks that it misses no position; {@code sim.effects} checks what
 * each position holds.
 */
final class SimulatedReader {
    private static final String RULE = "A reader gets each event, in order and with no gap";
    private static final int LONGEST_PAUSE_MILLIS = 200;
    private static final int LONGEST_LIFE_MILLIS = 2000;

    private final String program;
    private final String machine;
    private final boolean storesPosition;
    private final RecordedClient.Context context;
    private final SplittableRandom random;
    private Optional<RecordedClient> process = Optional.empty();
    private int starts;
    private int names;
    private boolean mayBeRemoved;
    private boolean isClosing;

    /** The position of the last event that it has handled under its present name. It outlives a crash. */
    private long handled = EffectRequest.CONFIRMED;

    /** The position of the last of those events that it wants, or at which it has begun. It outlives a crash too. */
    private long stored = EffectRequest.CONFIRMED;

    /** @param storesPosition whether it goes on after the last event that it wants, or after what it has confirmed */
    SimulatedReader(String program, String machine, boolean storesPosition, RecordedClient.Context context) {
        this.program = program;
        this.machine = machine;
        this.storesPosition = storesPosition;
        this.context = context;
        this.random = context.environment().random().split();
        Duration delay = Duration.ofMillis(random.nextInt(LONGEST_LIFE_MILLIS / 4));
        context.environment().runtime().after(delay.toNanos(), this::start);
    }

    String machine() {
        return machine;
    }

    /** From now on it does not crash, and is not removed. */
    void close() {
        isClosing = true;
    }

    boolean hasHandled(long position) {
        return handled >= position;
    }

    void kill() {
        process.ifPresent(RecordedClient::kill);
    }

    private String name() {
        return program + "-" + names;
    }

    private void start() {
        kill();
        process = Optional.of(new RecordedClient(program + "-" + ++starts, context, started -> {
            started.later(0, this::register);
            started.later(random.nextInt(LONGEST_LIFE_MILLIS), this::crash);
            started.later(random.nextInt(4 * LONGEST_LIFE_MILLIS), this::remove);
        }));
    }

    private void crash() {
        if (!isClosing) {
            start();
        }
    }

    private void remove() {
        if (!isClosing) {
            mayBeRemoved = true;
            submit(new EffectRequest.RemoveReader(name()), reply -> {});
        }
    }

    private void register() {
        long after = storesPosition ? stored : EffectRequest.CONFIRMED;
        submit(new EffectRequest.Register(name(), after), then(this::onRegistered, storesPosition, this::register));
    }

    private void onRegistered(ReaderReply reply) {
        if (handled == EffectRequest.CONFIRMED || (mayBeRemoved && !storesPosition) || mayBeNewAgain(stored)) {
            handled = Math.max(handled, reply.position());
            stored = Math.max(stored, reply.position());
        }
        if (reply.position() > handled || (storesPosition && reply.position() < stored)) {
            throw new Violation(RULE, name() + " has handled " + handled + ", and goes on after " + reply.position());
        }
        read(reply.position());
    }

    /** A reader that is removed before its first event cannot be told from a new one, which may begin at any time. */
    private boolean mayBeNewAgain(long after) {
        return mayBeRemoved && after == 0;
    }

    private void read(long after) {
        byte[] query = new EffectRequest.ReadEvents(name(), after, 0).encode();
        process.orElseThrow()
                .await(machine, query, random, then(page -> onPage(after, page), false, () -> read(after)));
    }

    private void onPage(long after, ReaderReply page) {
        long position = mayBeNewAgain(after) ? page.position() : after;
        stored = position > after ? Math.max(stored, position) : stored;
        for (ReaderReply.Part event : page.events()) {
            if (event.position() != ++position) {
                throw new Violation(RULE, name() + " has got position " + event.position() + " for " + position);
            }
            stored = wants(position) ? Math.max(stored, position) : stored;
        }
        handled = Math.max(handled, position);
        if (position > after && random.nextBoolean()) {
            submit(
                    position > stored
                            ? new EffectRequest.Pass(name(), position, stored)
                            : new EffectRequest.Confirm(name(), position),
                    reply -> {});
        }
        read(position);
    }

    private boolean wants(long position) {
        return !storesPosition || position % 4 < 2;
    }

    /** A late confirmation of a process that has crashed may overtake the next one, which has begun further back. */
    private void onRefusal(ReaderReply reply, boolean isOwnPosition) {
        if (mayBeRemoved && reply.status() != Status.UNKNOWN_POSITION) {
            names++;
            mayBeRemoved = false;
            handled = EffectRequest.CONFIRMED;
            stored = EffectRequest.CONFIRMED;
        } else if (isOwnPosition || reply.status() != Status.REMOVED || reply.position() > handled) {
            throw new Violation(RULE, name() + " has handled " + handled + ", and is refused with " + reply);
        }
        register();
    }

    /**
     * @param isOwnPosition whether the request has the stored position, which the cluster must accept
     * @param again runs when there is no reply, or the version that runs has no events yet
     */
    private Consumer<Optional<byte[]>> then(Consumer<ReaderReply> onDone, boolean isOwnPosition, Runnable again) {
        Consumer<ReaderReply> onRefused = reply -> onRefusal(reply, isOwnPosition);
        RecordedClient sender = process.orElseThrow();
        return outcome ->
                sender.later(random.nextInt(LONGEST_PAUSE_MILLIS), () -> outcome.flatMap(SimulatedReader::decode)
                        .ifPresentOrElse(
                                reply -> {
                                    Consumer<ReaderReply> next = reply.status() == Status.DONE ? onDone : onRefused;
                                    next.accept(reply);
                                },
                                again));
    }

    private static Optional<ReaderReply> decode(byte[] reply) {
        try {
            return Optional.of(ReaderReply.decode(reply));
        } catch (IOException refused) {
            return Optional.empty();
        }
    }

    private void submit(EffectRequest command, Consumer<Optional<byte[]>> callback) {
        process.orElseThrow().submit(machine, command.encode(), callback);
    }
}
