package io.balsa.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.Applied;
import io.balsa.lock.protocol.LockQuery;
import io.balsa.lock.protocol.LockState;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Elects one of several programs as the leader. When the leader exits or is disconnected, the candidate that has waited
 * longest succeeds it.
 */
public final class Election {
    private final Context context;
    private final String name;

    /**
     * A period of leadership.
     *
     * @param fence larger than those of all earlier leaders; see {@link Held#fence}
     */
    public record Term(long fence) {}

    /**
     * The leader that others see.
     *
     * @param candidate the text with which it joined
     */
    public record Leader(String candidate, long fence) {}

    Election(Context context, String name) {
        this.context = context;
        this.name = Objects.requireNonNull(name, "name");
    }

    /**
     * Joins the election until the returned object is closed; does not block. The callbacks run on a dedicated thread,
     * and may block. When {@code elected} has returned and the leadership has ended, {@code lost} is called. If
     * {@code elected} throws an exception, the leadership ends, and another candidate can be elected. This program is a
     * candidate again after 0.2 s; repeated failures raise that to 6.4 s.
     *
     * <p>If the leadership ends while {@code elected} still runs, its thread is interrupted. If it does not return
     * immediately, another thread calls {@code lost} concurrently. {@code lost} is then called a second time when
     * {@code elected} has returned, to stop any work that it started in the meantime. The program is a candidate again
     * after that.
     *
     * @param candidate shown to all programs that ask for the leader, for example how to reach this one; at most 8 KiB
     * @param elected starts the work, or performs it
     * @param lost stops the work, and receives the reason; called before any other program can be elected
     */
    public Candidacy join(String candidate, Consumer<Term> elected, Consumer<String> lost) {
        return Candidacy.start(
                context,
                Wanted.of(name, 1, 1, candidate),
                new Candidacy.Program(
                        Objects.requireNonNull(elected, "elected"), Objects.requireNonNull(lost, "lost")));
    }

    /** Returns the leader; empty when there is none. */
    public Optional<Leader> leader() {
        return asking().await();
    }

    /** Asynchronous version of {@link #leader}. */
    public CompletionStage<Optional<Leader>> leaderAsync() {
        return asking().start();
    }

    private Operation<Optional<Leader>> asking() {
        byte[] query = new LockQuery.Get(name, 0).encode();
        return context.reading(() -> context.inGroupOf(
                                KeyClient.bytes(name), group -> group.locks().read(query))
                        .thenApply(Applied::reply))
                .map(Election::leaderIn);
    }

    private static Optional<Leader> leaderIn(byte[] state) {
        return Decoding.trusted(() -> LockState.decode(state)).holders().stream()
                .findFirst()
                .map(one -> new Leader(new String(one.value(), UTF_8), one.fence()));
    }
}
