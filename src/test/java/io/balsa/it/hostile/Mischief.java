package io.balsa.it.hostile;

import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.SessionLostException;
import io.balsa.client.UnavailableException;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.TakenException;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import net.javacrumbs.shedlock.support.LockException;
import org.apache.pekko.coordination.lease.LeaseException;

/** What the callbacks of careless programs do. */
enum Mischief {
    NONE,
    BLOCKS,
    THROWS,
    CALLS_BACK;

    static Mischief any(RandomGenerator random) {
        return values()[random.nextInt(values().length)];
    }

    /** Does it in a listener, which may use every method. */
    void inListener(Coordination shared, Ledger ledger) {
        ledger.count("listener " + name());
        switch (this) {
            case NONE -> {}
            case BLOCKS -> block(Duration.ofSeconds(3));
            case THROWS -> throw new AssertionError("a mistake of the program");
            case CALLS_BACK ->
                expecting(
                        ledger,
                        "a listener's call",
                        () -> shared.lock("from a listener").tryAcquire().ifPresent(held -> held.close()));
        }
    }

    /** Makes a call, which must end in time, with a result or with an exception that the manual names. */
    static void expecting(Ledger ledger, String what, Runnable call) {
        Runnable ended = ledger.begin(what);
        try {
            call.run();
        } catch (RuntimeException failure) {
            Throwable cause = unwrapped(failure);
            ledger.count(cause.getClass().getSimpleName());
            if (!isDocumented(cause)) {
                cause.printStackTrace(System.out);
                ledger.violate(what + " has thrown " + cause);
            }
        } finally {
            ended.run();
        }
    }

    static Throwable unwrapped(Throwable failure) {
        return failure instanceof CompletionException ? failure.getCause() : failure;
    }

    private static boolean isDocumented(Throwable failure) {
        return failure instanceof UnavailableException
                || failure instanceof OutcomeUnknownException
                || failure instanceof SessionLostException
                || failure instanceof RefusedException
                || failure instanceof TakenException
                || failure instanceof LockException
                || failure instanceof LeaseException;
    }

    /** Sleeps, whatever interrupts the thread. */
    static void block(Duration time) {
        Waits.uninterruptibly(new CompletableFuture<>(), time);
    }

    static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
