package io.balsa.role.peer;

import io.balsa.InternalApi;
import io.balsa.protocol.Edition;
import io.balsa.protocol.Local;
import io.balsa.protocol.Pulse;
import java.util.Optional;

/**
 * What the pulses of a peer's node say about that peer. A peer is <em>vouched for</em> while its row belongs to the
 * start whose greeting this server has admitted, and shows that it has admitted this server too. It then counts as
 * heard, although it sends nothing.
 */
@InternalApi
public final class Vouch {

    private static final long NEVER = Long.MIN_VALUE / 2;

    private Optional<Pulse.Row> row = Optional.empty();
    private Optional<Pulse.Contact> contact = Optional.empty();
    private boolean applies;
    private boolean holds;
    private boolean hasSpoken;
    private long endedAt = NEVER;

    /**
     * @param accepted whether this server lets pulses stand for this peer
     * @param admitted the peer's last greeting that this server has admitted
     * @param own this server's greeting
     */
    public void update(Optional<Local.PeerRow> latest, boolean accepted, Edition admitted, Edition own) {
        Optional<Pulse.Row> next = latest.flatMap(Local.PeerRow::row);
        endedAt = heardAt();
        hasSpoken &= row.isEmpty() || next.isPresent();
        row = next;
        applies = accepted;
        contact = latest.map(Local.PeerRow::contact).or(() -> contact).filter(any -> applies || row.isPresent());
        holds = applies
                && row.filter(shown -> shown.start() == admitted.start()
                                && shown.admitted().start() == own.start())
                        .isPresent();
    }

    void onMessage() {
        hasSpoken = true;
    }

    public boolean holds() {
        return holds;
    }

    boolean applies() {
        return applies;
    }

    /** Whether no server of the peer is known to run. A row will show when one does. */
    boolean showsAbsence(boolean isHeardRecently) {
        return applies && row.isEmpty() && !(hasSpoken && isHeardRecently);
    }

    /** When the last pulse arrived that has vouched for the peer, in nanoseconds. */
    public long heardAt() {
        return holds ? contact.orElseThrow().heardAt() : endedAt;
    }

    /** Present while the pulses measure the link, because greetings may be too rare for that. */
    public Optional<Pulse.Contact> contact() {
        return contact;
    }

    public boolean leadsIn(long term) {
        return holds && row.orElseThrow().leads() && row.orElseThrow().term() == term;
    }

    /** Whether the peer follows this server in this term, and waits for no heartbeat. */
    public boolean followsIn(long term) {
        return holds && row.orElseThrow().follows() && row.orElseThrow().term() == term;
    }

    public boolean hasCommitted(long index) {
        return holds && row.orElseThrow().commitIndex() >= index;
    }

    public boolean hasGreeting(Edition own) {
        return holds && row.orElseThrow().admitted().equals(own);
    }
}
