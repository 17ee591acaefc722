package io.balsa.node;

import io.balsa.InternalApi;
import io.balsa.role.NodeView;
import io.balsa.shard.LocalShards;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The parts of a node in a program that the test kit and frameworks use.
 *
 * @param system the actor system of the node
 * @param failure completes with the cause when the node fails, before its actor system ends
 * @param view what the server is doing
 */
@InternalApi
public record NodeInternals(
        ActorSystem<?> system, CompletionStage<Throwable> failure, NodeView view, LocalShards shards) {}
