package io.balsa.protocol;

import io.balsa.InternalApi;

/**
 * One state of something that a server tells its peers only when it has changed. A peer names the edition that it
 * holds, so the sender sees every loss, and sends again.
 *
 * @param start a random number that the sender has drawn at its start; never 0
 * @param number grows with each change
 */
@InternalApi
public record Edition(long start, long number) {

    public static final Edition NONE = new Edition(0, 0);

    /** Returns the edition before the first change. */
    public static Edition first(long random) {
        return new Edition(random | 1, 0);
    }

    public Edition next() {
        return new Edition(start, number + 1);
    }

    /**
     * Says which rows of the sender's table a message has.
     *
     * @param since the rows are those that have changed after this number; 0 if they are the whole table
     * @param held the edition of the receiver's own table that the sender has
     */
    public record Changes(Edition edition, long since, Edition held) {}
}
