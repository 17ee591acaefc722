package io.balsa.peers.drivers;

import io.balsa.peers.interfaces.Target;
import io.balsa.peers.interfaces.Way;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;

/** The drivers of one cluster. Each starts at its first use. */
final class Drivers {
    private final Target target;
    private final Map<Way, Driver> started = new EnumMap<>(Way.class);

    Drivers(Target target) {
        this.target = target;
    }

    Driver of(Way way) throws IOException {
        if (!started.containsKey(way)) {
            started.put(way, start(way));
        }
        return started.get(way);
    }

    private Driver start(Way way) throws IOException {
        return switch (way) {
            case ACTORS -> new ActorDriver(target);
            case JAVA_ARTERY -> JavaDriver.open(target.arteryHocon());
            case JAVA_HTTP -> JavaDriver.open(target.httpHocon());
            case PLAIN_HTTP -> new HttpDriver(target);
            case SPRING -> SpringDriver.start(target);
            case CLI -> new CliDriver(target);
        };
    }

    /** Returns the driver that prepares the data of an operation. */
    JavaDriver java() throws IOException {
        return (JavaDriver) of(Way.JAVA_HTTP);
    }

    CliDriver cli() throws IOException {
        return (CliDriver) of(Way.CLI);
    }
}
