package io.balsa.threads;

import io.balsa.InternalApi;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.RootActorPath;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/**
 * Gives an actor a logger that never waits, and is silent when {@code pekko.loglevel} is off. Typed actors ignore that
 * setting.
 */
@InternalApi
public final class ActorLog {
    /** Begins the name of the parent of a shard's actors. The rest of that name begins each line that they log. */
    public static final String SHARD = "shard:";

    private ActorLog() {}

    /**
     * Without this, a warm-up or a simulation would appear in the application's log among the real events.
     *
     * @param own the actor's logger. Pekko names it after the class that asks for it first, so this class must not. Ask
     *     before any timer fires, or it is named after a class of Pekko
     */
    public static Logger unlessOff(Logger own, ActorContext<?> context) {
        String level = context.getSystem().settings().config().getString("pekko.loglevel");
        return level.equalsIgnoreCase("off") ? NOPLogger.NOP_LOGGER : QueuedLogger.of(own, prefix(context));
    }

    private static String prefix(ActorContext<?> context) {
        for (ActorPath path = context.getSelf().path(); !(path instanceof RootActorPath); path = path.parent()) {
            if (path.name().startsWith(SHARD)) {
                return path.name().substring(SHARD.length()) + ": ";
            }
        }
        return "";
    }

    /** Returns a logger that never waits, for lines that appear whatever {@code pekko.loglevel} says. */
    public static Logger always(Logger own) {
        return QueuedLogger.of(own);
    }
}
