package io.balsa.client;

import io.balsa.client.delivery.Outcome;
import io.balsa.client.delivery.RequestDispatcher;
import io.balsa.client.dialer.ActorEndpoint;
import io.balsa.client.dialer.Dialer;
import io.balsa.client.dialer.PendingAdminRequests;
import io.balsa.client.dialer.PendingAdminRequests.Inquiry;
import io.balsa.client.link.Endpoint;
import io.balsa.client.link.Endpoints;
import io.balsa.model.PeerAddress;
import io.balsa.model.ShardSet;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.AdminRequest.GetStatus;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ShardStatus;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;

/** Sends admin requests to single servers, for callers and to find the leader. */
final class AdminRequests implements RequestDispatcher.Context {
    /** How long the client waits for an answer when it asks a server for the leader. */
    private static final long LEADER_TIMEOUT = Duration.ofSeconds(15).toNanos();

    /** A client whose requests are all answered needs no status. It asks this often to learn of new members. */
    private static final long MEMBERS_INTERVAL = Duration.ofSeconds(5).toNanos();

    private final Endpoints<ActorEndpoint> endpoints;
    private final Dialer dialer;
    private final LongSupplier nanos;
    private final Inbound inbound;
    private final PendingAdminRequests pendingAdminRequests;
    private final PendingAdminChanges changes;
    private final Set<Endpoint> asked = new LinkedHashSet<>();
    private Target target;
    private Optional<Consumer<List<String>>> memberListener = Optional.empty();
    private List<String> members = List.of();
    private long membersAt;

    /**
     * The actors that receive answers.
     *
     * @param bulk for answers that may be large
     */
    record Inbound(ActorRef<AdminReply> small, ActorRef<AdminReply> bulk) {}

    AdminRequests(RaftClient.Setup setup, Endpoints<ActorEndpoint> endpoints, Inbound inbound) {
        this.target = setup.target();
        this.endpoints = endpoints;
        this.dialer = setup.dialer();
        this.nanos = setup.nanos();
        this.inbound = inbound;
        this.pendingAdminRequests = new PendingAdminRequests(setup.numbers());
        this.changes = new PendingAdminChanges(
                pendingAdminRequests, (group, number) -> new GetStatus(group, number, inbound.small()));
    }

    @Override
    public long nanos() {
        return nanos.getAsLong();
    }

    @Override
    public Target target() {
        return dialer.target(target);
    }

    @Override
    public void askWhoLeads(Endpoint server) {
        ActorEndpoint endpoint = (ActorEndpoint) server;
        long now = nanos();
        if (endpoint.mayBeProbed(now) && asked.add(endpoint)) {
            Inquiry inquiry = new Inquiry(
                    endpoint, now + LEADER_TIMEOUT, this::statusRequest, reply -> onWhoLeads(endpoint, reply));
            pendingAdminRequests.search(inquiry, now);
        }
    }

    private AdminRequest statusRequest(long number) {
        return new GetStatus(target(), number, inbound.small());
    }

    void ask(String address, AdminQuestion question, long deadline, Consumer<? super Outcome<AdminReply>> answer) {
        ActorRef<AdminReply> replyTo = question.hasLargeAnswer() ? inbound.bulk() : inbound.small();
        LongFunction<AdminRequest> message = request -> AdminRequest.of(question, target(), request, replyTo);
        ActorEndpoint endpoint = endpoints.at(PeerAddress.expand(address));
        if (question.isRepeatable()) {
            pendingAdminRequests.ask(
                    new Inquiry(endpoint, deadline, message, reply -> answer.accept(outcome(endpoint, reply))),
                    nanos());
        } else {
            Consumer<Outcome<AdminReply>> checked = end -> answer.accept(
                    end instanceof Outcome.Done<AdminReply> done ? outcome(endpoint, Optional.of(done.value())) : end);
            changes.ask(new PendingAdminChanges.Change(endpoint, deadline, message, checked), nanos());
        }
    }

    /** From now on the client also uses the members that servers name, and tells the listener when they change. */
    void learnMembers(Consumer<List<String>> listener) {
        memberListener = Optional.of(listener);
        membersAt = nanos();
    }

