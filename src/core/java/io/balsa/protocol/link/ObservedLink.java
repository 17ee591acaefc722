package io.balsa.protocol.link;

import io.balsa.InternalApi;
import io.balsa.protocol.RaftMessage;
import java.util.function.Consumer;

/**
 * A link that shows every message to an observer before it sends it.
 *
 * @param observer receives each message before it is sent
 */
@InternalApi
public record ObservedLink(Link link, Consumer<RaftMessage> observer) implements Link {
    @Override
    public void tell(RaftMessage message) {
        observer.accept(message);
        link.tell(message);
    }

    @Override
    public void bulk(RaftMessage message) {
        observer.accept(message);
        link.bulk(message);
    }

    @Override
    public void probe(RaftMessage message) {
        observer.accept(message);
        link.probe(message);
    }

    @Override
    public long pass() {
        return link.pass();
    }

    @Override
    public boolean isProven() {
        return link.isProven();
    }
}
