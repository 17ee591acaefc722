package io.balsa.persistence.machine;

import io.balsa.typed.Table;

/** Lets the parts of the state machine declare their tables. */
interface Tables {
    <K, V> Table<K, V> declare(String name, Class<K> keys, Class<V> values);

    /** A key whose rows are together for each name, in the order of their numbers. */
    record Position(String name, long number) {}
}
