package io.balsa.model;

import io.balsa.InternalApi;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongUnaryOperator;

/**
 * The newest terms of a log, also those that were compacted, each with a random number of its leader.
 *
 * <p>When a majority of the voters is set back to older copies of their folders, they forget votes and entries. They
 * then write other entries at the same indexes, often in the same terms again. Both logs have one {@link History}, and
 * only their lineages show that they have parted.
 *
 * @param terms oldest first and without a gap; at most {@value #MAX_TERMS}; empty for an empty log
 */
@InternalApi
public record Lineage(List<Term> terms) {
    public static final Lineage NONE = new Lineage(List.of());

    public static final int MAX_TERMS = 128;

    /** The nonce of a term that a version before format level 5 has led, or that a restore has begun. */
    public static final long NO_NONCE = 0;

    /**
     * @param firstIndex of the term's first entry; for the oldest term it may be that of a later one
     * @param nonce the random number that the leader drew when it was elected, or {@link #NO_NONCE}
     */
    public record Term(long term, long firstIndex, long nonce) {}

    public Lineage {
        terms = List.copyOf(terms.subList(Math.max(0, terms.size() - MAX_TERMS), terms.size()));
    }

    /**
     * Returns the lineage of a log. This one provides the compacted terms, if it agrees with the log's base.
     *
     * @param starts the base of the log, and then the first entry of each later term
     * @param nonces gives the nonce of a term
     */
    public Lineage continuedBy(List<EntryId> starts, LongUnaryOperator nonces) {
        EntryId base = starts.get(0);
        List<Term> all = new ArrayList<>();
        if (termAt(base.index()).equals(OptionalLong.of(base.term()))) {
            terms.stream().filter(term -> term.firstIndex <= base.index()).forEach(all::add);
        } else if (base.index() > 0) {
            all.add(new Term(base.term(), base.index(), nonces.applyAsLong(base.term())));
        }
        for (EntryId start : starts.subList(1, starts.size())) {
            all.add(new Term(start.term(), start.index(), nonces.applyAsLong(start.term())));
        }
        return new Lineage(all);
    }

    public Lineage with(Term next) {
        List<Term> more = new ArrayList<>(terms);
        more.add(next);
        return new Lineage(more);
    }

    /** Returns the term of the entry at an index, if the lineage reaches back so far. The last term has no end. */
    public OptionalLong termAt(long index) {
        for (int i = terms.size() - 1; i >= 0; i--) {
            if (terms.get(i).firstIndex <= index) {
                return OptionalLong.of(terms.get(i).term);
            }
        }
        return OptionalLong.empty();
    }

    /** Whether both lineages reach back to this index, and have entries of different terms there. */
    public boolean differsAt(long index, Lineage other) {
        OptionalLong own = termAt(index);
        OptionalLong others = other.termAt(index);
        return own.isPresent() && others.isPresent() && !own.equals(others);
    }

    /** Returns {@link #NO_NONCE} for a term that is not here. */
    public long nonceOf(long term) {
        return terms.stream()
                .filter(one -> one.term == term)
                .mapToLong(Term::nonce)
                .findFirst()
                .orElse(NO_NONCE);
    }

    public long lastNonce() {
        return terms.isEmpty() ? NO_NONCE : terms.get(terms.size() - 1).nonce;
    }
}
