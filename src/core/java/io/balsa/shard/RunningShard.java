package io.balsa.shard;

import io.balsa.model.NodeId;
import io.balsa.model.ShardOrder;
import io.balsa.protocol.Local;
import io.balsa.protocol.RaftMessage;
import io.balsa.role.peer.Presence;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The server of a shard, as the {@link ShardHost} sees it. The node vouches for it only while it handles its messages.
 */
final class RunningShard {

    private final ActorRef<RaftMessage> server;
    private final LocalShard local;
    private Optional<Presence.State> shown = Optional.empty();
    private long handled;
    private boolean hasMail;

    /** Counts ticks and not time, so that a pause of the whole process makes no server seem to hang. */
    private long ticksWithoutProgress;

    RunningShard(ActorRef<RaftMessage> server, LocalShard local) {
        this.server = server;
        this.local = local;
    }

    ActorRef<RaftMessage> server() {
        return server;
    }

    ShardOrder order() {
        return local.order();
    }

    Optional<NodeId> leader() {
        return local.view().leader();
    }

    void tell(RaftMessage message) {
        noteProgress();
        hasMail = true;
        server.tell(message);
    }

    private void noteProgress() {
        long now = local.view().handledMessages();
        if (now != handled) {
            handled = now;
            hasMail = false;
            ticksWithoutProgress = 0;
        }
    }

    /**
     * Returns whether {@link #shown} has changed. The server hangs if it has had work for so many ticks, and done none.
     */
    boolean tick(long patience) {
        noteProgress();
        ticksWithoutProgress += isAwake() ? 1 : 0;
        local.setHung(ticksWithoutProgress > patience);
        Optional<Presence.State> before = shown;
        shown = local.isHung() ? Optional.empty() : local.presence().state();
        return !shown.equals(before);
    }

    Optional<Presence.State> shown() {
        return shown;
    }

    void wakeForNews() {
        if (!hasMail && local.presence().mustWake()) {
            tell(Local.Tick.HELLO);
        }
    }

    boolean isAwake() {
        return hasMail || !local.presence().isResting();
    }
}
