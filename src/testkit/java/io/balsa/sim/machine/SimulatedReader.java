package io.balsa.sim.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.Applied;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.UnavailableException;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.sim.runtime.Violation;
import io.balsa.typed.Event;
import io.balsa.typed.EventSubscription;
import io.balsa.typed.TypedClient;
import io.balsa.typed.protocol.Bookmarks;
import io.balsa.typed.protocol.EffectRequest;
import io.balsa.typed.protocol.ReaderReply;
import io.balsa.typed.protocol.ReaderReply.Part;
import io.balsa.typed.protocol.ReaderReply.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * A program that reads the events of a typed machine with the production {@link EventSubscription}, and confirms some.
 * It crashes and goes on. Now and then it is removed, and begins again under another name. It checks that it gets each
 * position that it wants; {@code sim.effects} checks what each position holds.
 *
 * <p>It does not know the user's records. So once a page is in the history, its events become one of two kinds.
 */
final class SimulatedReader {
    private static final String RULE = "A reader gets each event, in order and with no gap";
    private static final int LONGEST_PAUSE_MILLIS = 200;
    private static final int LONGEST_LIFE_MILLIS = 2000;
    private static final Duration WAIT = Duration.ofHours(1);
    private static final String NO_BOOKMARK = "0";

    private final String program;
    private final String machine;
    private final boolean storesBookmark;
    private final RecordedClient.Context context;
    private final SplittableRandom random;
    private Optional<RecordedClient> process = Optional.empty();
    private int starts;
    private int names;
    private boolean mayBeRemoved;
    private boolean isClosing;

    /** The newest position that it has handled or begun at under its present name. It outlives a crash. */
    private long handled = EffectRequest.CONFIRMED;

    /** The bookmark of the last event that it has got. It outlives a crash too. */
    private String bookmark = NO_BOOKMARK;

    /** The position after which the present subscription goes on. */
    private long cursor;

    sealed interface Kind {}

    record Wanted() implements Kind {}

    record Other() implements Kind {}

    /** @param storesBookmark whether it wants one kind and goes on after its bookmark, or after its confirmations */
    SimulatedReader(String program, String machine, boolean storesBookmark, RecordedClient.Context context) {
        this.program = program;
        this.machine = machine;
        this.storesBookmark = storesBookmark;
        this.context = context;
        this.random = context.environment().random().split();
        Duration delay = Duration.ofMillis(random.nextInt(LONGEST_LIFE_MILLIS / 4));
        context.environment().runtime().after(delay.toNanos(), this::start);
    }

    String machine() {
        return machine;
    }

    /** From now on it does not crash, and is not removed. */
    void close() {
        isClosing = true;
    }

    boolean hasHandled(long position) {
        return handled >= 0 && nextWanted(handled) > position;
    }

    void kill() {
        process.ifPresent(RecordedClient::kill);
    }

    private String name() {
        return program + "-" + names;
    }

    private RecordedClient running() {
        return process.orElseThrow();
    }

    private TypedClient client() {
        return TypedClient.of(running().clientOf(machine, this::withKinds));
    }

    private void start() {
        kill();
        process = Optional.of(new RecordedClient(program + "-" + ++starts, context, started -> {
            started.later(0, this::subscribe);
            started.later(random.nextInt(LONGEST_LIFE_MILLIS / (storesBookmark ? 2 : 1)), this::crash);
            started.later(random.nextInt(4 * LONGEST_LIFE_MILLIS), this::remove);
        }));
    }

    private void crash() {
        if (!isClosing) {
            start();
        }
    }

    private void remove() {
        if (!isClosing) {
            mayBeRemoved = true;
            client().removeReader(name());
        }
    }

    private void subscribe() {
        EventSubscription<? extends Kind> events =
                storesBookmark ? client().events(name(), Wanted.class, bookmark) : client().events(name(), Kind.class);
        running().when(events.registration(), (position, failure) -> {
            if (failure == null) {
                onRegistered((Long) position);
                read(events);
            } else {
                onFailure(events, failure, true);
            }
        });
    }

