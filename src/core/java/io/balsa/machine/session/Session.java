package io.balsa.machine.session;

import io.balsa.protocol.reply.ClientReply.Status;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;

/**
 * The replies that one client may still request again, in the order of their sequence numbers (§8).
 *
 * <p>Memory is used only for replies, not for the whole window, so gaps in the sequence numbers cost nothing.
 */
final class Session {
    private static final int FEW = 8;

    /** The arrays do not shrink below this length. */
    private static final int KEPT_ROOM = 256;

    /** Bytes that a kept reply takes besides its content. */
    private static final long OVERHEAD = 40;

    private final int window;
    private final long expireAfter;
    private long usedAt;
    /** The client has received all replies below this sequence, so none of them is kept. */
    private long floor = 1;

    /** The kept replies are at positions {@code head} (included) to {@code end} (excluded), in ascending order. */
    private long[] sequences = new long[FEW];

    /** The index in the log of each reply's command. It is negated for a command that was refused. */
    private long[] indexes = new long[FEW];

    private byte[][] replies = new byte[FEW][];
    private int head;
    private int end;
    private long bytes;

    /**
     * @param window how many sequences from the floor on may be in use; at least one
     * @param expireAfter longest log time between two uses, in ms
     * @param usedAt log time of the last use, in ms
     */
    Session(int window, long expireAfter, long usedAt) {
        this.window = Math.max(1, window);
        this.expireAfter = expireAfter;
        this.usedAt = usedAt;
    }

    void usedAt(long time) {
        usedAt = time;
    }

    long usedAt() {
        return usedAt;
    }

    long expireAfter() {
        return expireAfter;
    }

    /** Returns whether the session has used no other sequence than the first. */
    boolean isBarelyUsed() {
        return floor <= 2 && (head == end || sequences[end - 1] <= 1);
    }

    /** Returns the first log time at which the session has expired, if it is not used again. */
    long end() {
        return expireAfter >= Long.MAX_VALUE - usedAt - 1 ? Long.MAX_VALUE : usedAt + expireAfter + 1;
    }

    /** Returns the length of the arrays. */
    int room() {
        return sequences.length;
    }

    /** Returns the size of the kept replies in bytes. */
    long bytes() {
        return bytes;
    }

    /**
     * Forgets all replies below {@code firstUnacknowledged}, which the client has received. Returns their size in
     * bytes.
     */
    long settle(long firstUnacknowledged) {
        if (firstUnacknowledged <= floor) {
            return 0;
        }
        long before = bytes;
        floor = firstUnacknowledged;
        while (head < end && sequences[head] < floor) {
            bytes -= OVERHEAD + replies[head].length;
            replies[head++] = null;
        }
        if (head == end) {
            head = 0;
            end = 0;
            shrink();
        }
        return before - bytes;
    }

    /** Returns the index of the command with the lowest sequence whose reply is kept; the largest long if none is. */
    long firstKeptIndex() {
        return head == end ? Long.MAX_VALUE : Math.abs(indexes[head]);
    }

    /** Forgets all kept replies. Returns their size in bytes. */
    long settleAll() {
        return head == end ? 0 : settle(sequences[end - 1] + 1);
    }

    /** Frees large arrays, so that an old burst does not cost memory for the rest of the session. */
    private void shrink() {
        if (sequences.length > KEPT_ROOM) {
            sequences = new long[FEW];
            indexes = new long[FEW];
            replies = new byte[FEW][];
        }
    }

    /** Frees the room that the kept replies do not need. */
    void trim() {
        int room = Math.max(FEW, 2 * (end - head));
        if (sequences.length > room) {
            resize(room);
        }
    }

    /** Returns whether the client has received the reply to this sequence, which is therefore no longer kept. */
    boolean isSettled(long sequence) {
        return sequence < floor;
    }

    /** Returns whether the sequence is so far above the oldest one in use that it must wait. */
    boolean isBeyondWindow(long sequence) {
        return sequence - floor >= window;
    }

    /** Returns whether a lower sequence is neither applied nor settled. The sequence itself must be neither. */
    boolean lacksEarlierThan(long sequence) {
        int keptBelow = -find(sequence) - 1 - head;
        return keptBelow < sequence - floor;
    }

