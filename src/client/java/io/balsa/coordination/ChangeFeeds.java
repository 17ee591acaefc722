package io.balsa.coordination;

import io.balsa.Applied;
import io.balsa.InternalApi;
import io.balsa.client.Timers;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.kv.MalformedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Lets any number of watchers of prefixes wait in one shard with a few queries. Each prefix concerns all shards of a
 * set, so a query for each watcher would cost watchers times shards.
 *
 * <p>The first prefixes get a {@link ChangeFeed} each. Further ones share a feed for the beginning that they have in
 * common. A feed only tells a watcher up to which place it has missed nothing, and when to ask the shard. Thread-safe.
 */
@InternalApi
public final class ChangeFeeds {
    /** So many feeds get just the changes that a watcher wants. As many more cover neighboring prefixes. */
    private static final int EXACT_FEEDS = 8;

    /** A tunnel lets its clients share a query that waits so long. */
    private static final Duration WAIT = Duration.ofSeconds(30);

    /** A leader with too many waiting queries answers at once, and without changes. */
    private static final Duration PAUSE_AFTER_NONE = Duration.ofMillis(200);

    /** Changes that no watcher wants are read in batches. */
    private static final Duration PAUSE_AFTER_OTHERS = Duration.ofMillis(20);

    private final Queries shard;
    private final Timers timers;
    private final List<ChangeFeed> feeds = new ArrayList<>();

    /** Sends a query to the store of the shard, which may wait so long for a change. */
    @FunctionalInterface
    public interface Queries {
        CompletionStage<Applied> await(KvQuery.ChangesInGeneration query, Duration wait);
    }

    /** A point in the changes of a shard. */
    public record Place(long index, long generation) {
        public Place(KvReply.Changes page) {
            this(page.next(), page.generation());
        }

        /** Returns the query for the changes of a prefix after this place. */
        public KvQuery.ChangesInGeneration query(byte[] prefix, int limit) {
            return new KvQuery.ChangesInGeneration(new KvQuery.Changes(prefix, true, index, limit), generation);
        }
    }

    /**
     * What the feeds know of a prefix.
     *
     * @param place the prefix has not changed between the watcher's place and this one
     * @param isQuiet whether no later change is known either, and a feed would report one
     * @param answer the shard's answer for just this prefix, if a feed has got one
     */
    public record Known(Place place, boolean isQuiet, Optional<Applied> answer) {
        static Known askAfter(Place place) {
            return new Known(place, false, Optional.empty());
        }
    }

    /** A watcher's wait in this shard. */
    public final class Wait {
        private final ChangeFeed.Waiter waiter;
        private final Optional<ChangeFeed> feed;

        private Wait(ChangeFeed.Waiter waiter, Optional<ChangeFeed> feed) {
            this.waiter = waiter;
            this.feed = feed;
        }

        /** Completes when the watcher must ask the shard: its prefix has changed, or the feed cannot tell. */
        public CompletionStage<Known> ended() {
            return waiter.ended();
        }

        /** Returns whether the watcher was too far behind to wait at all. */
        public boolean isRefused() {
            return feed.isEmpty();
        }

        /** Ends the wait without completing {@link #ended}, and returns the place up to which nothing has changed. */
        public Place cancel() {
            synchronized (feeds) {
                feed.ifPresent(own -> own.cancel(waiter));
                return waiter.place();
            }
        }
    }

    public ChangeFeeds(Queries shard, Timers timers) {
        this.shard = shard;
        this.timers = timers;
    }

    /** Returns what is known without asking the shard. */
    public Known known(byte[] prefix, Place after) {
        synchronized (feeds) {
            return covering(prefix, after)
                    .filter(feed -> feed.hasConfirmed(after))
                    .map(feed -> feed.known(prefix, after))
                    .orElseGet(() -> Known.askAfter(after));
        }
    }

    /** @param after from an answer of the shard, or from this object */
    public Wait await(byte[] prefix, Place after) {
        ChangeFeed.Waiter waiter = new ChangeFeed.Waiter(prefix, after);
        ChangeFeed created;
        synchronized (feeds) {
            Optional<ChangeFeed> existing = covering(prefix, after);
            if (existing.isPresent()) {
                return new Wait(waiter, existing.filter(feed -> feed.admit(waiter)));
            }
            created = new ChangeFeed(prefixOfNewFeed(prefix), after);
            created.admit(waiter);
            feeds.add(created);
        }
        ask(created);
        return new Wait(waiter, Optional.of(created));
    }

    private Optional<ChangeFeed> covering(byte[] prefix, Place after) {
        return feeds.stream()
                .filter(feed -> feed.covers(prefix, after))
                .max(Comparator.comparingInt(feed -> feed.prefix().length));
    }

    private byte[] prefixOfNewFeed(byte[] prefix) {
        if (feeds.size() < EXACT_FEEDS) {
            return prefix;
        }
        var shared = feeds.stream().mapToInt(feed -> commonLength(prefix, feed.prefix()));
        return Arrays.copyOf(prefix, (feeds.size() < 2 * EXACT_FEEDS ? shared.max() : shared.min()).orElseThrow());
    }

    private static int commonLength(byte[] one, byte[] other) {
        int mismatch = Arrays.mismatch(one, other);
        return mismatch < 0 ? one.length : mismatch;
    }

    private void ask(ChangeFeed feed) {
        CompletionStage<?> _ = CompletableFuture.completedFuture(feed.query())
                .thenCompose(query -> shard.await(query, WAIT))
                .whenComplete((answer, failure) -> onAnswer(feed, Optional.ofNullable(answer)));
    }

    /** @param answer empty after a failure, which each watcher then meets with its own query */
    private void onAnswer(ChangeFeed feed, Optional<Applied> answer) {
        Optional<KvReply.Changes> page = answer.flatMap(ChangeFeeds::decode).filter(changes -> !changes.gap());
        List<Runnable> wakeUps;
        boolean goesOn;
        synchronized (feeds) {
            wakeUps = page.isPresent() ? feed.take(page.get(), answer.orElseThrow()) : feed.giveUp();
            goesOn = page.isPresent() && feed.goesOn();
            if (!goesOn) {
                feeds.remove(feed);
            }
        }
        if (goesOn) {
            askAgain(feed, page.orElseThrow(), !wakeUps.isEmpty());
        }
        wakeUps.forEach(Runnable::run);
    }

    private void askAgain(ChangeFeed feed, KvReply.Changes page, boolean wasWanted) {
        Duration pause = page.changes().isEmpty() ? PAUSE_AFTER_NONE : PAUSE_AFTER_OTHERS;
        timers.resume(wasWanted || page.more() ? Duration.ZERO : pause, () -> ask(feed));
    }

    private static Optional<KvReply.Changes> decode(Applied answer) {
        try {
            return Optional.of(KvReply.decode(answer.reply()).changes());
        } catch (MalformedException refused) {
            return Optional.empty();
        }
    }
}
