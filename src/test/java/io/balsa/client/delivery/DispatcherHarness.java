package io.balsa.client.delivery;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.client.RequestQueue;
import io.balsa.client.dialer.ActorEndpoint;
import io.balsa.client.link.Endpoint;
import io.balsa.client.link.Endpoints;
import io.balsa.config.ClientSettings;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.Request;
import io.balsa.protocol.Target;
import io.balsa.protocol.WaitingList;
import io.balsa.protocol.link.Link;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Reason;
import io.balsa.protocol.reply.ClientReply.Status;
import io.balsa.protocol.reply.WaitingListReply;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** A request dispatcher without actors. The test takes the part of the servers and the clock. */
final class DispatcherHarness implements RequestDispatcher.Context {
    static final String S1 = "pekko://raft@s1:1/user/raft";
    static final String S2 = "pekko://raft@s2:2/user/raft";
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Map<String, Deque<Sent>> sent = new LinkedHashMap<>();
    private final List<Endpoint> asked = new ArrayList<>();
    private final Set<String> probed = new HashSet<>();
    private final List<Long> checks = new ArrayList<>();
    private final Endpoints<ActorEndpoint> endpoints =
            new Endpoints<>(address -> new ActorEndpoint(address, dial(address), new Client(null, null)));
    private final RequestDispatcher dispatcher;
    private long nanos = Duration.ofDays(1).toNanos();
    private long released;

    /** A sent message, and the method of the link that sent it. */
    record Sent(String way, ClientRequest message) {}

    DispatcherHarness(ClientSettings settings) {
        endpoints.at(S1);
        endpoints.at(S2);
        dispatcher = new RequestDispatcher(endpoints, new InFlightRequests(0), settings, bytes -> released += bytes);
    }

    static DispatcherHarness withRoom() {
        return new DispatcherHarness(new ClientSettings(TIMEOUT, 2, 1 << 20, 1 << 20, 100, false));
    }

    @Override
    public long nanos() {
        return nanos;
    }

    @Override
    public Target target() {
        return new Target("test", "main");
    }

    @Override
    public void askWhoLeads(Endpoint endpoint) {
        asked.add(endpoint);
        if (endpoint.mayBeProbed(nanos)) {
            ((ActorEndpoint) endpoint).probe(new AdminRequest.GetStatus(target(), 0, null), nanos);
        }
    }

    /** Answers for a server that it leads. */
    DispatcherHarness leads(String address) {
        endpoints.at(address).onHeard(nanos);
        endpoints.leadershipClaimed(endpoints.at(address), 1, true);
        dispatcher.sendPending(this);
        return this;
    }

    /** Answers for a server, which does not name a leader. */
    DispatcherHarness answers(String address) {
        endpoints.at(address).onHeard(nanos);
        return this;
    }

    DispatcherHarness tookForAProbe(String address, Duration span) {
        endpoints.at(address).probeTookNanos(span.toNanos());
        return this;
    }

    /** Answers for the leader, but only if it was really sent a probe. */
    DispatcherHarness leadsIfProbed(String address) {
        return probed.remove(address) ? leads(address) : this;
    }

    /** Lets time pass in which the client does not run, and then ticks. */
    DispatcherHarness pauses(Duration span) {
        nanos += span.toNanos();
        dispatcher.tick(this);
        return this;
    }

    /** Returns the poll interval in ms. */
    long pace() {
        return dispatcher.pollInterval(this).toMillis();
    }

    Duration patienceWith(String address) {
        return Duration.ofNanos(endpoints.at(address).patience());
    }

    boolean isInHurry() {
        return dispatcher.mustPollSooner(this);
    }

    /** Returns the servers that were asked for the leader since the last call. */
    List<String> asked() {
        List<String> addresses = asked.stream().map(Endpoint::address).toList();
        asked.clear();
        return addresses;
    }

    /** Returns the request numbers of the questions for a {@link WaitingList} since the last call. */
    List<Long> checks() {
        List<Long> requests = List.copyOf(checks);
        checks.clear();
        return requests;
    }

    /** Answers such a question. */
    DispatcherHarness lists(long check, List<Long> waiting) {
        byte[][] list = {WaitingListReply.encode(waiting)};
        return replies(new ClientReply.Queried(check, Consistency.LINEARIZABLE, 1, list));
    }

    List<Outcome<Applied>> submit(int... sizes) {
        return call(Call.Kind.COMMAND, sizes);
    }

    List<Outcome<Applied>> call(Call.Kind kind, int... sizes) {
        return call(kind, TIMEOUT, sizes);
    }

    List<Outcome<Applied>> call(Call.Kind kind, Duration timeout, int... sizes) {
        List<Outcome<Applied>> outcomes = new ArrayList<>();
        for (int size : sizes) {
            dispatcher.sendQueue().add(new Call(kind, new byte[size], nanos + timeout.toNanos(), outcomes::add));
        }
        dispatcher.sendPending(this);
        return outcomes;
    }

    /** Submits commands as a program does, through a queue that has room for one ordinary command. */
    void enqueues(byte[]... commands) {
        RequestQueue queue = new RequestQueue(new ClientSettings(TIMEOUT, 2, 1, 1 << 20, 100, false), () -> nanos);
        Arrays.stream(commands).forEach(queue::submit);
        queue.drainTo(dispatcher.sendQueue());
        dispatcher.sendPending(this);
    }

