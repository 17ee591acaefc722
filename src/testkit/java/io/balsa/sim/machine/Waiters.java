package io.balsa.sim.machine;

import io.balsa.Applied;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.sim.replay.ByteText;
import io.balsa.sim.runtime.Violation;
import io.balsa.typed.EncodedClient;
import io.balsa.typed.protocol.CutShort;
import io.balsa.typed.protocol.EffectRequest;
import io.balsa.typed.protocol.StashReply;
import io.balsa.typed.protocol.Ticket;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Lets the production {@link EncodedClient} follow the stashed commands of one process, and cancels some. The program
 * must get the answer that the cluster has given, which {@code sim.effects} checks.
 *
 * <p>It misbehaves on purpose in two ways, so that the history shows what a command gets that has gone: it asks on
 * after it has cancelled, and it releases some answers at once and asks for them again.
 */
final class Waiters {
    private static final String RULE = "A program gets the answer to its stashed command";
    private static final int LONGEST_PATIENCE_MILLIS = 500;
    private static final int PAUSE_MILLIS = 50;

    private final RecordedClient process;
    private final SplittableRandom random;
    private final Map<String, EncodedClient> clients = new HashMap<>();

    /** The stage of each command that may still be in the stash. */
    private final Map<Ticket, CompletableFuture<Applied>> open = new LinkedHashMap<>();

    /** The answers that the cluster has given to the client. */
    private final Map<Ticket, byte[]> answers = new HashMap<>();

    private boolean isClosing;

    Waiters(RecordedClient process, SplittableRandom random) {
        this.process = process;
        this.random = random;
    }

    /** @param onAnswer gets the reply of the handler, unless the command is cancelled or forgotten */
    void follow(String machine, Ticket ticket, Applied stashed, Consumer<byte[]> onAnswer) {
        CompletableFuture<Applied> stage = clients.computeIfAbsent(
                        machine, first -> new EncodedClient(process.clientOf(machine, this::note)))
                .replyTo(CompletableFuture.completedFuture(stashed), false);
        open.put(ticket, stage);
        process.when(stage, (applied, failure) -> {
            if (failure == null) {
                onAnswer(machine, ticket, applied);
                onAnswer.accept(CutShort.unmarked(applied.reply()));
            } else {
                onFailure(machine, ticket, failure);
            }
        });
        if (isClosing || random.nextInt(4) == 0) {
            process.later(random.nextInt(LONGEST_PATIENCE_MILLIS), () -> stage.cancel(false));
        }
    }

    private Applied note(byte[] query, Applied answer) {
        boolean isLast = StashReply.in(answer.reply()).isEmpty() && !StashReply.isForgotten(answer.reply());
        if (isLast && EffectRequest.decode(query).orElseThrow() instanceof EffectRequest.ReadAnswer read) {
            answers.put(read.ticket(), answer.reply());
        }
        return answer;
    }

    private void onAnswer(String machine, Ticket ticket, Applied applied) {
        if (applied.index() != ticket.index() || !Arrays.equals(applied.reply(), answers.remove(ticket))) {
            throw new Violation(
                    RULE, ticket + " has got " + ByteText.of(applied.reply()) + " of index " + applied.index());
        }
        if (random.nextInt(8) == 0) {
            byte[] release = new EffectRequest.Release(List.of(ticket)).encode();
            process.when(process.submit(machine, release), (done, failure) -> askUntilGone(machine, ticket));
        } else {
            open.remove(ticket);
        }
    }

    private void onFailure(String machine, Ticket ticket, Throwable failure) {
        boolean isUnknown = failure instanceof OutcomeUnknownException && !answers.containsKey(ticket);
        if (!isUnknown && !(failure instanceof CancellationException)) {
            throw new Violation(RULE, failure);
        }
        askUntilGone(machine, ticket);
    }

    /** The seed does not end unless the client takes a command from the stash that its program has given up. */
    private void askUntilGone(String machine, Ticket ticket) {
        process.when(process.await(machine, new EffectRequest.ReadAnswer(ticket).encode()), (answer, failure) -> {
            if (failure == null && StashReply.in(answer.reply()).isEmpty()) {
                open.remove(ticket);
            } else {
                process.later(PAUSE_MILLIS, () -> askUntilGone(machine, ticket));
            }
        });
    }

    /** Cancels all commands, also those that are stashed from now on. */
    void close() {
        isClosing = true;
        List.copyOf(open.values()).forEach(stage -> stage.cancel(false));
    }

    boolean isIdle() {
        return open.isEmpty();
    }
}
