package io.balsa.client.dialer;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.model.HistoryTag;
import io.balsa.model.HostName;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.Target;
import io.balsa.protocol.link.ArteryLink;
import io.balsa.protocol.link.Link;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * Connects a client that is in the same process as one of the servers.
 *
 * @param own returns the cluster and the history of that server
 * @param shards returns the history that this node knows of a shard
 */
@InternalApi
public record LocalFirstDialer(
        Settings settings,
        ActorRef<RaftMessage> server,
        Supplier<Target> own,
        Function<String, Optional<HistoryTag.Claim>> shards)
        implements Dialer {

    /** Returns the addresses of all servers, the one in this process first. */
    public List<String> endpoints() {
        List<String> endpoints = new ArrayList<>();
        endpoints.add(settings.address());
        settings.bootstrap().members().values().stream()
                .filter(address -> !address.equals(settings.address()))
                .forEach(endpoints::add);
        return endpoints;
    }

    @Override
    public Target target(Target configured) {
        return configured.group().equals(settings.group())
                ? own.get()
                : new Target(configured.cluster(), configured.group(), shards.apply(configured.group()));
    }

    @Override
    public Link dial(String address, ActorContext<?> context) {
        boolean here = HostName.canonicalIn(address).equals(HostName.canonicalIn(settings.address()));
        return here ? new LocalLink(server) : ArteryLink.to(address, context);
    }

    @Override
    public boolean hasConnections() {
        return true;
    }
}