    List<Outcome<Applied>> asks(Freshness... wanted) {
        List<Outcome<Applied>> outcomes = new ArrayList<>();
        for (Freshness freshness : wanted) {
            dispatcher.sendQueue().add(new Call(freshness, new byte[1], nanos + TIMEOUT.toNanos(), outcomes::add));
        }
        dispatcher.sendPending(this);
        return outcomes;
    }

    /** Sends a query that the leader may answer after {@code wait}. */
    List<Outcome<Applied>> awaits(Duration wait) {
        List<Outcome<Applied>> outcomes = new ArrayList<>();
        dispatcher.accept(new QueryAwaitingChange(
                nanos + wait.toNanos(), TIMEOUT, new byte[1], Consistency.LINEARIZABLE, outcomes::add));
        dispatcher.sendPending(this);
        return outcomes;
    }

    <T> List<Outcome<T>> run(SingleRequest.RequestSpec<T> spec) {
        List<Outcome<T>> outcomes = new ArrayList<>();
        dispatcher.accept(new SingleRequest<>(nanos + TIMEOUT.toNanos(), spec, outcomes::add));
        dispatcher.sendPending(this);
        return outcomes;
    }

    /** Passes on a command of a client on HTTP. */
    List<Outcome<ClientReply>> relays(long session, long sequence) {
        List<Outcome<ClientReply>> outcomes = new ArrayList<>();
        Request request = new Request.Submit(session, sequence, 1, new byte[1][1]);
        long deadline = nanos + TIMEOUT.toNanos();
        dispatcher.accept(new RelayedRequest(
                request, 1, deadline, deadline, () -> true, (outcome, doubt) -> outcomes.add(outcome)));
        dispatcher.sendPending(this);
        return outcomes;
    }

    /** Advances the time in steps of a tick. */
    DispatcherHarness passes(Duration span) {
        for (long left = span.toMillis(); left > 0; left -= 20) {
            nanos += Duration.ofMillis(Math.min(20, left)).toNanos();
            dispatcher.tick(this);
        }
        return this;
    }

    /** Returns the next message that a server was sent, which must be of this type. */
    <M extends ClientRequest> M gets(String address, Class<M> kind) {
        return kind.cast(next(address).message());
    }

    ClientRequest.Submit getsCommands(String address) {
        return gets(address, ClientRequest.Submit.class);
    }

    Sent next(String address) {
        return sent.getOrDefault(address, new ArrayDeque<>()).removeFirst();
    }

    int countFor(String address) {
        return sent.getOrDefault(address, new ArrayDeque<>()).size();
    }

    /** Answers the request for a session. */
    DispatcherHarness opensSession(String address, long session) {
        long request = gets(address, ClientRequest.OpenSession.class).request();
        return replies(new ClientReply.SessionOpened(request, session, Optional.empty()));
    }

    /** Answers that the leader has applied all commands, the first of them at {@code index}. */
    DispatcherHarness applies(ClientRequest.Submit submit, long index) {
        return answers(submit, Status.DONE, index);
    }

    DispatcherHarness answers(ClientRequest.Submit submit, Status status, long index) {
        int count = submit.commands().length;
        Status[] statuses = new Status[count];
        Arrays.fill(statuses, status);
        long[] indexes = new long[count];
        Arrays.setAll(indexes, i -> index + i);
        byte[][] replies = new byte[count][0];
        return replies(new ClientReply.Submitted(submit.request(), statuses, indexes, replies));
    }

    DispatcherHarness rejects(ClientRequest request, Reason reason, String... leader) {
        Optional<String> named = Arrays.stream(leader).findFirst();
        return replies(new ClientReply.Rejected(request.request(), reason, named));
    }

    DispatcherHarness replies(ClientReply reply) {
        dispatcher.onReply(reply, nanos);
        dispatcher.sendPending(this);
        return this;
    }

    /** Answers as the node at the other end of a tunnel does when its own client has given up. */
    DispatcherHarness failsToRelay(ClientRequest request, String reason) {
        dispatcher.onRelayed(request.request(), new Outcome.Unavailable<>(reason), false, nanos);
        return this;
    }

    String reason() {
        return dispatcher.reason(nanos);
    }

    OptionalLong releaseSession() {
        return dispatcher.releaseSession();
    }

    void close() {
        dispatcher.close("the client was closed");
    }

    long released() {
        return released;
    }

    private Link dial(String address) {
        Deque<Sent> box = sent.computeIfAbsent(address, unknown -> new ArrayDeque<>());
        return new Link() {
            @Override
            public void tell(RaftMessage message) {
                if (message instanceof ClientRequest.Query query && WaitingList.isQuestion(query)) {
                    checks.add(query.request());
                } else {
                    add("tell", message);
                }
            }

            @Override
            public void bulk(RaftMessage message) {
                add("bulk", message);
            }

            @Override
            public void probe(RaftMessage message) {
                add("probe", message);
            }

            private void add(String way, RaftMessage message) {
                if (message instanceof ClientRequest request) {
                    box.add(new Sent(way, request));
                } else {
                    probed.add(address);
                }
            }
        };
    }
}
