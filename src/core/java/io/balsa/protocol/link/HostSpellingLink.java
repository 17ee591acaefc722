package io.balsa.protocol.link;

import io.balsa.protocol.RaftMessage;
import java.time.Duration;
import org.apache.pekko.actor.ActorSelection;

/**
 * A link to a server whose host can be written in two ways, such as {@code Node-1} and {@code node-1}. Pekko silently
 * drops a message unless its address is exactly the one that the receiver uses for itself. So each probe also tries the
 * other spelling, and the link uses the one that last found the server.
 */
final class HostSpellingLink implements Link {
    private static final Duration RESOLVE_TIMEOUT = Duration.ofSeconds(3);

    private final Spelling given;
    private final Spelling canonical;
    private volatile Spelling chosen;

    /** One way to write the address, with the link that uses it. */
    record Spelling(Link link, ActorSelection server) {}

    HostSpellingLink(Spelling given, Spelling canonical) {
        this.given = given;
        this.canonical = canonical;
        this.chosen = given;
    }

    @Override
    public void tell(RaftMessage message) {
        chosen.link().tell(message);
    }

    @Override
    public void bulk(RaftMessage message) {
        chosen.link().bulk(message);
    }

    @Override
    public void probe(RaftMessage message) {
        Spelling other = chosen.equals(given) ? canonical : given;
        other.server().resolveOne(RESOLVE_TIMEOUT).thenAcceptAsync(found -> chosen = other, Runnable::run);
        chosen.link().probe(message);
    }
}