    /** Returns the position of the kept reply to this sequence; negative when there is none. */
    int find(long sequence) {
        boolean newest = head == end || sequence > sequences[end - 1];
        return newest ? -end - 1 : Arrays.binarySearch(sequences, head, end, sequence);
    }

    /** Returns the result at a position that {@link #find} returned. */
    CommandResult kept(int place) {
        long index = indexes[place];
        return new CommandResult(index < 0 ? Status.SETTLED : Status.DONE, Math.abs(index), replies[place]);
    }

    /** Keeps the reply to a sequence that has none yet. Returns its size in bytes. */
    long keep(long sequence, CommandResult result) {
        if (end == sequences.length) {
            makeRoom();
        }
        int place = -find(sequence) - 1;
        int later = end - place;
        if (later > 0) {
            System.arraycopy(sequences, place, sequences, place + 1, later);
            System.arraycopy(indexes, place, indexes, place + 1, later);
            System.arraycopy(replies, place, replies, place + 1, later);
        }
        sequences[place] = sequence;
        indexes[place] = result.status() == Status.DONE ? result.index() : -result.index();
        replies[place] = result.reply();
        end++;
        long cost = OVERHEAD + result.reply().length;
        bytes += cost;
        return cost;
    }

    /** Returns a copy of this session. It shares the reply arrays, which never change. */
    Session copy() {
        Session copy = new Session(window, expireAfter, usedAt);
        copy.floor = floor;
        copy.sequences = Arrays.copyOfRange(sequences, head, Math.max(end, head + 1));
        copy.indexes = Arrays.copyOfRange(indexes, head, Math.max(end, head + 1));
        copy.replies = Arrays.copyOfRange(replies, head, Math.max(end, head + 1));
        copy.end = end - head;
        copy.bytes = bytes;
        return copy;
    }

    void write(DataOutput out) throws IOException {
        out.writeInt(window);
        out.writeLong(expireAfter);
        out.writeLong(usedAt);
        out.writeLong(floor);
        out.writeInt(end - head);
        for (int i = head; i < end; i++) {
            out.writeLong(sequences[i]);
            out.writeLong(indexes[i]);
            out.writeInt(replies[i].length);
            out.write(replies[i]);
        }
    }

    static Session read(DataInput in) throws IOException {
        Session session = new Session(in.readInt(), in.readLong(), in.readLong());
        session.floor = in.readLong();
        for (int left = in.readInt(); left > 0; left--) {
            long sequence = in.readLong();
            long index = in.readLong();
            session.keep(sequence, CommandResult.done(index, readReply(in)));
        }
        return session;
    }

    /** Copies a session that {@link #write} has written, as after {@link #settleAll}. The bytes may be damaged. */
    static void copyWithoutReplies(DataInput in, DataOutput out) throws IOException {
        Session session = new Session(in.readInt(), in.readLong(), in.readLong());
        session.floor = in.readLong();
        for (int left = in.readInt(); left > 0; left--) {
            session.floor = in.readLong() + 1;
            in.readLong();
            in.skipBytes(in.readInt());
        }
        session.write(out);
    }

    private static byte[] readReply(DataInput in) throws IOException {
        int length = in.readInt();
        if (length < 0) {
            throw new IOException("a reply of " + length + " bytes");
        }
        byte[] reply = new byte[length];
        in.readFully(reply);
        return reply;
    }

    private int room(int kept) {
        int room = sequences.length;
        if (kept > room / 2) {
            return 2 * room;
        }
        return kept < room / 8 && room > KEPT_ROOM ? room / 2 : room;
    }

    /**
     * Moves the kept replies to the front of the arrays. Doubles the arrays if more than half of them is in use, and
     * halves large ones that are nearly empty.
     */
    private void makeRoom() {
        resize(room(end - head));
    }

    private void resize(int room) {
        int kept = end - head;
        sequences = Arrays.copyOfRange(sequences, head, head + room);
        indexes = Arrays.copyOfRange(indexes, head, head + room);
        replies = Arrays.copyOfRange(replies, head, head + room);
        head = 0;
        end = kept;
    }
}
