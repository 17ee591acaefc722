package io.balsa.role.observer;

import io.balsa.InternalApi;
import io.balsa.measure.Measures;
import io.balsa.model.Configuration;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.model.ShardSet;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Hello;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.Rpc;
import io.balsa.protocol.link.Link;
import io.balsa.protocol.link.ObservedLink;
import io.balsa.threads.LogLine;
import io.balsa.threads.QueuedLogger;
import io.balsa.trace.EventDetails;
import io.balsa.trace.MessageSummary;
import io.balsa.trace.PublishedEventDetails;
import io.balsa.trace.RaftEvent;
import io.balsa.trace.Trace;
import io.balsa.trace.TraceEvent;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;

/**
 * Records what this server does: all events in the trace, some of them as {@link RaftEvent}s for applications, and the
 * number of messages to and from peers. Without a trace an event costs one comparison.
 */
@InternalApi
public final class Recorder {
    private static final Logger AUDIT = QueuedLogger.of(LogLine.AUDIT);
    private static final int MAX_AUDIT_LENGTH = 20 * 1024;

    private final Trace trace;
    private final Consumer<RaftEvent> applications;
    private final Measures measures;
    private final Observer.Inspection server;
    private boolean failed;
    private long publishedTerm;
    private long publishedCommitIndex;
    private Optional<NodeId> publishedLeader = Optional.empty();
    private Configuration publishedConfiguration;
    private Optional<AdminRequest> audited = Optional.empty();

    /**
     * @param applications receives the events for applications; must return at once
     */
    public Recorder(Trace trace, Consumer<RaftEvent> applications, Measures measures, Observer.Inspection server) {
        this.trace = trace;
        this.applications = applications;
        this.measures = measures;
        this.server = server;
    }

    /**
     * The server has recovered.
     *
     * @param configuration the server's first configuration, which is not published as a change
     */
    public void started(Configuration configuration) {
        publishedTerm = server.currentTerm();
        publishedConfiguration = configuration;
        if (isTracing()) {
            record(new EventDetails.Started(server.last(), server.votedFor()));
        }
    }

    /** Records an orderly stop. A server that has failed is stopped too, but its failure is recorded already. */
    public void stopped() {
        if (isTracing() && !failed) {
            record(new EventDetails.Stopped());
        }
    }

    public void roleChanged(String before, String reason) {
        if (isTracing()) {
            record(new EventDetails.RoleChanged(before, server.role(), reason));
        }
        if (!before.equals(server.role())) {
            applications.accept(new RaftEvent.StateChanged(id(), term(), before, server.role(), reason));
        }
    }

    public void electionStarted(String reason) {
        publish(new RaftEvent.ElectionStarted(id(), term(), reason));
    }

    public void electionEnded(boolean won, String reason) {
        publish(
                won
                        ? new RaftEvent.ElectionWon(id(), term(), reason)
                        : new RaftEvent.ElectionLost(id(), term(), reason));
    }

    public void leaderChanged(Optional<NodeId> leader) {
        if (!leader.equals(publishedLeader)) {
            publishedLeader = leader;
            publish(new RaftEvent.LeaderChanged(id(), term(), leader));
        }
    }

    /** Publishes the configuration if it has changed. Called after every append. */
    public void configurationChanged(Configuration configuration) {
        if (!configuration.equals(publishedConfiguration)) {
            boolean isNews = !configuration.equalsButForAllotment(publishedConfiguration);
            publishedConfiguration = configuration;
            if (isNews) {
                publish(new RaftEvent.MembershipChanged(id(), term(), configuration));
            }
        }
    }

    public void snapshotTaken(EntryId last, long bytes) {
        publish(new RaftEvent.SnapshotTaken(id(), term(), last, bytes));
    }

    public void snapshotInstalled(EntryId last) {
        publish(new RaftEvent.SnapshotInstalled(id(), term(), last));
    }

    public void reachabilityChanged(NodeId peer, boolean silent) {
        publish(silent ? new RaftEvent.PeerSilent(id(), term(), peer) : new RaftEvent.PeerHeard(id(), term(), peer));
    }

    public void heartbeatUnanswered(NodeId follower, Duration silence) {
        publish(new RaftEvent.HeartbeatUnanswered(id(), term(), follower, silence));
    }

    public void heartbeatLate(NodeId leader, Duration silence) {
        publish(new RaftEvent.HeartbeatLate(id(), term(), leader, silence));
    }

    /**
     * Publishes the commit index if it has grown. Called at intervals, because it grows too often to publish each
     * change.
     */
    public void reportCommitIndex() {
        long index = server.commitIndex();
        if (index > publishedCommitIndex) {
            publishedCommitIndex = index;
            EntryId last = new EntryId(index, server.termAt(index));
            applications.accept(new RaftEvent.CommitAdvanced(id(), term(), last));
        }
    }

    public void ballotSaved() {
        if (isTracing()) {
            record(new EventDetails.HardStateSaved(server.votedFor()));
        }
        if (term() > publishedTerm) {
            applications.accept(new RaftEvent.TermChanged(id(), term(), publishedTerm));
            publishedTerm = term();
        }
    }

    public void appended(Entries entries) {
        if (isTracing()) {
            record(new EventDetails.Appended(entries));
        }
    }

