package io.balsa.peers.drivers;

/** The texts that a watcher, a reader or a subscriber receives. */
interface Feed {
    /** Waits for the next text, and throws if none comes. */
    String next() throws Exception;

    default void close() throws Exception {}

    /** Waits for a text with this part. It skips others, because a feed may begin with those of an earlier turn. */
    default void expect(String part) throws Exception {
        String text;
        do {
            text = next();
        } while (!text.contains(part));
    }
}
