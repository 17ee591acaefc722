package io.balsa.model;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.zip.CRC32C;

/**
 * The encoding of an entry, which is the same in memory, on the wire and on disk. Big endian.
 *
 * <pre>
 * int   size      of the whole entry, this field included
 * int   checksum  CRC32C of all that follows
 * long  index
 * long  term
 * long  time      log time, ms
 * byte  kind      see the constants
 * ...             by kind; numbers of sessions as variable-length integers
 * </pre>
 */
final class EntryCodec {
    static final int HEADER = 4 + 4 + 8 + 8 + 8 + 1;
    private static final int CHECKED_FROM = 8;
    private static final int INDEX_AT = 8;
    private static final int TERM_AT = 16;
    private static final int TIME_AT = 24;
    private static final int KIND_AT = 32;

    private static final byte NO_OP = 0;
    private static final byte COMMAND = 1;
    private static final byte OPEN_SESSION = 2;
    private static final byte CLOSE_SESSION = 3;
    private static final byte RECONFIGURE = 4;
    private static final byte OPEN_NAMED_SESSION = 5;
    private static final byte NEWEST_KIND = OPEN_NAMED_SESSION;

    /**
     * Follows {@link #NO_OP} in a {@link Payload.Verify}. Released clients read the log too: they fail on a kind that
     * they do not know, and pass over bytes at the end.
     */
    private static final byte VERIFY = 1;

    /** Follows {@link #NO_OP} in the same way, before a {@link DateStamp}. */
    private static final byte DATE = 2;

    static final int MAX_VARINT_BYTES = 10;

    private EntryCodec() {}

    /** An upper bound of the encoded size, cheap to compute. For a command it is the exact size. */
    static int bound(Payload payload) {
        if (payload instanceof Payload.Command command) {
            int numbers =
                    sizeOf(command.session()) + sizeOf(command.sequence()) + sizeOf(command.firstUnacknowledged());
            return HEADER + numbers + command.command().length;
        }
        if (payload instanceof Payload.Reconfigure change) {
            return HEADER + bound(change.configuration());
        }
        return HEADER + 5 * MAX_VARINT_BYTES;
    }

    /** Writes the entry at the buffer's position and moves the position to its end. */
    static void write(long index, long term, long time, Payload payload, ByteBuffer out, CRC32C crc) {
        int start = out.position();
        out.position(start + CHECKED_FROM);
        out.putLong(index).putLong(term).putLong(time);
        writePayload(payload, out);
        out.putInt(start, out.position() - start);
        out.putInt(start + 4, checksum(out.array(), start, out.position() - start, crc));
    }

    /** The size in the header of the entry at {@code at}, or 0 when it is too small or exceeds the buffer. */
    static int sizeAt(ByteBuffer in, int at) {
        int left = in.limit() - at;
        if (left < HEADER) {
            return 0;
        }
        int size = in.getInt(at);
        return size >= HEADER && size <= left ? size : 0;
    }

    /**
     * Whether the checksum is right and the index and term are not negative. A valid checksum shows only that the bytes
     * have not changed, not that their writer was correct.
     */
    static boolean isIntactAt(ByteBuffer in, int at, int size, CRC32C crc) {
        boolean possible = indexAt(in, at) >= 0 && termAt(in, at) >= 0;
        return possible && in.getInt(at + 4) == checksum(in.array(), at, size, crc);
    }

    static long indexAt(ByteBuffer in, int at) {
        return in.getLong(at + INDEX_AT);
    }

    static long termAt(ByteBuffer in, int at) {
        return in.getLong(at + TERM_AT);
    }

    static long timeAt(ByteBuffer in, int at) {
        return in.getLong(at + TIME_AT);
    }

    static boolean isReconfigureAt(ByteBuffer in, int at) {
        return in.get(at + KIND_AT) == RECONFIGURE;
    }

    static boolean isVerifyAt(ByteBuffer in, int at) {
        return in.get(at + KIND_AT) == NO_OP && in.getInt(at) > HEADER && in.get(at + HEADER) == VERIFY;
    }

