package io.balsa.lock.protocol;

import io.balsa.InternalApi;
import io.balsa.lock.protocol.LockReply.Status;
import io.balsa.model.ByteReader;
import io.balsa.model.ByteWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Who holds a name and who waits for it. Sessions are not shown, because a client that knows the id of a session can
 * act for it.
 *
 * @param limit how many permits the name has; 0 when it is free
 * @param holders the first {@link #MAX_SHOWN} holders, the oldest first
 * @param holderCount the number of all holders
 * @param waiting the values of the first {@link #MAX_SHOWN} owners in the queue
 * @param waitingCount the number of all owners in the queue
 * @param fence the fence of the newest holder; 0 when the name is free
 */
@InternalApi
public record LockState(
        String name,
        int limit,
        List<Holder> holders,
        int holderCount,
        List<byte[]> waiting,
        int waitingCount,
        long fence) {
    /** Largest number of holders, and of waiting owners, in a state. */
    public static final int MAX_SHOWN = 100;

    /**
     * An owner that holds permits.
     *
     * @param fence larger than the fences of all earlier grants
     * @param count how often the owner has acquired them
     * @param value what the owner has announced
     */
    public record Holder(long fence, int permits, int count, byte[] value) {}

    /**
     * A part of the states that were asked for.
     *
     * @param next the start of the next page, see {@link LockQuery.Find#after(String)}; empty when there are no more
     *     names
     */
    public record Page(List<LockState> states, Optional<String> next) {

        public byte[] encode() {
            return LockReply.begin(Status.DONE)
                    .optionalText(next)
                    .list(states, LockState::write)
                    .end();
        }

        /** Merges the answers of several shards to one query, up to the first name after which one of them has more. */
        public static Page merge(List<Page> pages, int limit) {
            List<LockState> all = pages.stream()
                    .flatMap(page -> page.states().stream())
                    .sorted(Comparator.comparing(LockState::name))
                    .toList();
            Optional<String> last = Stream.concat(
                            pages.stream().flatMap(page -> page.next().stream()),
                            all.size() > limit ? Stream.of(all.get(limit - 1).name()) : Stream.empty())
                    .min(Comparator.naturalOrder());
            return new Page(
                    all.stream()
                            .filter(state -> last.isEmpty() || state.name().compareTo(last.get()) <= 0)
                            .toList(),
                    last);
        }

        /**
         * Decodes the answer to a {@link LockQuery.Find}.
         *
         * @throws LockFormatException when the bytes are anything else
         */
        public static Page decode(byte[] bytes) throws LockFormatException {
            return ByteReader.decode(bytes, LockFormatException::new, in -> {
                Optional<String> next = afterStatus(in).optionalText();
                return new Page(in.list(in.count(), LockState::read), next);
            });
        }
    }

    /** Returns the state of a name that is not in use. */
    public static LockState free(String name) {
        return new LockState(name, 0, List.of(), 0, List.of(), 0, 0);
    }

    public boolean isFree() {
        return holderCount == 0;
    }

    public byte[] encode() {
        return write(LockReply.begin(Status.DONE), this).end();
    }

    /**
     * Decodes the answer to a {@link LockQuery.Get}.
     *
     * @throws LockFormatException when the bytes are anything else
     */
    public static LockState decode(byte[] bytes) throws LockFormatException {
        return ByteReader.decode(bytes, LockFormatException::new, in -> read(afterStatus(in)));
    }

    private static ByteReader<LockFormatException> afterStatus(ByteReader<LockFormatException> in)
            throws LockFormatException {
        Status status = LockReply.status(in);
        if (status != Status.DONE) {
            throw new LockFormatException("the lock machine has refused the query: " + status);
        }
        return in;
    }

    private static ByteWriter write(ByteWriter out, LockState state) {
        return out.text(state.name)
                .integer(state.limit)
                .list(state.holders, LockState::writeHolder)
                .integer(state.holderCount)
                .list(state.waiting, ByteWriter::bytes)
                .integer(state.waitingCount)
                .number(state.fence);
    }

    private static void writeHolder(ByteWriter out, Holder holder) {
        out.number(holder.fence).integer(holder.permits).integer(holder.count).bytes(holder.value);
    }

    private static LockState read(ByteReader<LockFormatException> in) throws LockFormatException {
        return new LockState(
                in.text(),
                in.integer(),
                in.list(in.count(), one -> new Holder(one.number(), one.integer(), one.integer(), one.bytes())),
                in.integer(),
                in.list(in.count(), ByteReader::bytes),
                in.integer(),
                in.number());
    }
}
