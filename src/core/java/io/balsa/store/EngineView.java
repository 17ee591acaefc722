package io.balsa.store;

import io.balsa.store.StoreView.Entry;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** A view of the engine that several readers share. The last one to release it closes it. */
final class EngineView implements SortedPairs {
    /** Most ranges are read only for their first entries, so pages begin small and grow. */
    private static final int FIRST_PAGE = 4;

    private static final int LARGEST_PAGE = 1024;
    private static final int PAGE_BYTES = 256 << 10;

    /** Empty while nothing has been written to an engine. */
    private final Optional<Engine.View> view;

    private final EngineFailure failure;
    private final AtomicInteger holders = new AtomicInteger(1);

    EngineView(Optional<Engine.View> view, EngineFailure failure) {
        this.view = view;
        this.failure = failure;
    }

    /** @throws IllegalStateException when the view is closed */
    EngineView retain() {
        if (holders.getAndUpdate(count -> count == 0 ? 0 : count + 1) == 0) {
            throw new IllegalStateException("a view of the store is used after its end");
        }
        return this;
    }

    void release() {
        if (holders.decrementAndGet() == 0) {
            view.ifPresent(Engine.View::close);
        }
    }

    @Override
    public byte[] find(byte[] key) {
        return view.isEmpty() ? null : read(open -> open.find(key));
    }

    private <T> T read(Function<Engine.View, T> reading) {
        retain();
        try {
            return failure.watch(() -> reading.apply(view.orElseThrow()));
        } finally {
            release();
        }
    }

    @Override
    public Iterator<Entry> iterate(KeyRange range) {
        return view.isEmpty() ? Collections.emptyIterator() : new Pages(range);
    }

    /** Reads page by page, so that nothing of the engine stays open when a reader stops early. */
    private final class Pages implements CountedScan {
        private Iterator<Entry> page = Collections.emptyIterator();
        private KeyRange rest;
        private boolean ended;
        private int size = FIRST_PAGE;
        private long removals;

        Pages(KeyRange range) {
            this.rest = range;
        }

        @Override
        public boolean hasNext() {
            if (!page.hasNext() && !ended && !rest.isEmpty()) {
                Engine.Page found = read(open -> open.page(rest, size, PAGE_BYTES));
                List<Entry> entries = found.entries();
                ended = found.isLast();
                removals += found.afterRemovals() ? Engine.MANY_REMOVALS : 0;
                rest = entries.isEmpty()
                        ? rest
                        : rest.after(entries.get(entries.size() - 1).key());
                size = Math.min(LARGEST_PAGE, 4 * size);
                page = entries.iterator();
            }
            return page.hasNext();
        }

        @Override
        public long removals() {
            return removals;
        }

        @Override
        public Entry next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            return page.next();
        }
    }
}