    /**
     * Reads the entry from {@code at} to the buffer's limit, and moves the buffer's position.
     *
     * @throws CorruptEntryException when the payload is not valid
     * @throws UnknownEntryException when the entry is of a kind that a newer version has added
     */
    static LogEntry read(ByteBuffer block, int at) {
        EntryId id = new EntryId(indexAt(block, at), termAt(block, at));
        if (block.get(at + KIND_AT) > NEWEST_KIND) {
            throw new UnknownEntryException(id, block.get(at + KIND_AT));
        }
        try {
            return new LogEntry(id, block.getLong(at + TIME_AT), readPayload(block.position(at + KIND_AT)));
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new CorruptEntryException("entry " + id + " has a valid checksum but no valid payload", e);
        }
    }

    private static int checksum(byte[] bytes, int start, int size, CRC32C crc) {
        crc.reset();
        crc.update(bytes, start + CHECKED_FROM, size - CHECKED_FROM);
        return (int) crc.getValue();
    }

    private static void writePayload(Payload payload, ByteBuffer out) {
        if (payload instanceof Payload.Command command) {
            out.put(COMMAND);
            writeNumber(command.session(), out);
            writeNumber(command.sequence(), out);
            writeNumber(command.firstUnacknowledged(), out);
            out.put(command.command());
        } else if (payload instanceof Payload.OpenSession open) {
            writeOpenSession(open, out);
        } else if (payload instanceof Payload.CloseSession close) {
            out.put(CLOSE_SESSION);
            writeNumber(close.session(), out);
        } else if (payload instanceof Payload.Reconfigure change) {
            out.put(RECONFIGURE);
            writeConfiguration(change.configuration(), out);
        } else if (payload instanceof Payload.Verify) {
            out.put(NO_OP).put(VERIFY);
        } else {
            out.put(NO_OP);
            ((Payload.NoOp) payload).date().ifPresent(stamp -> out.put(DATE).put(stamp.encode()));
        }
    }

    private static Payload readPayload(ByteBuffer in) {
        byte kind = in.get();
        return switch (kind) {
            case NO_OP -> readNoOp(in);
            case COMMAND -> readCommand(in);
            case OPEN_SESSION -> readOpenSession(0, in);
            case OPEN_NAMED_SESSION -> readOpenSession(readNumber(in), in);
            case CLOSE_SESSION -> new Payload.CloseSession(readNumber(in));
            case RECONFIGURE -> new Payload.Reconfigure(readConfiguration(in));
            default -> throw new IllegalArgumentException("unknown kind of entry " + kind);
        };
    }

    private static Payload readNoOp(ByteBuffer in) {
        return switch (in.hasRemaining() ? in.get() : NO_OP) {
            case VERIFY -> new Payload.Verify();
            case DATE -> new Payload.NoOp(Optional.of(DateStamp.read(in)));
            default -> new Payload.NoOp();
        };
    }

    private static void writeOpenSession(Payload.OpenSession open, ByteBuffer out) {
        out.put(open.id() == 0 ? OPEN_SESSION : OPEN_NAMED_SESSION);
        if (open.id() != 0) {
            writeNumber(open.id(), out);
        }
        writeNumber(open.maxSessions(), out);
        writeNumber(open.window(), out);
        writeNumber(open.expireAfterMillis(), out);
        writeNumber(open.maxReplyBytes(), out);
    }

    private static Payload readOpenSession(long session, ByteBuffer in) {
        int maxSessions = (int) readNumber(in);
        int window = (int) readNumber(in);
        return in.hasRemaining()
                ? new Payload.OpenSession(session, maxSessions, window, readNumber(in), readNumber(in))
                : new Payload.OpenSession(maxSessions, window);
    }

    private static Payload readCommand(ByteBuffer in) {
        long session = readNumber(in);
        long sequence = readNumber(in);
        long firstUnacknowledged = readNumber(in);
        byte[] command = new byte[in.remaining()];
        in.get(command);
        return new Payload.Command(session, sequence, firstUnacknowledged, command);
    }

