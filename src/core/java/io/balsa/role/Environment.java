package io.balsa.role;

import io.balsa.InternalApi;
import io.balsa.config.ActorSystemCheck;
import io.balsa.config.Settings;
import io.balsa.guard.MachineRecord;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.StateMachine;
import io.balsa.model.NodeId;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.link.ArteryLink;
import io.balsa.protocol.link.Link;
import io.balsa.role.observer.Observer;
import io.balsa.role.peer.Links;
import io.balsa.storage.Disk;
import io.balsa.storage.FileDisk;
import io.balsa.storage.GuardedDisk;
import io.balsa.store.Engine;
import io.balsa.tls.AuthenticatedLink;
import io.balsa.trace.Fields;
import io.balsa.trace.Trace;
import io.balsa.trace.TraceFile;
import io.balsa.transport.PeerPortCheck;
import java.security.SecureRandom;
import java.util.SortedMap;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/**
 * Everything that a server gets from outside. The simulator replaces these parts and runs the same server.
 *
 * @param disk the data folder
 * @param links opens the links to peers
 * @param nanos monotonic time in nanoseconds
 * @param random for election timeouts, and for numbers that must stay unpredictable even to a reader of earlier ones:
 *     the storage id, passes, the ids of sessions
 * @param machine applies the committed commands
 * @param view shows to any thread what the server is doing
 * @param observer is called when the server has recovered
 * @param trace records what the server does; {@link Trace#NONE} costs nothing
 * @param wallMillis the wall clock in ms since 1970, for the date and for the generation after a restore
 * @param engines opens the engine for state on disk
 */
public record Environment(
        Settings settings,
        Disk disk,
        Links links,
        LongSupplier nanos,
        RandomGenerator random,
        StateMachine machine,
        @InternalApi NodeView view,
        Observer observer,
        Trace trace,
        LongSupplier wallMillis,
        Engine.Provider engines) {

    /**
     * The environment of a real node: files, Artery and the system's clock. Its server records the state machines in
     * the data folder.
     *
     * @throws RuntimeException when that folder has run a state machine that is missing or replaced
     */
    public static Environment production(Settings settings, StateMachine machine) {
        return production(settings, new FileDisk(settings.dataDir()), machine);
    }

    /**
     * The environment of a real node, with a data folder that the caller may have {@link FileDisk#reserve reserved}.
     *
     * @param disk for the folder {@code raft.data-dir}
     */
    public static Environment production(Settings settings, FileDisk disk, StateMachine machine) {
        Runnable recordMachines = MachineRecord.claim(settings, disk, machine);
        GuardedDisk guarded = new GuardedDisk(disk);
        NodeView view = new NodeView();
        view.measures().watchDisk(guarded::longestWait);
        return new Environment(
                settings,
                guarded,
                new Artery(),
                System::nanoTime,
                new SecureRandom(),
                NamedMachines.of(machine),
                view,
                inspection -> recordMachines.run(),
                trace(settings),
                System::currentTimeMillis,
                Engine.Provider.onClassPath());
    }

    /** Returns this environment with another wall clock. */
    @InternalApi
    public Environment withWallClock(LongSupplier millis) {
        return new Environment(settings, disk, links, nanos, random, machine, view, observer, trace, millis, engines);
    }

    /** Links over Artery, with TLS if the configuration says so. */
    private static final class Artery implements Links {
        @Override
        public void requireSystem(Settings settings, ActorContext<RaftMessage> context) {
            ExtendedActorSystem system = (ExtendedActorSystem) Adapter.toClassic(context.getSystem());
            Address address = system.provider().getDefaultAddress();
            String self = context.getSelf().path().toStringWithAddress(address);
            ActorSystemCheck.requireNode(
                    settings, system.settings().config(), self, PeerPortCheck.boundAddress(system));
            PeerPortCheck.require(system);
        }

        @Override
        public void watchConnections(ActorContext<RaftMessage> context) {
            ArteryLink.watchConnections(context.getSelf().narrow(), context);
        }

        @Override
        public Link open(NodeId peer, String address, ActorContext<RaftMessage> context) {
            return AuthenticatedLink.of(
                    ArteryLink.to(address, context), peer, address, Adapter.toClassic(context.getSystem()));
        }

        @Override
        public void expect(SortedMap<NodeId, String> members, ActorContext<RaftMessage> context) {
            AuthenticatedLink.expect(members, Adapter.toClassic(context.getSystem()));
        }
    }

    private static Trace trace(Settings settings) {
        Settings.Tracing tracing = settings.tracing();
        Fields origin = new Fields()
                .with("cluster", settings.clusterId())
                .with("group", settings.group())
                .with("node", settings.nodeId().name());
        TraceFile.Bounds bounds = new TraceFile.Bounds(tracing.maxBytes(), tracing.queueBytes());
        return tracing.file()
                .<Trace>map(file -> new TraceFile(file, origin, bounds))
                .orElse(Trace.NONE);
    }
}
