package io.balsa.http.monitoring;

import io.balsa.InternalApi;
import io.balsa.config.NodeConfig;
import io.balsa.config.Settings;
import io.balsa.monitor.Health;
import io.balsa.node.EventSubscriber;
import io.balsa.protocol.Target;
import io.balsa.trace.RaftEvent;
import java.security.SecureRandom;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/** Receives the events of a node and passes them on to the event stream, the health checks and the meters. */
@InternalApi
public record EventListener(EventRing ring, Health health, NodeMeters meters) {
    private static final String NAME = "events";

    private static final int PROCESS_ID_BITS = 40;

    /** Returns the listener for a node with this configuration. */
    public static EventListener of(NodeConfig config) {
        Settings settings = config.settings();
        long processId = new SecureRandom().nextLong() >>> (Long.SIZE - PROCESS_ID_BITS);
        EventRing ring = new EventRing(
                Long.toHexString(processId), config.http().limits().events());
        Health health = Health.of(config);
        return new EventListener(
                ring, health, new NodeMeters(new Target(settings.clusterId(), settings.group()), health::isFull));
    }

    /** Subscribes to the events. A node that is started afterwards has all of its events heard. */
    public void listen(ActorContext<?> context) {
        EventSubscriber.spawn(context, NAME, this::hear);
    }

    private void hear(RaftEvent event) {
        ring.add(event);
        health.hear(event);
        meters.hear(event);
    }
}