    private static int bound(Configuration configuration) {
        int bound = 3 * MAX_VARINT_BYTES;
        for (var member : configuration.members().entrySet()) {
            bound += 5 * (MAX_VARINT_BYTES + member.getKey().name().length())
                    + 3 * member.getValue().length()
                    + Long.BYTES;
        }
        for (String machine : configuration.decisions().versions().keySet()) {
            bound += 2 * MAX_VARINT_BYTES + 3 * machine.length();
        }
        bound += ShardingCodec.bound(configuration.decisions().sharding());
        return bound + (15 + 3 * configuration.decisions().skipped().size()) * MAX_VARINT_BYTES;
    }

    private static void writeConfiguration(Configuration configuration, ByteBuffer out) {
        writeNumber(configuration.members().size(), out);
        configuration.members().forEach((node, address) -> {
            writeText(node.name(), out);
            writeText(address, out);
        });
        writeNodes(configuration.voters(), out);
        writeNodes(configuration.outgoing(), out);
        writeNodes(configuration.leaving(), out);
        writeNumber(configuration.storageIds().size(), out);
        configuration.storageIds().forEach((node, storage) -> {
            writeText(node.name(), out);
            out.putLong(storage);
        });
        if (configuration.rules().namesLevel()) {
            writeNumber(configuration.formatLevel(), out);
        }
        if (configuration.rules().hasDecisions()) {
            writeDecisions(configuration.decisions(), out);
        }
    }

    /** Leaves out the parts at the end that are empty. */
    private static void writeDecisions(Decisions decisions, ByteBuffer out) {
        writeNumber(decisions.quotaBytes(), out);
        writeNumber(decisions.generation(), out);
        writeNumber(decisions.restored() ? 1 : 0, out);
        writeNumber(decisions.skipped().size(), out);
        decisions.skipped().forEach(index -> writeNumber(index, out));
        boolean withSixthLevel = !decisions.skipCauses().isEmpty() || hasSetParts(decisions);
        boolean withShards = withSixthLevel || !decisions.sharding().equals(Sharding.NONE);
        boolean withDiskQuota = withShards || !decisions.diskQuota().equals(DiskQuota.NONE);
        if (withDiskQuota || !decisions.versions().isEmpty()) {
            writeNumber(decisions.versions().size(), out);
        }
        decisions.versions().forEach((machine, version) -> {
            writeText(machine, out);
            writeNumber(version, out);
        });
        if (withDiskQuota) {
            writeNumber(decisions.diskQuota().bytes(), out);
            writeNumber(decisions.diskQuota().keyValues() ? 1 : 0, out);
        }
        if (withShards) {
            ShardingCodec.write(decisions.sharding(), out);
        }
        if (withSixthLevel) {
            writeSixthLevel(decisions, out);
        }
    }

    private static boolean hasSetParts(Decisions decisions) {
        return decisions.allotment().isPresent()
                || decisions.sharding().ownKeys().isPresent()
                || !decisions.sharding().removed().isEmpty()
                || !ShardingCodec.laterLayouts(decisions.sharding()).isEmpty();
    }

    private static void writeSixthLevel(Decisions decisions, ByteBuffer out) {
        ShardingCodec.writeList(decisions.skipCauses(), SkipCause::write, out);
        if (hasSetParts(decisions)) {
            ShardingCodec.writeList(decisions.allotment().stream().toList(), Allotment::write, out);
            ShardingCodec.writeList(decisions.sharding().removed(), ShardingCodec::writeRemoved, out);
        }
        List<ShardLayout> later = ShardingCodec.laterLayouts(decisions.sharding());
        Optional<OwnKeys> ownKeys = decisions.sharding().ownKeys();
        if (!later.isEmpty() || ownKeys.isPresent()) {
            ShardingCodec.writeList(later, ShardingCodec::writeLayout, out);
        }
        ownKeys.ifPresent(keys -> ShardingCodec.writeList(List.of(keys), ShardingCodec::writeOwnKeys, out));
    }

