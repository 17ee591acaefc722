package io.balsa.peers.drivers;

import io.balsa.cli.bench.LatencyRecorder;
import io.balsa.peers.interfaces.Row;
import io.balsa.peers.interfaces.Target;
import io.balsa.peers.interfaces.Way;
import io.balsa.peers.run.Figures;
import io.balsa.peers.run.Orders;
import io.balsa.peers.run.Place;
import java.io.IOException;

/**
 * Takes the turns of the suite. Its arguments are the {@link Place} of the leader without TLS, and that of the leader
 * with it. Its order is {@code ROW SIZE TLS WAY MILLISECONDS}.
 */
final class DriverProcess implements Orders.Taker {
    private final Operations plain;
    private final Operations secure;

    private DriverProcess(String plainLeader, String secureLeader) {
        plain = new Operations(new Drivers(new Target(Place.parse(plainLeader), false)));
        secure = new Operations(new Drivers(new Target(Place.parse(secureLeader), true)));
    }

    public static void main(String... args) {
        Orders.serve(() -> new DriverProcess(args[0], args[1]));
    }

    @Override
    public Object answer(String... order) throws IOException {
        Operations operations = Boolean.parseBoolean(order[2]) ? secure : plain;
        try {
            return repeat(
                    operations.open(Row.valueOf(order[0]), Integer.parseInt(order[1]), Way.valueOf(order[3])),
                    Long.parseLong(order[4]));
        } catch (Exception failure) {
            throw new IOException("the turn " + String.join(" ", order) + " has failed", failure);
        }
    }

    /** The first operation does not count, because it waits for connections, sessions and feeds. */
    private static String repeat(Operations.Operation operation, long millis) throws Exception {
        operation.timed().run();
        LatencyRecorder times = new LatencyRecorder();
        long began = System.nanoTime();
        do {
            long sent = System.nanoTime();
            operation.timed().run();
            times.done(System.nanoTime() - sent);
        } while (System.nanoTime() - began < millis * 1_000_000);
        String result = Figures.line(times.after(System.nanoTime() - began));
        operation.end().run();
        return result;
    }
}
