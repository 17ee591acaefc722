package io.balsa.sim.coordination;

import io.balsa.client.Connection;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.SharedMap;
import io.balsa.coordination.Watch;
import io.balsa.kv.KvReply;
import io.balsa.kv.MalformedException;
import io.balsa.model.NodeId;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.sim.cluster.ApiProgram;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.network.SimNetwork;
import io.balsa.sim.network.SimNetwork.Transmission;
import io.balsa.sim.runtime.Violation;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** A program with a {@link Watch} of one key, or of all keys. */
final class WatchProgram extends ApiProgram {
    private final KeyChecks model;
    private final Optional<String> key;
    private WatchChecks checks;
    private boolean begun;

    WatchProgram(String name, Cluster cluster, KeyChecks model, Optional<String> key) {
        super(name, cluster);
        this.model = model;
        this.key = key;
        cluster.environment().network().addTap(new GapRecorder());
    }

    /** The API does not show a gap, so the checks learn of it from the answers of the servers. */
    private final class GapRecorder implements SimNetwork.Tap {
        /** Whether each request of the process asks for changes. Others ask which queries still wait. */
        private final Map<Long, Boolean> asksForChanges = new HashMap<>();

        @Override
        public void onSend(Transmission transmission) {
            if (transmission.message() instanceof ClientRequest.Query query
                    && isOwn(transmission.route().from())) {
                asksForChanges.put(query.request(), query.queries().length > 0);
            } else if (transmission.message() instanceof ClientReply.Queried queried
                    && isOwn(transmission.route().to())
                    && asksForChanges.getOrDefault(queried.request(), false)) {
                Arrays.stream(queried.answers()).forEach(this::record);
            }
        }

        private boolean isOwn(NodeId id) {
            return process() != null && id.equals(process().id());
        }

        private void record(byte[] answer) {
            try {
                KvReply reply = KvReply.decode(answer);
                if (reply.isOk() && reply.changes().gap()) {
                    checks.declareGap(reply.changes().next());
                }
            } catch (MalformedException e) {
                require(false, "Answers arrive whole", e);
            }
        }
    }

    @Override
    public boolean isDone() {
        return isClosing() && begun && model.areAllGone() && checks.isCurrent();
    }

    @Override
    protected void run(Connection connection) {
        WatchChecks own = new WatchChecks(
                model, changed -> key.map(KeyChecks::inMap).orElse(changed).equals(changed));
        checks = own;
        begun = false;
        Consumer<SharedMap.Change> listener = change -> cluster().safety().reportViolationOf(() -> {
            boolean skips =
                    own.check(new KeyChecks.Change(change.index(), KeyChecks.inMap(change.key()), change.value()));
            counts().add(skips ? "watchResets" : "changesHeard", 1);
        });
        SharedMap map = Coordination.of(connection).map(KeyChecks.MAP);
        CompletionStage<Watch> stage =
                key.isPresent() ? map.watchAsync(key.get(), listener) : map.watchAllAsync(listener);
        call("watch", NO_LIMIT, stage, this::follow, this::onEnd);
    }

    private void follow(Watch watch) {
        begun = true;
        call("whenStopped", NO_LIMIT, watch.whenStopped(), this::onEnd, this::onEnd);
    }

    private void onEnd(Object outcome) {
        throw new Violation("A watch outlasts any outage", process().id() + ": " + outcome);
    }
}
