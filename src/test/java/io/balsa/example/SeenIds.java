package io.balsa.example;

import io.balsa.machine.DiskMachine;
import io.balsa.store.Store;
import io.balsa.store.StoreView;

/** Remembers each command, and replies 1 if it has seen the same bytes before. */
public final class SeenIds extends DiskMachine {
    @Override
    protected byte[] apply(Origin origin, byte[] id, Store store) {
        byte[] seen = query(id, store);
        store.put(id, new byte[0]);
        return seen;
    }

    @Override
    protected byte[] query(byte[] id, StoreView view) {
        return new byte[] {(byte) (view.get(id).isPresent() ? 1 : 0)};
    }
}
