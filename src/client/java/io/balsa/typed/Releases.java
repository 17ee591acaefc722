package io.balsa.typed;

import io.balsa.client.BalsaClient;
import io.balsa.typed.protocol.EffectRequest;
import io.balsa.typed.protocol.Ticket;
import java.util.ArrayList;
import java.util.List;

/** Tells a machine which stashed commands and answers its client needs no more. Any thread may use it. */
final class Releases {
    /** Answers that have arrived are released when they have so many bytes, because all clients share one limit. */
    private static final int MOST_BYTES = 16 * 1024;

    private final BalsaClient client;

    /** The stashed commands whose answers have arrived, and that the cluster still keeps. */
    private final List<Ticket> collected = new ArrayList<>();

    private long collectedBytes;

    Releases(BalsaClient client) {
        this.client = client;
    }

    /** Releases answers in batches. One that fails is not repeated: the cluster drops an answer after a minute. */
    void answered(Ticket ticket, int bytes) {
        List<Ticket> batch;
        synchronized (this) {
            collected.add(ticket);
            collectedBytes += bytes;
            if (collected.size() < EffectRequest.MOST_TICKETS && collectedBytes < MOST_BYTES) {
                return;
            }
            batch = List.copyOf(collected);
            collected.clear();
            collectedBytes = 0;
        }
        client.submit(new EffectRequest.Release(batch).encode());
    }

    /**
     * Takes a command from the stash. It is repeated through an outage of any length, because the command's wait is in
     * log time, which stands still meanwhile.
     *
     * @param keepsAnswer whether the request may be repeated, and must then get what the machine has given it
     */
    void withdraw(Ticket ticket, boolean keepsAnswer) {
        repeat(keepsAnswer ? new EffectRequest.EndWait(ticket) : new EffectRequest.Release(List.of(ticket)));
    }

    private void repeat(EffectRequest request) {
        long askedAt = System.nanoTime();
        client.submit(request.encode()).whenComplete((applied, failure) -> {
            if (Polling.mayPass(client, failure)) {
                Polling.again(client, askedAt, () -> repeat(request));
            }
        });
    }
}
