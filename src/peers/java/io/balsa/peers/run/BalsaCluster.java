package io.balsa.peers.run;

import com.typesafe.config.ConfigFactory;
import io.balsa.client.Connection;
import io.balsa.kv.KvCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/** Nodes of Balsa with an actor client in this process, for the suites that compare Balsa only with itself. */
public class BalsaCluster extends Nodes {
    private final String settings;
    private final Optional<Class<?>> main;
    private Connection connection;

    /**
     * @param settings for the nodes and the client
     * @param main the program of a node that needs classes of this tool; empty for {@code bin/node.sh}
     */
    public BalsaCluster(Subject subject, int size, String settings, Optional<Class<?>> main) {
        super(subject, size);
        this.settings = settings;
        this.main = main;
    }

    /** Returns the command that gives the key with this number a value of so many bytes. */
    public static byte[] put(int key, int bytes) {
        return new KvCommand.Put(("k" + key).getBytes(StandardCharsets.UTF_8), new byte[bytes]).encode();
    }

    @Override
    protected final ProcessBuilder command(Place place) throws IOException {
        String conf = place.writeConf(settings);
        return main.map(program -> subject().node(program, conf))
                .orElseGet(() -> subject().script("bin/node.sh", conf));
    }

    @Override
    protected final boolean leads(Place place) throws IOException, InterruptedException {
        return served(() -> connection().admin().status()).leader().equals(Optional.of(place.id()));
    }

    public final Connection connection() {
        if (connection == null) {
            connection = Connection.open(ConfigFactory.load(
                    ConfigFactory.parseString(places().getFirst().clientHocon() + settings)));
        }
        return connection;
    }

    /** Closes the client. A later request opens another. */
    public final void disconnect() {
        connection().close();
        connection = null;
    }

    /** Repeats a request until it succeeds, because many new nodes on few cores take longer than its timeout. */
    public final <T> T served(Supplier<CompletionStage<T>> request) throws IOException, InterruptedException {
        ExecutionException last = null;
        for (long end = System.nanoTime() + Child.LIMIT.toNanos(); System.nanoTime() - end < 0; Thread.sleep(200)) {
            for (Place place : places()) {
                at(place).requireAlive();
            }
            try {
                return request.get().toCompletableFuture().get();
            } catch (ExecutionException failed) {
                last = failed;
            }
        }
        throw at(places().getFirst()).failure("serves no request (" + last + ")");
    }
}
