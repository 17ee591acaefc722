package io.balsa.peers.server;

import io.balsa.cli.bench.ClosedLoop;
import io.balsa.peers.run.Child;
import io.balsa.peers.run.Figures;
import io.balsa.peers.run.Orders;
import io.balsa.peers.run.Place;
import io.balsa.peers.run.Subject;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/**
 * The client of a {@link DataSuite}. Its arguments are the system, and the leader's {@link Place}. Its orders are
 * {@code prepare}, {@code fill MEGABYTES}, and a load with its requests in flight and its milliseconds.
 */
final class StoreProcess implements Orders.Taker {
    static final int KEYS = 1000;

    private static final int LARGE_KEYS = 4;
    private static final int LARGE_BYTES = 1_000_000;

    /** Random letters, so that no system gains by compressing them. */
    private final String large = new SplittableRandom(1)
            .ints(LARGE_BYTES, '0', 'z')
            .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
            .toString();

    private final HttpServers.Store store;

    private StoreProcess(HttpServers.Store store) {
        this.store = store;
    }

    public static void main(String... args) {
        Orders.serve(
                () -> new StoreProcess(((HttpServers) Servers.of(Subject.of(args[0]))).store(Place.parse(args[1]))));
    }

    @Override
    public Object answer(String... order) throws Exception {
        return switch (order[0]) {
            case "prepare" -> fill("small", KEYS, Servers.VALUE) + fill("large", LARGE_KEYS, large);
            case "prepare-get" -> fill("small", 1, Servers.VALUE);
            case "fill" -> fill("large", Integer.parseInt(order[1]), large);
            case "get" -> repeat(order, loop -> expect(store.get("small", loop), Servers.VALUE.length()));
            case "scan" -> repeat(order, loop -> expect(store.scan("small"), KEYS));
            case "get-large" -> repeat(order, loop -> expect(store.get("large", loop), LARGE_BYTES));
            default -> repeat(order, loop -> store.put("large", loop, large));
        };
    }

    private int fill(String map, int count, String value) throws Exception {
        for (int key = 0; key < count; key++) {
            store.put(map, key, value).toCompletableFuture().get(Child.LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
        return count;
    }

    /** A read that returns too little counts as a failure. */
    private static CompletionStage<?> expect(CompletionStage<Integer> read, int size) {
        return read.thenAccept(found -> {
            if (found != size) {
                throw new IllegalStateException("a read has returned " + found + " instead of " + size);
            }
        });
    }

    private static String repeat(String[] order, IntFunction<CompletionStage<?>> request) {
        ClosedLoop loops = ClosedLoop.lasting(Duration.ofMillis(Long.parseLong(order[2])));
        for (int i = 0; i < Integer.parseInt(order[1]); i++) {
            int loop = i;
            loops.start(() -> request.apply(loop));
        }
        return Figures.line(loops.finish());
    }
}
