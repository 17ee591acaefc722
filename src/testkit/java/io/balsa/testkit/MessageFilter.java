package io.balsa.testkit;

import io.balsa.transport.SelfTest;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.remote.RemoteActorRefProvider;

/**
 * Makes an actor system drop all messages from and to another one, with the filter of Pekko's own multi-node tests.
 * The filter is in Artery, below the links of the server, so it also cuts off the client inside a node, with its
 * watches and subscriptions.
 */
final class MessageFilter {
    /** The setting that adds the filter to an actor system. */
    static final String SETTING = "pekko.remote.artery.advanced.test-mode";

    /** The commands of the filter are nested in a deprecated class, so they are found by their names. */
    private static final String COMMANDS = "org.apache.pekko.remote.transport.ThrottlerTransportAdapter$";

    private MessageFilter() {}

    /** Drops the messages between a system and an address from now on, or lets them pass again. */
    static void set(ActorSystem<?> system, Address other, boolean drop) {
        ExtendedActorSystem classic = (ExtendedActorSystem) Adapter.toClassic(system);
        SelfTest.require(
                "cut the links of a test cluster",
                () -> classic.settings().config().getBoolean(SETTING)
                        && ((RemoteActorRefProvider) classic.provider())
                                .transport()
                                .managementCommand(command(other, drop))
                                .isCompleted());
    }

    private static Object command(Address other, boolean drop) {
        try {
            return type("SetThrottle")
                    .getConstructor(Address.class, type("Direction"), type("ThrottleMode"))
                    .newInstance(other, constant("Direction$Both"), constant(drop ? "Blackhole" : "Unthrottled"));
        } catch (ReflectiveOperationException missing) {
            throw new IllegalStateException(missing);
        }
    }

    private static Object constant(String name) throws ReflectiveOperationException {
        return type(name + "$").getField("MODULE$").get(null);
    }

    private static Class<?> type(String name) throws ClassNotFoundException {
        return Class.forName(COMMANDS + name, true, RemoteActorRefProvider.class.getClassLoader());
    }
}
