package io.balsa.dispatch;

import io.balsa.InternalApi;
import io.balsa.threads.QueuedLogger;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.RootActorPath;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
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

    /** Does the same for an actor that may belong to a shard. */
    public static Logger always(Logger own, ActorContext<?> context) {
        return QueuedLogger.of(own, prefix(context));
    }

    /** Makes all of Balsa's loggers name the shard, if there is one, while this actor handles a message. */
    public static <T> Behavior<T> namingShard(Class<T> messages, Behavior<T> behavior) {
        return Behaviors.setup(context -> prefix(context).isEmpty()
                ? behavior
                : Behaviors.intercept(() -> new Naming<>(messages, prefix(context)), behavior));
    }

    private static final class Naming<T> extends BehaviorInterceptor<T, T> {
        private final String prefix;

        Naming(Class<T> messages, String prefix) {
            super(messages);
            this.prefix = prefix;
        }

        @Override
        public Behavior<T> aroundReceive(TypedActorContext<T> context, T message, ReceiveTarget<T> target) {
            QueuedLogger.PREFIX_OF_THREAD.set(prefix);
            try {
                return target.apply(context, message);
            } finally {
                QueuedLogger.PREFIX_OF_THREAD.set("");
            }
        }
    }
}
