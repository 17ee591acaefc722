package io.balsa.sim.machine;

import io.balsa.typed.protocol.EffectRequest;
import io.balsa.typed.protocol.StashReply;
import io.balsa.typed.protocol.Ticket;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Follows the stashed commands of one process to their answers, and cancels some. It asks on after it has cancelled,
 * so the history shows what a command gets that has gone. {@code sim.effects} checks these replies.
 */
final class Waiters {
    private static final int LONGEST_PATIENCE_MILLIS = 500;
    private static final int PAUSE_MILLIS = 50;

    private final RecordedClient process;
    private final SplittableRandom random;

    /** The machine of each command that has no answer yet. */
    private final Map<Ticket, String> open = new LinkedHashMap<>();

    private boolean isClosing;

    Waiters(RecordedClient process, SplittableRandom random) {
        this.process = process;
        this.random = random;
    }

    /** @param onAnswer gets the reply of the handler, unless the machine has forgotten the command */
    void follow(String machine, Ticket ticket, Consumer<byte[]> onAnswer) {
        open.put(ticket, machine);
        ask(machine, ticket, onAnswer);
        if (isClosing || random.nextInt(4) == 0) {
            process.later(random.nextInt(LONGEST_PATIENCE_MILLIS), () -> cancel(ticket));
        }
    }

    private void ask(String machine, Ticket ticket, Consumer<byte[]> onAnswer) {
        process.await(machine, new EffectRequest.ReadAnswer(ticket).encode(), random, reply -> {
            Optional<byte[]> last = reply.filter(bytes -> StashReply.in(bytes).isEmpty());
            if (last.isEmpty()) {
                process.later(PAUSE_MILLIS, () -> ask(machine, ticket, onAnswer));
                return;
            }
            if (random.nextInt(8) == 0) {
                process.later(0, () -> release(machine, ticket));
            }
            open.remove(ticket);
            last.filter(bytes -> !StashReply.isForgotten(bytes)).ifPresent(onAnswer);
        });
    }

    private void cancel(Ticket ticket) {
        if (open.containsKey(ticket)) {
            release(open.get(ticket), ticket);
        }
    }

    private void release(String machine, Ticket ticket) {
        process.submit(machine, new EffectRequest.Release(List.of(ticket)).encode(), reply -> {
            if (reply.isEmpty()) {
                process.later(PAUSE_MILLIS, () -> cancel(ticket));
            }
        });
    }

    /** Cancels all commands, also those that are stashed from now on. */
    void close() {
        isClosing = true;
        List.copyOf(open.keySet()).forEach(this::cancel);
    }

    boolean isIdle() {
        return open.isEmpty();
    }
}
