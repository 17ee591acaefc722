package io.balsa.example;

import java.util.HashMap;
import java.util.Map;

/** A store that refuses the writes of a holder that has lost its lock. */
final class Invoices {
    private final Map<Integer, Long> newestFences = new HashMap<>();

    synchronized void update(int invoice, long fence) {
        long newest = newestFences.merge(invoice, fence, Math::max);
        if (fence < newest) {
            throw new IllegalStateException("fence " + fence + " is old: the lock has a new holder, with " + newest);
        }
        // Here it writes the invoice.
    }
}
