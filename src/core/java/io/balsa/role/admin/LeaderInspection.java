package io.balsa.role.admin;

import io.balsa.InternalApi;
import io.balsa.model.NodeId;
import io.balsa.role.command.Proposals;
import io.balsa.role.observer.Observer;
import io.balsa.role.replication.Followers;
import io.balsa.role.replication.Progress;
import io.balsa.role.time.Ticker;
import java.time.Duration;
import java.util.OptionalLong;

/** Shows a leader to tests, which can change nothing through it. */
@InternalApi
public record LeaderInspection(Followers followers, Proposals proposals, Ticker heartbeats)
        implements Observer.Leadership {
    @Override
    public OptionalLong matchIndex(NodeId follower) {
        Progress progress = followers.get(follower);
        return progress == null ? OptionalLong.empty() : OptionalLong.of(progress.matchIndex());
    }

    @Override
    public int inFlight(NodeId follower) {
        Progress progress = followers.get(follower);
        return progress == null ? 0 : progress.inFlight();
    }

    @Override
    public long bytesInFlight(NodeId follower) {
        Progress progress = followers.get(follower);
        return progress == null ? 0 : progress.bytesInFlight();
    }

    @Override
    public long pendingBytes() {
        return proposals.pendingBytes();
    }

    @Override
    public Duration tickInterval() {
        return heartbeats.interval();
    }
}