    private void onRegistered(long position) {
        if (handled == EffectRequest.CONFIRMED || (mayBeRemoved && (!storesBookmark || handled == 0))) {
            handled = Math.max(handled, position);
        }
        if (position >= nextWanted(handled)
                || position < Bookmarks.parse(bookmark).only().position()) {
            throw new Violation(RULE, name() + " has handled " + handled + ", and goes on after " + position);
        }
        cursor = position;
    }

    private <E> void read(EventSubscription<E> events) {
        running().when(events.next(WAIT), (page, failure) -> {
            if (failure != null) {
                onFailure(events, failure, false);
                return;
            }
            page.forEach(this::handle);
            if (!page.isEmpty() && random.nextInt(4) > 0) {
                events.confirm(page.get(page.size() - 1));
            }
            running().later(random.nextInt(LONGEST_PAUSE_MILLIS), () -> read(events));
        });
    }

    private void handle(Event<?> event) {
        if (event.position() != nextWanted(cursor)) {
            throw new Violation(RULE, name() + " has got position " + event.position() + " after " + cursor);
        }
        cursor = event.position();
        handled = Math.max(handled, cursor);
        bookmark = storesBookmark ? event.bookmark() : bookmark;
    }

    /**
     * A late confirmation of a process that has crashed may overtake the next one, which has begun further back. But
     * the cluster must accept the bookmark. The version that runs may have no events yet.
     */
    private void onFailure(EventSubscription<?> events, Throwable failure, boolean isRegistration) {
        boolean isOutOfRange = is(Refusal.OUT_OF_RANGE, failure);
        if (mayBeRemoved && (isOutOfRange || is(Refusal.NO_READER, failure))) {
            names++;
            mayBeRemoved = false;
            handled = EffectRequest.CONFIRMED;
            bookmark = NO_BOOKMARK;
        } else if (isRegistration ? !mayPass(failure) : !isOutOfRange) {
            throw new Violation(RULE, name() + " has handled " + handled + ", and fails with " + failure);
        }
        events.close();
        running().later(random.nextInt(LONGEST_PAUSE_MILLIS), this::subscribe);
    }

    private static boolean mayPass(Throwable failure) {
        return failure instanceof UnavailableException
                || failure instanceof OutcomeUnknownException
                || is(Refusal.UNSUPPORTED, failure)
                || is(Refusal.SESSIONS_FULL, failure);
    }

    private static boolean is(Refusal refusal, Throwable failure) {
        return failure instanceof RefusedException refused && refused.refusal() == refusal;
    }

    private Applied withKinds(byte[] query, Applied answer) {
        try {
            ReaderReply page = ReaderReply.decode(answer.reply());
            if (EffectRequest.decode(query).orElseThrow() instanceof EffectRequest.ReadEvents read) {
                onPage(read, page);
            }
            List<Part> parts =
                    page.events().stream().map(SimulatedReader::withKind).toList();
            return new Applied(
                    answer.index(), new ReaderReply(page.status(), page.position(), parts, page.source()).encode());
        } catch (IOException noPage) {
            return answer;
        }
    }

    /** A reader that is removed before its first event cannot be told from a new one, which may begin at any time. */
    private void onPage(EffectRequest.ReadEvents query, ReaderReply page) {
        if (mayBeRemoved && query.after() == 0 && query.reader().equals(name()) && page.status() == Status.DONE) {
            cursor = Math.max(cursor, page.position());
            handled = Math.max(handled, cursor);
        }
    }

    private static Part withKind(Part event) {
        byte[] bytes = (isOfWantedKind(event.position()) ? "Wanted {}" : "Other {}").getBytes(UTF_8);
        return new Part(event.position(), event.index(), event.time(), event.version(), 0, bytes, event.date());
    }

    private static boolean isOfWantedKind(long position) {
        return position % 12 < 2;
    }

    private long nextWanted(long after) {
        return !storesBookmark || isOfWantedKind(after + 1) ? after + 1 : nextWanted(after + 1);
    }
}
