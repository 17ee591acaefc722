package io.balsa.typed.protocol;

import io.balsa.InternalApi;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * How far a reader has got in each shard of a set, or in its only group. Programs store its text, so that must not
 * change: the bookmarks with commas between them, and a hyphen for {@link Bookmark#CONFIRMED}.
 */
@InternalApi
public record Bookmarks(List<Bookmark> all) {
    /** Stands for what the reader has confirmed, in any number of shards. */
    public static final Bookmarks CONFIRMED = of(Bookmark.CONFIRMED);

    public static Bookmarks of(Bookmark only) {
        return new Bookmarks(List.of(only));
    }

    /** @throws IllegalArgumentException as {@link Bookmark#parse} does */
    public static Bookmarks parse(String text) {
        String[] parts = text.strip().split(",", -1);
        return new Bookmarks(Stream.of(parts)
                .map(part -> parts.length > 1 && part.equals("-") ? Bookmark.CONFIRMED : Bookmark.parse(part))
                .toList());
    }

    /** Returns these for so many shards; empty if they are of another number. A single 0 fits any number. */
    public Optional<Bookmarks> inShards(int count) {
        return all.size() == 1 && all.get(0).position() <= 0
                ? Optional.of(new Bookmarks(Collections.nCopies(count, all.get(0))))
                : Optional.of(this).filter(any -> all.size() == count);
    }

    /** @throws IllegalArgumentException when these are the bookmarks of a set */
    public Bookmark only() {
        if (all.size() > 1) {
            throw new IllegalArgumentException(
                    "no event has the position " + this + ": only the reader of a set has several");
        }
        return all.get(0);
    }

    public Bookmark in(int shard) {
        return all.get(shard < all.size() ? shard : 0);
    }

    public Bookmarks with(int shard, Bookmark next) {
        List<Bookmark> changed = new ArrayList<>(all);
        changed.set(shard, next);
        return new Bookmarks(changed);
    }

    /** Whether the others have got further in any shard. */
    public boolean areBehind(Bookmarks others) {
        for (int shard = 0; shard < others.all.size(); shard++) {
            if (in(shard).position() < others.in(shard).position()) {
                return true;
            }
        }
        return false;
    }

    /** Returns the later bookmark of each shard. */
    public Bookmarks atLeast(Bookmarks others) {
        return new Bookmarks(IntStream.range(0, all.size())
                .mapToObj(shard -> in(shard).position() < others.in(shard).position() ? others.in(shard) : in(shard))
                .toList());
    }

    /**
     * Returns how much of the handled events this stored bookmark covers: the earlier place of each shard. It covers
     * nothing if it is from another source.
     */
    public Bookmarks within(Bookmarks handled) {
        boolean isForeign = all.size() != handled.all.size()
                || IntStream.range(0, all.size())
                        .anyMatch(shard -> in(shard).hasSource()
                                && in(shard).source() != handled.in(shard).source());
        return isForeign
                ? CONFIRMED
                : new Bookmarks(IntStream.range(0, all.size())
                        .mapToObj(shard ->
                                in(shard).position() < handled.in(shard).position() ? in(shard) : handled.in(shard))
                        .toList());
    }

    @Override
    public String toString() {
        return all.stream()
                .map(one -> one.equals(Bookmark.CONFIRMED) ? "-" : one.toString())
                .collect(Collectors.joining(","));
    }
}
