package io.balsa.sim.replay;

import io.balsa.InternalApi;
import java.util.function.ObjIntConsumer;

/**
 * What the methods of {@link WatchedMethod} call in the second JVM. The JDK itself uses this class, so it is on the
 * boot class path there, and must use no other class of Balsa.
 */
@InternalApi
public final class ReadSignal {
    private static volatile Thread watched;
    private static volatile ObjIntConsumer<Object> listener;

    private ReadSignal() {}

    /** Sends the reads of the calling thread to this listener from now on, except those of the listener itself. */
    public static void listen(ObjIntConsumer<Object> next) {
        listener = next;
        watched = Thread.currentThread();
    }

    /**
     * @param subject says what is read, such as the name of a property; may be null
     * @param method the position in {@link WatchedMethod#ALL}
     */
    public static void send(Object subject, int method) {
        if (Thread.currentThread() == watched) {
            watched = null;
            try {
                listener.accept(subject, method);
            } finally {
                watched = Thread.currentThread();
            }
        }
    }
}
