package io.balsa.role;

import io.balsa.measure.Measures;
import io.balsa.model.Configuration;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.protocol.Hello;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.Rpc;
import io.balsa.protocol.link.Link;
import io.balsa.protocol.link.ObservedLink;
import io.balsa.trace.EventDetails;
import io.balsa.trace.MessageSummary;
import io.balsa.trace.PublishedEventDetails;
import io.balsa.trace.RaftEvent;
import io.balsa.trace.Trace;
import io.balsa.trace.TraceEvent;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.event.EventStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records what this server does: all events in the trace, some of them as {@link RaftEvent}s for applications, and the
 * number of messages to and from peers. Without a trace an event costs one comparison.
 */
final class Recorder {
    private static final Logger AUDIT = LoggerFactory.getLogger("io.balsa.audit");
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

    /**
     * @param applications receives the events for applications; must return at once
     */
    Recorder(Trace trace, Consumer<RaftEvent> applications, Measures measures, Observer.Inspection server) {
        this.trace = trace;
        this.applications = applications;
        this.measures = measures;
        this.server = server;
    }

    /** Publishes events for applications on the event stream of the actor system, which never waits for subscribers. */
    static Recorder of(Environment environment, ActorSystem<?> system, Observer.Inspection server) {
        EventStream stream = Adapter.toClassic(system).eventStream();
        return new Recorder(
                environment.trace(), stream::publish, environment.view().measures(), server);
    }

    /**
     * The server has recovered.
     *
     * @param configuration the one it begins with, which is not published
     */
    void started(Configuration configuration) {
        publishedTerm = server.currentTerm();
        publishedConfiguration = configuration;
        if (isTracing()) {
            record(new EventDetails.Started(server.last(), server.votedFor()));
        }
    }

    /** Records an orderly stop. A server that has failed is stopped too, but its failure is recorded already. */
    void stopped() {
        if (isTracing() && !failed) {
            record(new EventDetails.Stopped());
        }
    }

    void roleChanged(String before, String reason) {
        if (isTracing()) {
            record(new EventDetails.RoleChanged(before, server.role(), reason));
        }
        String now = server.role();
        if (before.equals(now)) {
            return;
        }
        applications.accept(new RaftEvent.StateChanged(id(), term(), before, now, reason));
        if (now.equals(Candidate.NAME)) {
            publish(new RaftEvent.ElectionStarted(id(), term(), reason));
        } else if (before.equals(Candidate.NAME)) {
            boolean won = now.equals(Leader.NAME);
            publish(
                    won
                            ? new RaftEvent.ElectionWon(id(), term(), reason)
                            : new RaftEvent.ElectionLost(id(), term(), reason));
        }
    }

    void leaderChanged(Optional<NodeId> leader) {
        if (!leader.equals(publishedLeader)) {
            publishedLeader = leader;
            publish(new RaftEvent.LeaderChanged(id(), term(), leader));
        }
    }

    /** Publishes the configuration if it has changed. Called after every append. */
    void configurationChanged(Configuration configuration) {
        if (!configuration.equals(publishedConfiguration)) {
            publishedConfiguration = configuration;
            publish(new RaftEvent.MembershipChanged(id(), term(), configuration));
        }
    }

    void snapshotTaken(EntryId last, long bytes) {
        publish(new RaftEvent.SnapshotTaken(id(), term(), last, bytes));
    }

    void snapshotInstalled(EntryId last) {
        publish(new RaftEvent.SnapshotInstalled(id(), term(), last));
    }

    void reachabilityChanged(NodeId peer, boolean silent) {
        publish(silent ? new RaftEvent.PeerSilent(id(), term(), peer) : new RaftEvent.PeerHeard(id(), term(), peer));
    }

    void heartbeatUnanswered(NodeId follower, Duration silence) {
        publish(new RaftEvent.HeartbeatUnanswered(id(), term(), follower, silence));
    }

    void heartbeatLate(NodeId leader, Duration silence) {
        publish(new RaftEvent.HeartbeatLate(id(), term(), leader, silence));
    }

    /**
     * Publishes the commit index if it has grown. Called at intervals, because it grows too often to publish each
     * change.
     */
    void reportCommitIndex() {
        long index = server.commitIndex();
        if (index > publishedCommitIndex) {
            publishedCommitIndex = index;
            EntryId last = new EntryId(index, server.termAt(index));
            applications.accept(new RaftEvent.CommitAdvanced(id(), term(), last));
        }
    }

    void ballotSaved() {
        if (isTracing()) {
            record(new EventDetails.HardStateSaved(server.votedFor()));
        }
        if (term() > publishedTerm) {
            applications.accept(new RaftEvent.TermChanged(id(), term(), publishedTerm));
            publishedTerm = term();
        }
    }

    void appended(Entries entries) {
        if (isTracing()) {
            record(new EventDetails.Appended(entries));
        }
    }

    void truncated(long from) {
        if (isTracing()) {
            record(new EventDetails.Truncated(from, server.last()));
        }
    }

    void persisted() {
        if (isTracing()) {
            record(new EventDetails.Persisted(server.durable()));
        }
    }

    void committed() {
        if (isTracing()) {
            long index = server.commitIndex();
            record(new EventDetails.Committed(new EntryId(index, server.termAt(index))));
        }
    }

    void applied(long index) {
        if (isTracing()) {
            record(new EventDetails.Applied(index));
        }
    }

    void storageFull(boolean full) {
        if (isTracing()) {
            record(new EventDetails.StorageFull(full));
        }
        applications.accept(new RaftEvent.StorageFull(id(), term(), full));
    }

    /**
     * Writes an operator's request to the audit log. The operator is identified by the address that the answer goes to.
     */
    void adminRequested(ActorRef<?> administrator, String what) {
        String line =
                what.substring(0, Math.min(what.length(), MAX_AUDIT_LENGTH)).replaceAll("\\p{Cntrl}+", " ");
        AUDIT.info("{} is asked by {}: {}", id(), administrator.path().address(), line);
    }

    /** Returns a link that counts the messages sent on it and, if there is a trace, records them. */
    Link observe(NodeId peer, Link link) {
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
     * @param view counts all messages
     */
    Behavior<RaftMessage> observe(Behavior<RaftMessage> role, NodeView view) {
        Behavior<RaftMessage> counted = Behaviors.intercept(() -> new CountingInterceptor(role, view), role);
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
        private final NodeView view;
        private Behavior<RaftMessage> current;

        CountingInterceptor(Behavior<RaftMessage> first, NodeView view) {
            super(RaftMessage.class);
            this.view = view;
            this.current = first;
        }

        @Override
        public Behavior<RaftMessage> aroundReceive(
                TypedActorContext<RaftMessage> context, RaftMessage message, ReceiveTarget<RaftMessage> role) {
            if (message instanceof Rpc || message instanceof Hello) {
                measures.received().count(message.getClass());
            }
            Behavior<RaftMessage> next = role.apply(context, message);
            view.countHandled();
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
