package io.balsa.protocol;

import io.balsa.InternalApi;
import io.balsa.model.ByteReader;
import io.balsa.model.ByteWriter;
import io.balsa.model.Bytes;
import io.balsa.model.MachineAddress;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Says which commands in a part of the log were applied, which the log alone does not show (§8). It is the answer to a
 * query that the host of the state machines answers itself.
 *
 * @param generation of the log that the server has applied
 * @param names all names by which commands reach the state machine of the query; the main one has the empty name. The
 *     list is empty when there is no such state machine
 * @param isTyped whether its commands are records
 * @param first the oldest index that the server knows about
 * @param last the newest index that this answer covers
 * @param ignored the runs of commands that were not applied, as the last index of each run by its first
 */
@InternalApi
public record AppliedCommands(
        long generation, List<String> names, boolean isTyped, long first, long last, NavigableMap<Long, Long> ignored) {
    /** No state machine can have this name, so it marks this query. */
    private static final byte[] ADDRESS = MachineAddress.put("-applied", new byte[0]);

    /** The letters "bAC" and the version of the format. */
    private static final int MAGIC = 0x62414301;

    /** Asks about the entries from an index on, for the named state machine; the main one has the empty name. */
    public record Query(long from, String machine) {
        public byte[] encode() {
            return MachineAddress.put(
                    MachineAddress.name(ADDRESS),
                    new ByteWriter().number(from).text(machine).end());
        }

        public static boolean isIn(byte[] query) {
            return query.length > ADDRESS.length && Bytes.startsWith(query, ADDRESS);
        }

        /** @throws IllegalArgumentException when bytes for which {@link #isIn} is true are malformed */
        public static Query decode(byte[] query) {
            return ByteReader.decode(
                    MachineAddress.content(query),
                    IllegalArgumentException::new,
                    in -> new Query(in.number(), in.text()));
        }
    }

    /** Returns whether the command at an index that this answer covers was applied there. */
    public boolean wasApplied(long index) {
        return Optional.ofNullable(ignored.floorEntry(index))
                .filter(run -> index <= run.getValue())
                .isEmpty();
    }

    public byte[] encode() {
        return new ByteWriter()
                .integer(MAGIC)
                .number(generation)
                .list(names, ByteWriter::text)
                .flag(isTyped)
                .number(first)
                .number(last)
                .list(ignored.entrySet(), (out, run) -> out.number(run.getKey()).number(run.getValue()))
                .end();
    }

    /** @throws IllegalArgumentException when it is the reply to another query */
    public static AppliedCommands decode(byte[] reply) {
        return ByteReader.decode(reply, IllegalArgumentException::new, AppliedCommands::read);
    }

    private static AppliedCommands read(ByteReader<IllegalArgumentException> in) {
        if (in.integer() != MAGIC) {
            throw new IllegalArgumentException("the reply to another query");
        }
        return new AppliedCommands(
                in.number(), in.list(in.count(), ByteReader::text), in.flag(), in.number(), in.number(), runs(in));
    }

    private static NavigableMap<Long, Long> runs(ByteReader<IllegalArgumentException> in) {
        NavigableMap<Long, Long> runs = new TreeMap<>();
        for (int left = in.count(); left > 0; left--) {
            runs.put(in.number(), in.number());
        }
        return runs;
    }
}
