package io.balsa.machine.query;

import io.balsa.InternalApi;
import io.balsa.machine.context.ApplierContext;
import io.balsa.machine.context.ApplierMessage;
import io.balsa.machine.context.ApplierParts;
import io.balsa.protocol.Client;
import io.balsa.protocol.FrameLimit;
import io.balsa.protocol.reply.ClientReply;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/**
 * Limits the bytes of large answers that this server has sent to other processes and that have not arrived. Artery
 * limits only the number of messages that wait for a connection, and a machine makes answers faster than a network
 * takes them.
 *
 * <p>A request for a receipt follows an answer on its connection. It is Pekko's {@link Identify}, which every actor
 * answers, so clients need not know of it. Answers of up to {@link Client#SMALL} bytes are not counted.
 */
@InternalApi
public final class AnswersInFlight {
    /** Answers without a receipt count as lost after this time. */
    public static final Duration EXPIRY = Duration.ofSeconds(2);

    /** One client may use at most the limit divided by this number. */
    private static final int SHARES = 4;

    private final FrameLimit frame;
    private final long limit;
    private final LongSupplier nanos;
    private final Predicate<Client> isRemote;
    private final ReceiptRequests receipts;

    /** The unconfirmed answers by client. The client that has waited longest for its receipt is the first. */
    private final Map<Client, Unconfirmed> clients = new LinkedHashMap<>();

    private long total;
    private long lastNumber;

    /** Asks a client to confirm all answers that were sent to it so far. */
    @FunctionalInterface
    public interface ReceiptRequests {
        void send(Client client, long number);
    }

    /** The answers to one client. The receipt with this number confirms {@code covered} of their bytes. */
    private record Unconfirmed(long bytes, long covered, long number, long askedAt) {}

    /** @param limit in bytes; the answer that exceeds it is still sent */
    public AnswersInFlight(
            FrameLimit frame, long limit, LongSupplier nanos, Predicate<Client> isRemote, ReceiptRequests receipts) {
        this.frame = frame;
        this.limit = limit;
        this.nanos = nanos;
        this.isRemote = isRemote;
        this.receipts = receipts;
    }

    /** A client has received the answers up to the request for this receipt. */
    public record Receipt(long number) implements ApplierMessage {}

    /** Returns one whose receipts reach the applier. */
    public static AnswersInFlight of(ApplierContext context) {
        ApplierParts parts = context.parts();
        ActorRef<ActorIdentity> receiver = context.actor()
                .messageAdapter(
                        ActorIdentity.class,
                        identity -> new Receipt(identity.correlationId() instanceof Long number ? number : 0));
        return new AnswersInFlight(
                FrameLimit.of(context.actor().getSystem()),
                parts.queries().answerBytes(),
                parts.nanos(),
                client -> client.bulk().path().address().hasGlobalScope(),
                (client, number) ->
                        Adapter.toClassic(client.bulk()).tell(new Identify(number), Adapter.toClassic(receiver)));
    }

    public FrameLimit frame() {
        return frame;
    }

    /** Returns how many bytes of replies one answer to this client may have. */
    public long largestFor(Client client) {
        return isRemote.test(client) ? frame.bytes() : Math.max(frame.bytes(), limit);
    }

    /** Returns whether replies of this size may be kept for answers that are not sent yet. */
    public boolean mayGather(long bytes) {
        return bytes < limit;
    }

    /** Returns whether an answer of this size may be sent now. */
    public boolean hasRoom(Client client, long bytes) {
        return !counts(client, bytes) || hasRoom(client);
    }

    /** Returns whether a large answer may be sent to a client in another process now. */
    public boolean hasRoom(Client client) {
        expire();
        Unconfirmed own = clients.get(client);
        return total < limit && (own == null || own.bytes() < limit / SHARES);
    }

    /** Sends an answer of about {@code bytes} bytes, and counts it even if there is no room. */
    public void send(Client client, ClientReply answer, long bytes) {
        client.answer(answer, bytes);
        if (!counts(client, bytes)) {
            return;
        }
        expire();
        total += bytes;
        Unconfirmed own = clients.get(client);
        if (own == null) {
            askForReceipt(client, bytes);
        } else {
            clients.put(client, new Unconfirmed(own.bytes() + bytes, own.covered(), own.number(), own.askedAt()));
        }
    }

    /** Frees the room of the answers that a receipt confirms. Ignores one that comes after they have expired. */
    public void confirm(long number) {
        clients.keySet().stream()
                .filter(client -> clients.get(client).number() == number)
                .findFirst()
                .ifPresent(this::confirm);
    }

    private void confirm(Client client) {
        Unconfirmed own = clients.remove(client);
        total -= own.covered();
        if (own.bytes() > own.covered()) {
            askForReceipt(client, own.bytes() - own.covered());
        }
    }

    private boolean counts(Client client, long bytes) {
        return bytes > Client.SMALL && isRemote.test(client);
    }

    private void askForReceipt(Client client, long bytes) {
        clients.put(client, new Unconfirmed(bytes, bytes, ++lastNumber, nanos.getAsLong()));
        receipts.send(client, lastNumber);
    }

    private void expire() {
        long now = nanos.getAsLong();
        for (var eldest = clients.values().iterator(); eldest.hasNext(); ) {
            Unconfirmed next = eldest.next();
            if (now - next.askedAt() < EXPIRY.toNanos()) {
                return;
            }
            total -= next.bytes();
            eldest.remove();
        }
    }
}
