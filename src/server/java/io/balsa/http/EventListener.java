package io.balsa.http;

import io.balsa.config.NodeConfig;
import io.balsa.config.Settings;
import io.balsa.protocol.Target;
import io.balsa.trace.RaftEvent;
import java.security.SecureRandom;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.MailboxSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Receives the events of a node and passes them on to the event stream, the health checks and the meters. */
public record EventListener(EventRing ring, Health health, NodeMeters meters) {
    private static final String NAME = "events";

    /** The size of the mailbox. Events are rare; if the listener hangs, further ones are dropped. */
    private static final int MAILBOX = 10_000;

    private static final int PROCESS_ID_BITS = 40;

    /** Returns the listener for a node with this configuration. */
    public static EventListener of(NodeConfig config) {
        Settings settings = config.settings();
        long processId = new SecureRandom().nextLong() >>> (Long.SIZE - PROCESS_ID_BITS);
        EventRing ring = new EventRing(
                Long.toHexString(processId), config.http().limits().events());
        Health health = new Health(
                settings.timing().electionMax().multipliedBy(2), config.http().readyMaxLag());
        return new EventListener(
                ring, health, new NodeMeters(new Target(settings.clusterId(), settings.group()), health::isFull));
    }

    /** Subscribes to the events. A node that is started afterwards has all of its events heard. */
    public void listen(ActorContext<?> context) {
        ActorRef<RaftEvent> subscriber = context.spawn(
                Behaviors.receive(RaftEvent.class)
                        .onMessage(RaftEvent.class, event -> {
                            hear(event);
                            return Behaviors.same();
                        })
                        .build(),
                NAME,
                MailboxSelector.bounded(MAILBOX));
        Adapter.toClassic(context.getSystem()).eventStream().subscribe(Adapter.toClassic(subscriber), RaftEvent.class);
    }

    private void hear(RaftEvent event) {
        ring.add(event);
        health.hear(event);
        meters.hear(event);
    }
}
