package io.balsa.store;

import io.balsa.store.StoreView.Entry;
import java.util.Iterator;
import java.util.function.UnaryOperator;

/** The entries of another iterator, each passed through a function. */
record MappedIterator(Iterator<Entry> entries, UnaryOperator<Entry> function) implements Iterator<Entry> {

    @Override
    public boolean hasNext() {
        return entries.hasNext();
    }

    @Override
    public Entry next() {
        return function.apply(entries.next());
    }
}
