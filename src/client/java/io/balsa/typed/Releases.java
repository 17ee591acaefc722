package io.balsa.typed;

import io.balsa.client.BalsaClient;
import io.balsa.typed.protocol.EffectRequest;
import io.balsa.typed.protocol.Ticket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.Function;

/** Tells a machine which stashed commands and answers its client needs no more. Any thread may use it. */
final class Releases {
    /** Answers that have arrived are released when they have so many bytes, because all clients share one limit. */
    private static final int MOST_BYTES = 16 * 1024;

    private final BalsaClient client;

    private final Batch released = new Batch(EffectRequest.Release::new);
    private final Batch handedOver = new Batch(EffectRequest.HandedOver::new);

    Releases(BalsaClient client) {
        this.client = client;
    }

    /**
     * Releases answers in batches. One that fails is not repeated: the cluster drops an answer after a minute.
     *
     * @param keepsAnswer whether the request may be repeated. The cluster then keeps the answer while it has room
     */
    void answered(Ticket ticket, int bytes, boolean keepsAnswer) {
        (keepsAnswer ? handedOver : released).add(ticket, bytes).ifPresent(request -> client.submit(request.encode()));
    }

    /**
     * Takes a command from the stash. It is repeated through an outage of any length, because the command's wait is in
     * log time, which stands still meanwhile.
     *
     * @param keepsAnswer whether the request may be repeated, and must then get what the machine has given it
     */
    void withdraw(Ticket ticket, boolean keepsAnswer) {
        EffectRequest request =
                keepsAnswer ? new EffectRequest.EndWait(ticket) : new EffectRequest.Release(List.of(ticket));
        Future<?> _ = Polling.timersOf(client)
                .repeat(
                        Polling.PAUSE,
                        () -> client.submit(request.encode()),
                        last -> Polling.mayPass(client, last.failure()));
    }

    /** Stashed commands whose answers have arrived, and of which the cluster has not been told. */
    private static final class Batch {
        private final Function<List<Ticket>, EffectRequest> request;
        private final List<Ticket> tickets = new ArrayList<>();
        private long bytes;

        Batch(Function<List<Ticket>, EffectRequest> request) {
            this.request = request;
        }

        /** Returns the request when the batch is full. */
        synchronized Optional<EffectRequest> add(Ticket ticket, int size) {
            tickets.add(ticket);
            bytes += size;
            if (tickets.size() < EffectRequest.MOST_TICKETS && bytes < MOST_BYTES) {
                return Optional.empty();
            }
            EffectRequest full = request.apply(List.copyOf(tickets));
            tickets.clear();
            bytes = 0;
            return Optional.of(full);
        }
    }
}
