package io.balsa.it;

import com.typesafe.config.ConfigFactory;
import io.balsa.client.Connection;
import io.balsa.client.UnavailableException;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.Held;
import io.balsa.coordination.TakenException;
import io.balsa.protocol.Target;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Gets a lock again and again, and writes to a store while it has it; see {@link LockHoldersIT}. */
public final class LockingProgram {
    private static final long PAUSE_MILLIS = 10;

    private LockingProgram() {}

    /**
     * @param args its name, the folder of the store, the time to live in milliseconds, and the addresses of the nodes
     */
    public static void main(String... args) throws InterruptedException {
        FencedStore store = new FencedStore(Path.of(args[1]));
        Duration timeToLive = Duration.ofMillis(Long.parseLong(args[2]));
        List<String> nodes = List.of(args[3].split(","));
        try (Connection connection = Connection.open(nodes, new Target("it", "main"), ConfigFactory.load());
                Coordination shared = Coordination.of(connection, timeToLive)) {
            while (true) {
                work(shared, store, args[0]);
            }
        }
    }

    private static void work(Coordination shared, FencedStore store, String name) throws InterruptedException {
        try (Held held = shared.lock("store").acquire(Duration.ofMinutes(1))) {
            while (held.isHeld()) {
                store.write(held.fence(), name);
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
        } catch (TakenException | UnavailableException again) {
            System.out.println(Instant.now() + " " + again);
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
    }
}
