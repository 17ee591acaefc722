package io.balsa.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.Applied;
import io.balsa.lock.LockQuery;
import io.balsa.lock.LockState;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Decides which one of several programs does something. When the leader ends or is cut off, the candidate that has
 * waited longest follows.
 */
public final class Election {
    private final Context context;
    private final String name;

    /**
     * A time as the leader.
     *
     * @param fence larger than those of all earlier leaders; see {@link Held#fence}
     */
    public record Term(long fence) {}

    /**
     * The leader that others see.
     *
     * @param candidate the text with which it has joined
     */
    public record Leader(String candidate, long fence) {}

    Election(Context context, String name) {
        this.context = context;
        this.name = Objects.requireNonNull(name, "name");
    }

    /**
     * Takes part until the returned object is closed; does not block. The callbacks run on a thread of their own, and
     * may block. When {@code elected} has returned and the leadership has ended, {@code lost} is called. If {@code
     * elected} throws an exception, the leadership ends, and another candidate can be elected. This program is a
     * candidate again after 0.2 s; repeated failures raise that to 6.4 s.
     *
     * <p>If the leadership ends while {@code elected} still runs, its thread is interrupted. If it does not return at
     * once, another thread calls {@code lost} beside it. {@code lost} is then called a second time when {@code elected}
     * has returned, for work that it has begun in between. The program is a candidate again after that.
     *
     * @param candidate shown to all programs that ask who leads, for example how to reach this one; at most 8 KiB
     * @param elected begins the work, or does it
     * @param lost ends it, with the reason; called before any other program can be elected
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

    /** Does {@link #leader} without blocking. */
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
