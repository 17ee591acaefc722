package io.balsa.peers.drivers;

import io.balsa.peers.interfaces.EchoMachine.Fired;
import io.balsa.peers.interfaces.EchoMachine.Reply;
import io.balsa.typed.Command;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/**
 * The requests of one interface. Each method waits for its answer, and throws if the request fails. {@code Row} says
 * which of the optional methods an interface has.
 */
interface Driver {
    /** The name of the reader of events. */
    String READER = "bench";

    /** The longest wait for anything. */
    Duration WAIT = Duration.ofSeconds(30);

    void put(String map, String key, String value) throws Exception;

    String get(String map, String key) throws Exception;

    /** Returns whether it has acquired and released the lock. */
    boolean lock(String name) throws Exception;

    Reply send(Command<Reply> command, boolean toSet) throws Exception;

    Reply await(Fired query) throws Exception;

    /** Delivers the texts of the events, and confirms them. */
    Feed events() throws Exception;

    /** Returns whether the key had the expected value, and the writes were applied. Keys begin with their map. */
    default boolean transact(String key, String expected, Map<String, String> writes) throws Exception {
        throw new UnsupportedOperationException();
    }

    /** Returns the sum of the lengths of the values. */
    default int scan(String map) throws Exception {
        throw new UnsupportedOperationException();
    }

    /** Delivers the values of a key. */
    default Feed watch(String map, String key) throws Exception {
        throw new UnsupportedOperationException();
    }

    /** Delivers a text for each command after an index. That of a put contains its value. */
    default Feed commands(long after) throws Exception {
        throw new UnsupportedOperationException();
    }

    default void backup(Path file) throws Exception {
        throw new UnsupportedOperationException();
    }

    /** Returns how many events the entity has afterwards. */
    default long persist(int events) throws Exception {
        throw new UnsupportedOperationException();
    }
}
