package io.balsa.journal;

import io.balsa.InternalApi;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;

/** The redo log of a node, as the journals of its shards reach it. */
@InternalApi
public record SharedSync(ActorRef<RedoWriter.Command> writer, RedoFolder folder) {

    /** See {@link RedoWriter.Erase}. The callback runs on the thread of the redo log. */
    public void erase(Consumer<Optional<String>> then) {
        writer.tell(new RedoWriter.Erase(then));
    }
}
