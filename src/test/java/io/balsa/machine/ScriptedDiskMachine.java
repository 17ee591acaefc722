package io.balsa.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.store.Store;
import io.balsa.store.StoreView;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** A machine on disk whose commands and queries are words: a verb, a key, and maybe a value. */
public final class ScriptedDiskMachine extends DiskMachine {
    /** Gets a permit when a query {@code slow} or {@code endless} has begun. */
    public final Semaphore begun = new Semaphore(0);

    /** Lets one such query go on. */
    public final Semaphore proceed = new Semaphore(0);

    /** The keys of the queries {@code endless} that have begun. */
    public final Queue<String> starts = new ConcurrentLinkedQueue<>();

    public static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    @Override
    protected byte[] apply(Origin origin, byte[] command, Store store) {
        String[] words = new String(command, UTF_8).split(" ", -1);
        byte[] key = bytes(words[1]);
        switch (words[0]) {
            case "put" -> store.put(key, bytes(words[2]));
            case "delete" -> store.delete(key);
            case "fill" ->
                IntStream.range(0, Integer.parseInt(words[2]))
                        .forEach(i -> store.put(bytes(words[1] + i), new byte[50]));
            case "poison" -> {
                apply(origin, bytes("fill " + words[1] + " 100"), store);
                store.delete(bytes("a"));
                throw new IllegalStateException("a bug of the machine");
            }
            case "interrupt" -> interrupt(words[1].equals("fail"));
            case "flood" -> flood(words[1], store);
            case "churn" -> {
                IntStream.range(0, 50).forEach(i -> store.put(key, new byte[100_000]));
                store.put(bytes(words[2]), new byte[1]);
            }
            default -> {
                return query(command, store);
            }
        }
        return bytes("ok");
    }

    @Override
    protected byte[] query(byte[] query, StoreView view) {
        String[] words = new String(query, UTF_8).split(" ", -1);
        byte[] key = bytes(words[1]);
        return switch (words[0]) {
            case "count" -> bytes(Long.toString(view.withPrefix(key).count()));
            case "swallow" -> swallowing(key, view);
            case "unwritten" -> notImplementedOnceThereIs(key, view);
            case "interrupted" -> bytes(Boolean.toString(Thread.currentThread().isInterrupted()));
            case "endless" -> endlessly(key, view);
            case "slow" -> slowly(key, view);
            default -> view.get(key).orElse(bytes("none"));
        };
    }

    @Override
    protected boolean isReady(byte[] query, StoreView view) {
        return !Arrays.equals(query(query, view), bytes("none"));
    }

    /** Scala's {@code ???} and its like in Kotlin throw an {@link Error}. */
    private static byte[] notImplementedOnceThereIs(byte[] key, StoreView view) {
        if (view.get(key).isPresent()) {
            throw new Error("not implemented");
        }
        return bytes("none");
    }

    private static void interrupt(boolean thenFail) {
        Thread.currentThread().interrupt();
        if (thenFail) {
            throw new IllegalStateException(new InterruptedException());
        }
    }

    /** Writes 40 MiB, and replies as if it had when the store refuses them. */
    private static void flood(String prefix, Store store) {
        try {
            IntStream.range(0, 40).forEach(i -> store.put(bytes(prefix + i), new byte[1 << 20]));
        } catch (IllegalStateException swallowed) {
            return;
        }
    }

    private static byte[] swallowing(byte[] key, StoreView view) {
        try {
            return view.get(key).orElse(bytes("none"));
        } catch (RuntimeException e) {
            return bytes("swallowed");
        }
    }

    /** Reads a key again and again, while the test does not let it end. */
    private byte[] endlessly(byte[] key, StoreView view) {
        starts.add(new String(key, UTF_8));
        begun.release();
        try {
            for (int i = 0; i < 30_000 && !proceed.tryAcquire(1, TimeUnit.MILLISECONDS); i++) {
                var _ = view.get(key);
            }
            return key;
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private byte[] slowly(byte[] key, StoreView view) {
        begun.release();
        try {
            return proceed.tryAcquire(30, TimeUnit.SECONDS) ? swallowing(key, view) : bytes("forgotten");
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
