package io.balsa.peers.library;

import io.balsa.cli.bench.ClosedLoop;
import io.balsa.peers.run.Figures;
import io.balsa.peers.run.Orders;
import io.balsa.peers.run.Place;
import io.balsa.peers.run.Plan;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import javax.management.JMException;

/**
 * The process of a {@link Library}. Its arguments are the library's class and its {@link Place}. Its orders
 * are {@code leads}, {@code allocated}, and {@code load IN-FLIGHT MILLISECONDS}.
 */
final class LibraryNode implements Orders.Taker {
    private final Library library;
    private final byte[] command = new byte[Plan.SIZE];

    private LibraryNode(Library library) {
        this.library = library;
        new Random(1).nextBytes(command);
    }

    public static void main(String... args) {
        Orders.serve(() -> new LibraryNode(Class.forName(args[0])
                .asSubclass(Library.class)
                .getConstructor(Place.class)
                .newInstance(Place.parse(args[1]))));
    }

    @Override
    public Object answer(String... order) throws JMException {
        return switch (order[0]) {
            case "leads" -> library.isLeader();
            case "allocated" ->
                ManagementFactory.getPlatformMBeanServer()
                        .getAttribute(ManagementFactory.getThreadMXBean().getObjectName(), "TotalThreadAllocatedBytes");
            default -> load(Integer.parseInt(order[1]), Duration.ofMillis(Long.parseLong(order[2])));
        };
    }

    private String load(int inFlight, Duration time) {
        ClosedLoop loops = ClosedLoop.lasting(time);
        for (int i = 0; i < inFlight; i++) {
            loops.start(this::submit);
        }
        return Figures.line(loops.finish());
    }

    private CompletionStage<?> submit() {
        try {
            return library.submit(command);
        } catch (Exception refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }
}
