package io.balsa.sim.network;

import io.balsa.InternalApi;
import io.balsa.model.Invariant;
import io.balsa.model.NodeId;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Rpc;
import io.balsa.sim.runtime.SimProcess;
import io.balsa.sim.runtime.SimRuntime;
import io.balsa.sim.runtime.TraceHash;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Delivers messages between servers and clients under {@link NetworkConditions}; each route can be cut by itself. Every
 * message is encoded when it is sent and decoded when it arrives, unless {@link #passObjects} was called.
 */
@InternalApi
public final class SimNetwork {
    /**
     * The largest frame that may take the path of heartbeats: 64 KiB and its envelope. Larger ones take the path for
     * large messages.
     */
    static final int LARGEST_SMALL_FRAME = 68 * 1024;

    private static final WireCodec.Frame NO_FRAME = new WireCodec.Frame(0, "", new byte[0]);

    private final SimRuntime runtime;
    private final WireCodec wireCodec;
    private final SplittableRandom random;
    private final Set<SimRoute> cut = new HashSet<>();
    private final TreeMap<SimRoute, NetworkConditions> routeConditions = new TreeMap<>();
    private final Traffic traffic = new Traffic();
    private final List<Tap> taps = new ArrayList<>();
    private final Map<SimRoute, Long> lastArrivals = new HashMap<>();
    private boolean encodes = true;
    private boolean ordered;
    private NetworkConditions conditions = NetworkConditions.RELIABLE;
    private Rule rule = transmission -> Optional.of(transmission.message());
    private LossListener lossListener = (transmission, why) -> {};

    public SimNetwork(SimRuntime runtime, WireCodec wireCodec, long seed) {
        this.runtime = runtime;
        this.wireCodec = wireCodec;
        this.random = new SplittableRandom(seed);
    }

    /** One message on its way; {@code bulk} when it takes the path for large ones. */
    public record Transmission(SimRoute route, Object message, boolean bulk) {}

    /** A message as its sender meant it, with the frame that the receiver gets. */
    private record EncodedTransmission(Transmission transmission, WireCodec.Frame frame, Consumer<Object> arrive) {}

    /**
     * Decides in a test what becomes of a message that is sent: returns the message, another one in its place, or
     * nothing.
     */
    @FunctionalInterface
    public interface Rule {
        Optional<Object> apply(Transmission transmission);
    }

    /** Sees every message at the moment it leaves its sender, and each time it arrives. */
    @FunctionalInterface
    public interface Tap {
        void onSend(Transmission transmission);

        default void onArrival(Transmission transmission) {}

        /** The network has made a second copy of the message. */
        default void onDuplicate(Transmission transmission) {}
    }

    /** Is called for every message, or copy of one, that will not arrive. */
    @FunctionalInterface
    public interface LossListener {
        void lost(Transmission transmission, String why);
    }

    /** What the network has done so far. */
    public static final class Traffic {
        public long sent;
        public long lost;
        public long duplicated;
        public long cut;
        public long delivered;
    }

    public Traffic traffic() {
        return traffic;
    }

    /** Sets the conditions of all routes. */
    public void use(NetworkConditions next) {
        conditions = next;
        routeConditions.clear();
    }

    /** Sets the conditions of one route. */
    public void use(SimRoute route, NetworkConditions there) {
        routeConditions.put(route, there);
    }

    public void cut(SimRoute route) {
        cut.add(route);
    }

    public void cutBoth(NodeId one, NodeId other) {
        cut.add(new SimRoute(one, other));
        cut.add(new SimRoute(other, one));
    }

    /** The parties of this side and all other parties no longer hear each other. */
    public void partition(Collection<NodeId> side, Collection<NodeId> all) {
        for (NodeId one : side) {
            all.stream().filter(other -> !side.contains(other)).forEach(other -> cutBoth(one, other));
        }
    }

    /** These two hear each other again. */
    public void heal(NodeId one, NodeId other) {
        cut.remove(new SimRoute(one, other));
        cut.remove(new SimRoute(other, one));
    }

    public boolean isCut(SimRoute route) {
        return cut.contains(route);
    }

    /** All routes work again. */
    public void heal() {
        cut.clear();
    }

    /** Lets messages arrive without being encoded, which is faster, for a run that does not test the protocol. */
    public void passObjects() {
        encodes = false;
    }

    /** Lets no message overtake another on its route, as on a connection. */
    public void keepOrder() {
        ordered = true;
    }

    public void rule(Rule next) {
        rule = next;
    }

    public void onLoss(LossListener listener) {
        lossListener = listener;
    }

    /** Reports a message that has found no receiver. */
    public void lost(Transmission transmission, String why) {
        lossListener.lost(transmission, why);
    }

    /** Adds a listener for all messages. */
    public void addTap(Tap next) {
        taps.add(next);
    }

    /**
     * Sends a message of the running task of {@code sender}. It leaves after the disk operations that the task has done
     * before; if the process dies earlier, it never leaves.
     *
     * @param arrive gets the decoded message, once for each time it arrives
     */
    public void send(SimProcess sender, Transmission transmission, Consumer<Object> arrive) {
        WireCodec.Frame frame = encodes ? wireCodec.encode(transmission.message()) : NO_FRAME;
        EncodedTransmission encoded = new EncodedTransmission(transmission, frame, arrive);
        Invariant.check(
                transmission.bulk() || encoded.frame().bytes().length <= LARGEST_SMALL_FRAME,
                "%s: a frame of more than %s bytes on the path of heartbeats",
                transmission.route(),
                LARGEST_SMALL_FRAME);
        if (!runtime.isStalled()) {
            leave(sender, encoded);
        } else {
            runtime.after(0, () -> leave(sender, encoded));
        }
    }

    private void leave(SimProcess sender, EncodedTransmission encoded) {
        if (!sender.isUp()) {
            return;
        }
        traffic.sent++;
        addToHash(encoded);
        taps.forEach(tap -> tap.onSend(encoded.transmission()));
        rule.apply(encoded.transmission())
                .filter(passed -> !cut.contains(encoded.transmission().route()))
                .ifPresentOrElse(passed -> travel(encoded, passed), () -> cut(encoded, "withheld"));
    }

    private void cut(EncodedTransmission encoded, String why) {
        traffic.cut++;
        lossListener.lost(
                encoded.transmission(), cut.contains(encoded.transmission().route()) ? "cut off" : why);
    }

    private void travel(EncodedTransmission encoded, Object passed) {
        SimRoute route = encoded.transmission().route();
        NetworkConditions here = routeConditions.getOrDefault(route, conditions);
        if (random.nextDouble() < here.loss()) {
            traffic.lost++;
            lossListener.lost(encoded.transmission(), "lost");
            return;
        }
        boolean unchanged = passed == encoded.transmission().message();
        EncodedTransmission travelling = unchanged
                ? encoded
                : new EncodedTransmission(encoded.transmission(), wireCodec.encode(passed), encoded.arrive());
        deliver(travelling, here);
        if (random.nextDouble() < here.duplication() && mayArriveTwice(passed)) {
            traffic.duplicated++;
            taps.forEach(tap -> tap.onDuplicate(encoded.transmission()));
            deliver(travelling, here);
        }
    }

    /** A client without a session sends a request once, over a connection that does not repeat it. */
    private static boolean mayArriveTwice(Object message) {
        return !(message instanceof ClientRequest.Submit submit && submit.session() == 0);
    }

    private void deliver(EncodedTransmission encoded, NetworkConditions here) {
        runtime.after(inOrder(encoded.transmission().route(), delay(here)), () -> {
            if (cut.contains(encoded.transmission().route())) {
                cut(encoded, "cut off");
            } else {
                traffic.delivered++;
                taps.forEach(tap -> tap.onArrival(encoded.transmission()));
                encoded.arrive()
                        .accept(
                                encodes
                                        ? wireCodec.decode(encoded.frame())
                                        : encoded.transmission().message());
            }
        });
    }

    private long inOrder(SimRoute route, long delay) {
        return ordered ? lastArrivals.merge(route, runtime.nanos() + delay, Math::max) - runtime.nanos() : delay;
    }

    private long delay(NetworkConditions here) {
        boolean straggles = random.nextDouble() < here.stragglers();
        long spread = (straggles ? here.straggle() : here.jitter()).toNanos();
        return here.delay().toNanos() + (spread == 0 ? 0 : random.nextLong(spread));
    }

    /**
     * Adds a message to the hash of the run: its time, its route, its kind and, between servers, its bytes. Clients'
     * messages contain references to actors, which differ from run to run.
     */
    private void addToHash(EncodedTransmission encoded) {
        Transmission transmission = encoded.transmission();
        TraceHash trace = runtime.traceHash();
        trace.add(runtime.nanos());
        trace.add(transmission.route().toString());
        trace.add(transmission.message().getClass().getName());
        if (transmission.message() instanceof Rpc) {
            trace.add(encoded.frame().bytes());
        }
    }
}
