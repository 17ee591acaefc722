package io.balsa.journal;

import io.balsa.InternalApi;
import org.apache.pekko.actor.typed.ActorRef;

/** The redo log of a node, as the journals of its shards reach it. */
@InternalApi
public record SharedSync(ActorRef<RedoWriter.Command> writer, RedoFolder folder) {}
