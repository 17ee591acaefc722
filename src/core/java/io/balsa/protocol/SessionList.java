package io.balsa.protocol;

import io.balsa.InternalApi;
import io.balsa.model.Holding;
import io.balsa.model.MachineAddress;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A page of the open sessions with what they hold, sorted by id. It is the answer to a query that the host of the state
 * machine answers itself. The ids are secrets, so HTTP offers it to administrators only.
 *
 * @param more whether sessions with larger ids follow
 */
@InternalApi
public record SessionList(List<Row> sessions, boolean more) {
    /** Largest number of holdings in a row. */
    public static final int MAX_SHOWN = 10;

    /** Size in bytes from which on a page gets no further row. */
    public static final int MAX_BYTES = 48 * 1024;

    /** The address of this query, with a name that no machine can have. */
    private static final byte[] ADDRESS = MachineAddress.put("-sessions", new byte[0]);

    /** The letters "bSL" and the version of the format. */
    private static final int MAGIC = 0x62534C01;

    /** A kind is encoded as its position here. */
    private static final List<Holding.Kind> KINDS = List.of(Holding.Kind.LOCK, Holding.Kind.WAIT, Holding.Kind.KEY);

    /**
     * Asks for the sessions whose id is larger than {@code after}.
     *
     * @param lock if it is not empty, only for the holders of the lock with this name in UTF-8, and only for that lock
     * @param skipped if it is positive, only for the first such session, without so many of its holdings; the lock is
     *     then empty
     */
    public record Query(long after, byte[] lock, long skipped) {
        /**
         * Begins {@code skipped}, which takes the place of the lock; UTF-8 never has this byte. The query keeps its
         * address, because nodes of 1.3.0 know by that alone that it is for administrators.
         */
        private static final byte SKIPS = (byte) 0xff;

        public Query(long after, byte[] lock) {
            this(after, lock, 0);
        }

        public byte[] encode() {
            byte[] rest = skipped > 0
                    ? ByteBuffer.allocate(1 + Long.BYTES)
                            .put(SKIPS)
                            .putLong(skipped)
                            .array()
                    : lock;
            return ByteBuffer.allocate(ADDRESS.length + Long.BYTES + rest.length)
                    .put(ADDRESS)
                    .putLong(after)
                    .put(rest)
                    .array();
        }

        public static boolean isIn(byte[] query) {
            return query.length >= ADDRESS.length + Long.BYTES
                    && Arrays.equals(query, 0, ADDRESS.length, ADDRESS, 0, ADDRESS.length);
        }

        /** Decodes bytes for which {@link #isIn} is true. */
        public static Query decode(byte[] query) {
            long after = ByteBuffer.wrap(query).getLong(ADDRESS.length);
            byte[] rest = Arrays.copyOfRange(query, ADDRESS.length + Long.BYTES, query.length);
            return rest.length == 1 + Long.BYTES && rest[0] == SKIPS
                    ? new Query(
                            after,
                            new byte[0],
                            Math.max(0, ByteBuffer.wrap(rest).getLong(1)))
                    : new Query(after, rest);
        }

        public boolean wants(Holding holding) {
            return lock.length == 0 || (holding.kind() == Holding.Kind.LOCK && Arrays.equals(holding.name(), lock));
        }
    }

    /**
     * One session.
     *
     * @param idleMillis log time since its last command
     * @param ttlMillis log time without a command after which it ends
     * @param replyBytes size of the replies that are kept for it
     * @param holdingCount the number of all its holdings
     * @param holdings the first {@link #MAX_SHOWN} of those that the query has not skipped
     */
    public record Row(
            long id, long idleMillis, long ttlMillis, long replyBytes, long holdingCount, List<Holding> holdings) {
        public boolean hasFence(long fence) {
            return holdings.stream().anyMatch(holding -> holding.fence() == fence);
        }

        /** Returns the size of the row in a page. */
        public long bytes() {
            return 44
                    + holdings.stream()
                            .mapToLong(one -> 17L + one.name().length + one.client().length)
                            .sum();
        }
    }

    /** Returns the query for the page after this one; empty if this is the last. */
    public Optional<Query> next(Query asked) {
        return more ? Optional.of(new Query(sessions.get(sessions.size() - 1).id(), asked.lock())) : Optional.empty();
    }

    public byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeInt(MAGIC);
            out.writeBoolean(more);
            for (Row row : sessions) {
                write(row, out);
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteArray();
    }

    /** @throws IllegalArgumentException when it is the answer to another query */
    public static SessionList decode(byte[] answer) {
        ByteBuffer in = ByteBuffer.wrap(answer);
        if (answer.length <= Integer.BYTES || in.getInt() != MAGIC) {
            throw new IllegalArgumentException("the answer to another query");
        }
        boolean more = in.get() != 0;
        List<Row> rows = new ArrayList<>();
        while (in.hasRemaining()) {
            rows.add(new Row(in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong(), readHoldings(in)));
        }
        return new SessionList(rows, more);
    }

    private static void write(Row row, DataOutputStream out) throws IOException {
        for (long number : List.of(row.id, row.idleMillis, row.ttlMillis, row.replyBytes, row.holdingCount)) {
            out.writeLong(number);
        }
        out.writeInt(row.holdings.size());
        for (Holding holding : row.holdings) {
            out.writeByte(KINDS.indexOf(holding.kind()));
            out.writeInt(holding.name().length);
            out.write(holding.name());
            out.writeLong(holding.fence());
            out.writeInt(holding.client().length);
            out.write(holding.client());
        }
    }

    private static List<Holding> readHoldings(ByteBuffer in) {
        List<Holding> holdings = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            holdings.add(new Holding(KINDS.get(in.get()), readBytes(in), in.getLong(), readBytes(in)));
        }
        return holdings;
    }

    private static byte[] readBytes(ByteBuffer in) {
        int length = in.getInt();
        if (length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }
}
