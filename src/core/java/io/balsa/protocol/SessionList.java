package io.balsa.protocol;

import io.balsa.InternalApi;
import io.balsa.model.ByteReader;
import io.balsa.model.ByteWriter;
import io.balsa.model.Bytes;
import io.balsa.model.Holding;
import io.balsa.model.MachineAddress;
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
            byte[] rest =
                    skipped > 0 ? new ByteWriter().octet(SKIPS).number(skipped).end() : lock;
            return Bytes.join(ADDRESS, new ByteWriter().number(after).rest(rest));
        }

        public static boolean isIn(byte[] query) {
            return query.length >= ADDRESS.length + Long.BYTES && Bytes.startsWith(query, ADDRESS);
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
        ByteWriter out = new ByteWriter().integer(MAGIC).flag(more);
        for (Row row : sessions) {
            List.of(row.id, row.idleMillis, row.ttlMillis, row.replyBytes, row.holdingCount)
                    .forEach(out::number);
            out.list(row.holdings, SessionList::write);
        }
        return out.end();
    }

    private static void write(ByteWriter out, Holding holding) {
        out.octet(KINDS.indexOf(holding.kind()))
                .bytes(holding.name())
                .number(holding.fence())
                .bytes(holding.client());
    }

    /** @throws IllegalArgumentException when it is the answer to another query */
    public static SessionList decode(byte[] answer) {
        ByteReader<IllegalArgumentException> in = new ByteReader<>(answer, IllegalArgumentException::new);
        if (in.integer() != MAGIC) {
            throw new IllegalArgumentException("the answer to another query");
        }
        boolean more = in.flag();
        List<Row> rows = new ArrayList<>();
        while (in.hasMore()) {
            rows.add(new Row(in.number(), in.number(), in.number(), in.number(), in.number(), holdings(in)));
        }
        return new SessionList(rows, more);
    }

    private static List<Holding> holdings(ByteReader<IllegalArgumentException> in) {
        return in.list(in.count(), one -> new Holding(KINDS.get(one.octet()), one.bytes(), one.number(), one.bytes()));
    }
}
