package io.balsa.pekko;

import io.balsa.coordination.Held;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.UntypedAbstractActorWithTimers;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import scala.Option;

/**
 * Tells the proxies on all members of the Pekko Cluster where a typed singleton runs after it has lost its lease and
 * got it again. A proxy looks for its singleton only when the oldest member changes, and would buffer for ever. But it
 * accepts an {@link ActorIdentity} at any time.
 *
 * <p>Messages can be lost, so this actor repeats them until each proxy has confirmed or is known not to exist. It stops
 * when the lease ends, because it must not lead a proxy away from a successor. It is a classic actor, because typed
 * ones have no selections.
 */
final class SingletonAnnouncer extends UntypedAbstractActorWithTimers {
    /** The path of a typed singleton's manager is this, and then the name of the singleton. */
    static final String MANAGER = "/system/singletonManager";

    private static final String PROXY = "/system/singletonProxy";
    private static final Duration INTERVAL = Duration.ofMillis(500);

    /** An {@link Identify} carries one of these, and then the path that it was sent to. */
    private static final String SEARCH = "search ";

    private static final String CONFIRM = "confirm ";

    private final String name;
    private final Held lease;
    private final Set<String> settled = new HashSet<>();
    private Option<ActorRef> singleton = Option.empty();

    private enum Tick {
        TICK
    }

    SingletonAnnouncer(String name, Held lease) {
        this.name = name;
        this.lease = lease;
        getTimers().startTimerWithFixedDelay(Tick.TICK, Tick.TICK, INTERVAL);
    }

    static void start(ExtendedActorSystem system, String name, Held lease) {
        Props props = Props.create(SingletonAnnouncer.class, name, lease);
        try {
            system.systemActorOf(props, "balsaAnnouncer-" + name + "-" + lease.fence());
        } catch (IllegalStateException terminating) {
            // The singleton ends with its actor system.
        }
    }

    @Override
    public void onReceive(Object message) {
        if (message == Tick.TICK) {
            onTick();
        } else if (message instanceof ActorIdentity identity) {
            onIdentity(identity);
        } else {
            unhandled(message);
        }
    }

    private void onTick() {
        List<String> wanted = singleton.isEmpty() ? List.of(singletonPath()) : unsettledProxies();
        if (wanted.isEmpty() || !lease.isHeld()) {
            getContext().stop(getSelf());
        } else {
            wanted.forEach(path -> getContext().actorSelection(path).tell(new Identify(SEARCH + path), getSelf()));
        }
    }

    private void onIdentity(ActorIdentity identity) {
        String question = identity.correlationId().toString();
        String path = question.substring(question.indexOf(' ') + 1);
        if (path.equals(singletonPath())) {
            singleton = identity.ref();
            identity.getActorRef().ifPresent(found -> onTick());
        } else if (question.startsWith(CONFIRM) || identity.ref().isEmpty()) {
            settled.add(path);
        } else if (lease.isHeld() && singleton.isDefined()) {
            ActorRef proxy = identity.ref().get();
            proxy.tell(new ActorIdentity(name, singleton), getSelf());
            proxy.tell(new Identify(CONFIRM + path), getSelf());
        }
    }

    private String singletonPath() {
        return MANAGER + name + "/" + name;
    }

    /** The name of a proxy ends with the data center of its singleton, or with {@code no-dc} for its own. */
    private List<String> unsettledProxies() {
        Cluster cluster = Cluster.get(getContext().getSystem());
        List<String> paths = new ArrayList<>();
        for (Member member : cluster.state().getMembers()) {
            String prefix = member.address() + PROXY + name + "-";
            paths.add(prefix + cluster.selfDataCenter());
            if (member.dataCenter().equals(cluster.selfDataCenter())) {
                paths.add(prefix + "no-dc");
            }
        }
        paths.removeAll(settled);
        return paths;
    }
}