    public void truncated(long from) {
        if (isTracing()) {
            record(new EventDetails.Truncated(from, server.last()));
        }
    }

    public void persisted() {
        if (isTracing()) {
            record(new EventDetails.Persisted(server.durable()));
        }
    }

    public void committed() {
        if (isTracing()) {
            long index = server.commitIndex();
            record(new EventDetails.Committed(new EntryId(index, server.termAt(index))));
        }
    }

    public void applied(long index) {
        if (isTracing()) {
            record(new EventDetails.Applied(index));
        }
    }

    public void storageFull(boolean full) {
        if (isTracing()) {
            record(new EventDetails.StorageFull(full));
        }
        applications.accept(new RaftEvent.StorageFull(id(), term(), full));
    }

    /**
     * Writes an operator's request to the audit log, unless it is a copy of the last one. The operator is identified by
     * the address that the answer goes to.
     */
    public void adminRequested(AdminRequest request, String what) {
        if (audited.equals(Optional.of(request))) {
            return;
        }
        audited = Optional.of(request);
        String line =
                what.substring(0, Math.min(what.length(), MAX_AUDIT_LENGTH)).replaceAll("\\p{Cntrl}+", " ");
        String group = request.target().group();
        AUDIT.info(
                "{}{} is asked by {}: {}",
                ShardSet.mayBeShard(group) ? group + ": " : "",
                id(),
                request.replyTo().path().address(),
                line);
    }

    /** Returns a link that counts the messages sent on it and, if there is a trace, records them. */
    public Link observe(NodeId peer, Link link) {
        Link counted = new ObservedLink(link, message -> measures.sent().count(message.getClass()));
        return isTracing() ? new ObservedLink(counted, message -> sent(peer, message)) : counted;
    }

    private void sent(NodeId peer, RaftMessage message) {
        if (MessageSummary.isTraced(message)) {
            record(new EventDetails.Sent(peer, message));
        }
    }

    /**
     * Returns the behavior, which then counts the messages received from other servers in every role and, if there is a
     * trace, records them.
     *
     * @param begun runs before every message
     * @param handled runs after every message
     */
    public Behavior<RaftMessage> observe(Behavior<RaftMessage> role, Runnable begun, Consumer<RaftMessage> handled) {
        Behavior<RaftMessage> counted = Behaviors.intercept(() -> new CountingInterceptor(role, begun, handled), role);
        return isTracing() ? Behaviors.intercept(TracingInterceptor::new, counted) : counted;
    }

    /** Records the event in the trace and publishes it to applications. */
    private void publish(RaftEvent event) {
        if (isTracing()) {
            record(new PublishedEventDetails(event));
        }
        applications.accept(event);
    }

    private NodeId id() {
        return server.id();
    }

    private long term() {
        return server.currentTerm();
    }

    private boolean isTracing() {
        return trace != Trace.NONE;
    }

    private void fails(RuntimeException reason) {
        failed = true;
        record(new EventDetails.Failed(reason.toString()));
    }

    private void record(EventDetails details) {
        trace.record(new TraceEvent(server.id().name(), server.role(), server.currentTerm(), details));
    }

    /** Counts the messages of other servers. Stays around the server's behavior when its role changes. */
    private final class CountingInterceptor extends BehaviorInterceptor<RaftMessage, RaftMessage> {
        private final Runnable begun;
        private final Consumer<RaftMessage> handled;
        private Behavior<RaftMessage> current;

        CountingInterceptor(Behavior<RaftMessage> first, Runnable begun, Consumer<RaftMessage> handled) {
            super(RaftMessage.class);
            this.begun = begun;
            this.handled = handled;
            this.current = first;
        }

        @Override
        public Behavior<RaftMessage> aroundReceive(
                TypedActorContext<RaftMessage> context, RaftMessage message, ReceiveTarget<RaftMessage> role) {
            if (message instanceof Rpc || message instanceof Hello) {
                measures.received().count(message.getClass());
            }
            begun.run();
            Behavior<RaftMessage> next = role.apply(context, message);
            handled.accept(message);
            if (next == current) {
                return Behaviors.same(); // otherwise Pekko would wrap the behavior again for each message
            }
            current = next;
            return next;
        }
    }

    /** Records each message before the server handles it, and the reason when the server fails. */
    private final class TracingInterceptor extends BehaviorInterceptor<RaftMessage, RaftMessage> {
        TracingInterceptor() {
            super(RaftMessage.class);
        }

        @Override
        public Behavior<RaftMessage> aroundReceive(
                TypedActorContext<RaftMessage> context, RaftMessage message, ReceiveTarget<RaftMessage> role) {
            if (MessageSummary.isTraced(message)) {
                record(new EventDetails.Received(message));
            }
            try {
                return role.apply(context, message);
            } catch (RuntimeException failure) {
                fails(failure);
                throw failure;
            }
        }

        @Override
        public Behavior<RaftMessage> aroundSignal(
                TypedActorContext<RaftMessage> context, Signal signal, SignalTarget<RaftMessage> role) {
            try {
                return role.apply(context, signal);
            } catch (RuntimeException failure) {
                fails(failure);
                throw failure;
            }
        }
    }
}