    private static Decisions readDecisions(ByteBuffer in) {
        if (!in.hasRemaining()) {
            return Decisions.NONE;
        }
        long quotaBytes = readNumber(in);
        long generation = readNumber(in);
        boolean restored = readNumber(in) != 0;
        List<Long> skipped = new ArrayList<>();
        for (long left = readNumber(in); left > 0; left--) {
            skipped.add(readNumber(in));
        }
        SortedMap<String, Integer> versions = new TreeMap<>();
        for (long left = in.hasRemaining() ? readNumber(in) : 0; left > 0; left--) {
            versions.put(readText(in), (int) readNumber(in));
        }
        DiskQuota onDisk = in.hasRemaining() ? new DiskQuota(readNumber(in), readNumber(in) != 0) : DiskQuota.NONE;
        Sharding sharding = in.hasRemaining() ? ShardingCodec.read(in) : Sharding.NONE;
        List<SkipCause> causes = readIfAny(SkipCause::read, in);
        Optional<Allotment> allotment = readIfAny(Allotment::read, in).stream().findFirst();
        sharding = sharding.removing(readIfAny(ShardingCodec::readRemoved, in));
        for (ShardLayout later : readIfAny(ShardingCodec::readLayout, in)) {
            sharding = sharding.placing(later);
        }
        sharding = sharding.owning(
                readIfAny(ShardingCodec::readOwnKeys, in).stream().findFirst());
        return new Decisions(quotaBytes, generation, restored, skipped, versions, onDisk, sharding, causes, allotment);
    }

    private static <T> List<T> readIfAny(Function<ByteBuffer, T> reader, ByteBuffer in) {
        return in.hasRemaining() ? ShardingCodec.readList(reader, in) : List.of();
    }

    private static Configuration readConfiguration(ByteBuffer in) {
        SortedMap<NodeId, String> members = new TreeMap<>();
        for (long left = readNumber(in); left > 0; left--) {
            members.put(NodeId.of(readText(in)), readText(in));
        }
        SortedSet<NodeId> voters = readNodes(in);
        SortedSet<NodeId> outgoing = readNodes(in);
        return in.hasRemaining()
                ? new Configuration(members, voters, outgoing, readNodes(in), readStorageIds(in), readFormatLevel(in))
                        .with(readDecisions(in))
                : new Configuration(members, voters, outgoing); // written before members could be changed
    }

    private static int readFormatLevel(ByteBuffer in) {
        return in.hasRemaining() ? (int) readNumber(in) : FormatLevel.FIRST;
    }

    private static SortedMap<NodeId, Long> readStorageIds(ByteBuffer in) {
        SortedMap<NodeId, Long> storageIds = new TreeMap<>();
        for (long left = readNumber(in); left > 0; left--) {
            storageIds.put(NodeId.of(readText(in)), in.getLong());
        }
        return storageIds;
    }

    private static void writeNodes(SortedSet<NodeId> nodes, ByteBuffer out) {
        writeNumber(nodes.size(), out);
        nodes.forEach(node -> writeText(node.name(), out));
    }

    private static SortedSet<NodeId> readNodes(ByteBuffer in) {
        SortedSet<NodeId> nodes = new TreeSet<>();
        for (long left = readNumber(in); left > 0; left--) {
            nodes.add(NodeId.of(readText(in)));
        }
        return nodes;
    }

    static void writeText(String text, ByteBuffer out) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        writeNumber(bytes.length, out);
        out.put(bytes);
    }

    static String readText(ByteBuffer in) {
        long length = readNumber(in);
        if (length < 0 || length > in.remaining()) {
            throw new IllegalArgumentException("a text of " + length + " bytes, with " + in.remaining() + " left");
        }
        byte[] bytes = new byte[(int) length];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /**
     * Writes a variable-length integer: seven bits in each byte, lowest first, with the high bit set in all but the
     * last.
     */
    static void writeNumber(long number, ByteBuffer out) {
        long left = number;
        while ((left & ~0x7FL) != 0) {
            out.put((byte) (left | 0x80));
            left >>>= 7;
        }
        out.put((byte) left);
    }

    /** The number of bytes that {@link #writeNumber} writes. */
    private static int sizeOf(long number) {
        int bits = Long.SIZE - Long.numberOfLeadingZeros(number | 1);
        return (bits + 6) / 7;
    }

    static long readNumber(ByteBuffer in) {
        long number = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            byte next = in.get();
            number |= (long) (next & 0x7F) << shift;
            if (next >= 0) {
                return number;
            }
        }
        throw new IllegalArgumentException("a number longer than " + MAX_VARINT_BYTES + " bytes");
    }
}
