package io.balsa.transport;

import io.balsa.platform.PekkoInternals;
import io.balsa.platform.PekkoInternals.Peer;
import io.balsa.protocol.Local;
import io.balsa.tls.RateLimitedLogger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.Terminated;
import org.apache.pekko.actor.UntypedAbstractActorWithTimers;
import org.apache.pekko.io.TcpMessage;

/**
 * Looks after the links of an actor system once a second. It replaces connections that get no answers, because TCP
 * itself retries ever more rarely after a partition, and those to an address that their name has lost. It removes what
 * Artery keeps for a process that has died, and the connections that others have abandoned. And it lifts a quarantine,
 * which would otherwise last until one of the two processes is restarted.
 *
 * <p>It publishes {@link Local.ConnectionClosed} on the event stream, for servers and clients.
 *
 * <p>It runs on the threads of the transport, so it is late whenever the reading of answers is.
 */
final class LinkWatch extends UntypedAbstractActorWithTimers {
    static final String NAME = "balsa-link-watch";

    /** Host names are checked once in this many ticks. */
    private static final int CHECK_NAMES_EVERY = 3;

    /** Abandoned connections are closed once in this many ticks, if they were silent since the last time. */
    private static final int SWEEP_EVERY = 60;

    /** The end of a connection is published again after these pauses, because it may overtake the last messages. */
    private static final List<Duration> REPETITIONS = List.of(Duration.ofMillis(30), Duration.ofMillis(150));

    private final PeerPort port;
    private final Associations associations;
    private final Map<ActorRef, InetSocketAddress> sockets = new HashMap<>();
    private final RateLimitedLogger quarantines = new RateLimitedLogger(LinkWatch.class.getName());
    private final NameCheck names = new NameCheck(getContext().getSystem(), getSelf());
    private Map<Peer, Link> links = new HashMap<>();
    private long ticks;
    private long sweptAt = System.nanoTime();

    enum Timer {
        TICK
    }

    /** This process has opened a connection. */
    record Dialled(ActorRef socket, InetSocketAddress to) {}

    /** The connection for the small messages of the process with this id has ended. */
    record Ended(long uid, int repetitions) {}

    /** The link to one process. */
    private static final class Link {
        private final Address address;
        private final LinkHealth health = new LinkHealth();
        private Optional<InetAddress> answersFrom = Optional.empty();

        Link(Address address) {
            this.address = address;
        }

        String host() {
            return address.getHost().orElse("");
        }

        InetSocketAddress unresolved() {
            int port = address.getPort().orElse(0);
            return InetSocketAddress.createUnresolved(host(), port & 0xffff); // a request may claim any number
        }

        /**
         * Whether a socket to this address belongs to the link. The socket knows the dialled host name only with
         * Pekko's default resolver, so the address from which the process answers counts too.
         */
        boolean endsAt(InetSocketAddress to) {
            return address.getPort().orElse(0) == to.getPort()
                    && (to.getHostString().equalsIgnoreCase(host())
                            || answersFrom.filter(to.getAddress()::equals).isPresent());
        }
    }

    LinkWatch(PeerPort port, Associations associations) {
        this.port = port;
        this.associations = associations;
    }

    static void start(PeerPort port, ExtendedActorSystem system) {
        Associations associations = new Associations(system);
        Props props =
                Props.create(LinkWatch.class, port, associations).withDispatcher("pekko.actor.internal-dispatcher");
        ActorRef watch = system.systemActorOf(props, NAME);
        system.eventStream().subscribe(watch, PekkoInternals.quarantineEvent());
        port.reportTo(watch);
    }

    @Override
    public void preStart() {
        getTimers().startTimerWithFixedDelay(Timer.TICK, Timer.TICK, Duration.ofSeconds(1));
    }

    @Override
    public void onReceive(Object message) {
        if (message == Timer.TICK) {
            onTick();
        } else if (message instanceof Dialled dialled) {
            onDialled(dialled);
        } else if (message instanceof Ended ended) {
            onEnded(ended);
        } else if (message instanceof NameCheck.LookedUp result) {
            names.end(result).forEach(this::close);
        } else if (message instanceof Terminated closed) {
            sockets.remove(closed.actor());
        } else {
            PekkoInternals.quarantined(message).ifPresentOrElse(this::onQuarantine, () -> unhandled(message));
        }
    }

