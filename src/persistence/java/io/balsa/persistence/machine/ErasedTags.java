package io.balsa.persistence.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.persistence.machine.HistoryRequests.Index;
import io.balsa.persistence.machine.HistoryRequests.ReadIndex;
import io.balsa.persistence.machine.Inspection.Kind;
import io.balsa.persistence.machine.Layout.Indexed;
import io.balsa.store.StoreView;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An erased durable state has digests in place of its tags, which may be personal data. A query by tag must still
 * report the deletion, or a projection would keep its copy of the state. So it reads the index of the digest too.
 */
final class ErasedTags {
    /** The version of the state machine from which on an erasure leaves digests. */
    static final int FIRST_VERSION = 3;

    private static final String PREFIX = "erased:";
    private static final int DIGEST_BYTES = 16;
    private static final Pattern DIGEST = Pattern.compile(PREFIX + "[0-9a-f]{" + 2 * DIGEST_BYTES + "}");

    private ErasedTags() {}

    /** Data folders store the result, so it must not change. */
    static String digestOf(String tag) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(tag.getBytes(UTF_8));
            return DIGEST.matcher(tag).matches() ? tag : PREFIX + HexFormat.of().formatHex(digest, 0, DIGEST_BYTES);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every JDK has SHA-256", impossible);
        }
    }

    /** Does {@link Layout#indexed}, and includes the states that have had the query's tag until their erasure. */
    static Stream<Indexed> indexed(Layout layout, StoreView view, ReadIndex read) {
        String name = read.kind() == Kind.STATES && read.index() == Index.TAG ? digestOf(read.name()) : read.name();
        if (name.equals(read.name())) {
            return layout.indexed(view, read);
        }
        ReadIndex erased = new ReadIndex(
                Kind.STATES, Index.TAG, name, read.minSlice(), read.maxSlice(), read.after(), read.through());
        return byOffset(new Rest(layout.indexed(view, read)), new Rest(layout.indexed(view, erased)));
    }

    private static Stream<Indexed> byOffset(Rest one, Rest other) {
        Supplier<Indexed> next = () -> (one.offset() <= other.offset() ? one : other).take();
        return Stream.iterate(next.get(), Objects::nonNull, _ -> next.get());
    }

    /** The rows of an index that are not taken yet. */
    private static final class Rest {
        private final Iterator<Indexed> rows;

        /** Null at the end. */
        private Indexed first;

        Rest(Stream<Indexed> all) {
            rows = all.iterator();
            first = rows.hasNext() ? rows.next() : null;
        }

        long offset() {
            return first == null ? Long.MAX_VALUE : first.offset();
        }

        Indexed take() {
            Indexed taken = first;
            first = rows.hasNext() ? rows.next() : null;
            return taken;
        }
    }
}
