package io.balsa.lock;

import java.util.ArrayList;
import java.util.List;

/**
 * The claims that wait for a name, in the order of arrival. A claim may leave from any place.
 *
 * <p>Each claim has a slot of an array. The slots of claims that have left stay empty until the array is full or nearly
 * empty. A binary indexed tree (Fenwick tree) counts the claims in the slots, so finding the place of a claim takes
 * logarithmic time.
 */
final class ClaimQueue {
    private static final int SMALLEST = 4;

    private Claim[] slots = {};

    /** The element {@code i} counts the claims in the last {@code i & -i} of the first {@code i} slots. */
    private int[] counts = {};

    /** The slot of the first claim; equal to {@link #end} when the queue is empty. */
    private int first;

    /** The slot of the next claim that arrives. */
    private int end;

    private int size;

    boolean isEmpty() {
        return size == 0;
    }

    int size() {
        return size;
    }

    /** Returns the first claim of a queue that is not empty. */
    Claim first() {
        return slots[first];
    }

    /** Returns the first claims, at most {@code most}. */
    List<Claim> first(int most) {
        List<Claim> claims = new ArrayList<>(Math.min(most, size));
        for (int slot = first; slot < end && claims.size() < most; slot++) {
            if (slots[slot] != null) {
                claims.add(slots[slot]);
            }
        }
        return claims;
    }

    void add(Claim claim) {
        if (end == slots.length) {
            removeEmptySlots();
        }
        claim.slot(end);
        slots[end] = claim;
        addToCounts(end, 1);
        end++;
        size++;
    }

    void remove(Claim claim) {
        slots[claim.slot()] = null;
        addToCounts(claim.slot(), -1);
        size--;
        while (first < end && slots[first] == null) {
            first++;
        }
        if (slots.length > SMALLEST && size < slots.length / 8) {
            removeEmptySlots();
        }
    }

    /** Returns the place of a claim, from 1 on. */
    int place(Claim claim) {
        int place = 0;
        for (int i = claim.slot() + 1; i > 0; i -= i & -i) {
            place += counts[i];
        }
        return place;
    }

    private void addToCounts(int slot, int change) {
        for (int i = slot + 1; i < counts.length; i += i & -i) {
            counts[i] += change;
        }
    }

    /** Moves the claims to the beginning of an array that has room for as many again. */
    private void removeEmptySlots() {
        List<Claim> claims = first(size);
        slots = new Claim[Math.max(SMALLEST, 2 * size)];
        counts = new int[slots.length + 1];
        first = 0;
        end = 0;
        size = 0;
        claims.forEach(this::add);
    }
}