    private void onDialled(Dialled dialled) {
        sockets.put(getContext().watch(dialled.socket()), dialled.to());
        links.values().stream().filter(link -> link.endsAt(dialled.to())).forEach(link -> link.health.connected());
    }

    private void onEnded(Ended ended) {
        if (port.isConnectedFrom(ended.uid())) {
            return;
        }
        associations.all().stream()
                .filter(association -> association.uid().equals(Optional.of(ended.uid())))
                .map(association ->
                        new Local.ConnectionClosed(association.remoteAddress().toString()))
                .forEach(getContext().getSystem().eventStream()::publish);
        if (ended.repetitions() < REPETITIONS.size()) {
            getTimers()
                    .startSingleTimer(
                            ended,
                            new Ended(ended.uid(), ended.repetitions() + 1),
                            REPETITIONS.get(ended.repetitions()));
        }
    }

    private void onTick() {
        associations.completeRemovals();
        Map<Long, InboundConnection> controls = port.controlConnections();
        Map<Peer, Link> before = links;
        links = new HashMap<>();
        for (Peer association : associations.all()) {
            Link link = before.computeIfAbsent(association, fresh -> new Link(fresh.remoteAddress()));
            links.put(association, link);
            Optional<InboundConnection> control = association.uid().map(controls::get);
            judge(association, link, control);
        }
        if (++ticks % CHECK_NAMES_EVERY == 0) {
            checkNames(controls);
        }
        if (ticks % SWEEP_EVERY == 0) {
            sweep();
        }
    }

    private void sweep() {
        Set<Long> known = new HashSet<>();
        links.keySet().forEach(association -> association.uid().ifPresent(known::add));
        port.closeAbandoned(known, sweptAt);
        sweptAt = System.nanoTime();
    }

    /**
     * Checks the host names of the connections that are not known to work. Bytes from a process prove that only if it
     * has no other reason to send, and it has one if it exchanges system messages or a cluster's heartbeats with this
     * process.
     */
    private void checkNames(Map<Long, InboundConnection> controls) {
        Set<NameCheck.Host> confirmed = new HashSet<>();
        Set<InetSocketAddress> answering = new HashSet<>();
        links.forEach((association, link) -> {
            Optional<InboundConnection> control =
                    association.uid().map(controls::get).filter(open -> !link.health.isUnanswered());
            control.ifPresent(open -> confirmed.add(new NameCheck.Host(link.host(), open.source())));
            if (control.filter(open -> !open.onlyAsks()).isPresent() && associations.mayForget(link.address)) {
                answering.add(link.unresolved());
            }
        });
        names.begin(sockets, confirmed, answering);
    }

    private void judge(Peer association, Link link, Optional<InboundConnection> control) {
        control.ifPresent(open -> link.answersFrom = Optional.of(open.source()));
        OptionalLong answered =
                control.map(open -> OptionalLong.of(open.heardAt())).orElse(OptionalLong.empty());
        boolean onlyAsks = control.filter(InboundConnection::onlyAsks).isPresent();
        LinkHealth.Verdict verdict = link.health.tick(association.usedAt(), answered, onlyAsks);
        if (verdict == LinkHealth.Verdict.REDIAL) {
            redial(link);
        } else if (verdict == LinkHealth.Verdict.PING && associations.mayForget(link.address)) {
            associations.ping(association);
        } else if (verdict == LinkHealth.Verdict.FORGET && associations.mayForget(link.address)) {
            association.uid().ifPresent(port::closeAllOf);
            associations.forget(association);
        }
    }

    private void redial(Link link) {
        List<ActorRef> unanswered = sockets.keySet().stream()
                .filter(socket -> link.endsAt(sockets.get(socket)))
                .toList();
        for (ActorRef socket : unanswered) {
            close(socket);
            link.health.redialled();
        }
    }

    private void close(ActorRef socket) {
        if (sockets.remove(socket) != null) {
            socket.tell(TcpMessage.abort(), ActorRef.noSender());
        }
    }

    private void onQuarantine(Address process) {
        String what = "Pekko has quarantined a process: " + process;
        if (!associations.mayForget(process)) {
            quarantines.warn(what + " gets no more messages from this one. If it still runs, restart one of the two");
            return;
        }
        quarantines.warn(what + "; the link to it is opened anew");
        for (Peer association : associations.all()) {
            if (association.remoteAddress().equals(process) && association.isQuarantined()) {
                associations.forget(association);
            }
        }
    }
}
