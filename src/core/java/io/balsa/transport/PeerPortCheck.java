package io.balsa.transport;

import com.typesafe.config.Config;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs a warning at the start of an actor system if {@link PeerPort} cannot check its incoming connections. Pekko loads
 * this class because of {@code pekko.extensions} in balsa-pekko.conf.
 */
@InternalApi
public final class PeerPortCheck extends AbstractExtensionId<PeerPort> {
    private static final String MAILBOX = "pekko.stream.materializer.mailbox.mailbox-type";
    private static final Logger LOG = LoggerFactory.getLogger(PeerPortCheck.class);

    /** Called by Pekko. */
    public PeerPortCheck() {}

    @Override
    public PeerPort createExtension(ExtendedActorSystem system) {
        PeerPort port = PeerPort.of(system);
        Config config = system.settings().config();
        if (!port.isOpen() && hasPort(system, config)) {
            LOG.warn(
                    "incoming data on port {} is not checked, so a few bytes can end this process: {} must be {}"
                            + " and is {}. Pekko's version is {}",
                    system.provider().getDefaultAddress().getPort().orElse(0),
                    MAILBOX,
                    StreamMailbox.class.getName(),
                    config.getString(MAILBOX),
                    ActorSystem.Version());
        }
        return port;
    }

    private static boolean hasPort(ExtendedActorSystem system, Config config) {
        return system.provider() instanceof RemoteActorRefProvider
                && config.getBoolean("pekko.remote.artery.enabled")
                && config.getString("pekko.remote.artery.transport").endsWith("tcp");
    }
}