    void onReply(AdminReply reply) {
        AdminReply checked = checkCluster(reply);
        changes.answered(checked, nanos());
        pendingAdminRequests.answered(checked, nanos());
    }

    void tick() {
        changes.tick(nanos());
        pendingAdminRequests.tick(nanos());
        endpoints.leader(nanos()).or(() -> endpoints.anyServer(nanos())).ifPresent(this::askForMembersIfDue);
    }

    void askForMembersIfDue(Endpoint server) {
        if (memberListener.isPresent() && nanos() - membersAt >= MEMBERS_INTERVAL) {
            askWhoLeads(server);
        }
    }

    boolean isIdle() {
        return pendingAdminRequests.isEmpty() && changes.isEmpty();
    }

    /** Ends all open requests without an answer. */
    void close() {
        changes.tick(Long.MAX_VALUE);
        pendingAdminRequests.tick(Long.MAX_VALUE);
    }

    private void onWhoLeads(Endpoint endpoint, Optional<AdminReply> reply) {
        asked.remove(endpoint);
        if (reply.isPresent() && reply.get() instanceof AdminReply.Status status) {
            endpoint.setForeign(false);
            onStatus(endpoint, status);
        } else if (reply.isPresent() && reply.get() instanceof AdminReply.Foreign) {
            endpoint.setForeign(true);
            endpoints.forgetLeader(endpoint);
        }
    }

    /**
     * Turns the answer of another cluster into {@link AdminReply.Foreign}. If the caller has not named a cluster, the
     * first answer determines it.
     */
    private AdminReply checkCluster(AdminReply reply) {
        if (!(reply instanceof AdminReply.Status status)) {
            return reply;
        }
        Target actual = new Target(status.cluster(), status.group());
        if (target.known() && target.cluster().equals(actual.cluster()) && ShardSet.mayBeShard(actual.group())) {
            return status; // a caller has asked for this shard
        } else if (!target.fits(actual)) {
            return new AdminReply.Foreign(status.request(), actual.cluster(), actual.group());
        }
        target = actual;
        return status;
    }

    private void onStatus(Endpoint endpoint, AdminReply.Status status) {
        endpoint.setAbsent(status.role().equals(ShardStatus.ABSENT));
        if (memberListener.isPresent() || endpoint.isAbsent()) {
            onMembers(status.peers().stream().map(AdminReply.Peer::address).toList());
        }
        if (status.leader().equals(Optional.of(status.node()))) {
            endpoints.leadershipClaimed(endpoint, status.term(), status.quorum());
        } else {
            Optional<String> named = status.leader().flatMap(leader -> address(status, leader));
            named.ifPresent(address -> endpoints.leaderFollowed(address, status.term()));
            endpoints.leadershipDenied(endpoint, named, nanos());
        }
    }

    private void onMembers(List<String> named) {
        named.forEach(endpoints::at);
        membersAt = nanos();
        if (memberListener.isPresent() && !named.equals(members)) {
            members = named;
            memberListener.get().accept(named);
        }
    }

    private Outcome<AdminReply> outcome(Endpoint endpoint, Optional<AdminReply> reply) {
        if (reply.isEmpty()) {
            return new Outcome.Unavailable<>(endpoint + " does not answer");
        }
        if (reply.get() instanceof AdminReply.Foreign foreign) {
            return new Outcome.Refused<>(Outcome.Refusal.FOREIGN, endpoint + " belongs to " + describe(foreign));
        }
        return new Outcome.Done<>(reply.get());
    }

    private String describe(AdminReply.Foreign foreign) {
        if (target.cluster().equals(foreign.cluster()) && target.group().equals(foreign.group())) {
            return "another history than the node that asks it; see backup.md#two-histories";
        }
        return "cluster \"" + foreign.cluster() + "\" group \"" + foreign.group() + "\", not to \"" + target.cluster()
                + "\" \"" + target.group() + "\"";
    }

    private static Optional<String> address(AdminReply.Status status, String node) {
        return status.peers().stream()
                .filter(peer -> peer.node().equals(node))
                .map(AdminReply.Peer::address)
                .findFirst();
    }
}
