package io.balsa.peers.library;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.config.PekkoSettings;
import io.balsa.peers.run.Place;
import io.balsa.peers.run.Plan;
import io.balsa.startup.ActorSystemStarter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The least that actors on Artery and Jackson can do for a command. The first node sends a batch to three
 * {@link FloorDisk}s, one of them its own, and answers when two have synced it. There is no Raft, no checksum, no
 * session and no state machine. The actor system has Balsa's settings and threads.
 */
public final class Floor implements Library {
    /** The defaults of {@code raft.replication}. */
    private static final int MOST_BATCHES = 8;

    private static final int MOST_COMMANDS = (60 << 10) / Plan.SIZE;

    private final Place place;
    private final Queue<Call> calls = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean signaled = new AtomicBoolean();
    private final Deque<List<Call>> inFlight = new ArrayDeque<>();
    private final long[] synced = {-1, -1, -1};
    private final List<ActorRef<Message>> disks = new ArrayList<>();
    private final ActorRef<Message> sender;
    private volatile boolean allHaveAnswered;
    private long sent;

    /** What Jackson encodes. */
    public sealed interface Message {}

    public record Batch(long number, byte[] commands) implements Message {}

    public record Synced(int disk, long number) implements Message {}

    /** An actor's message to itself: now handle all that has queued up. */
    enum Signal implements Message {
        FLUSH
    }

    private record Call(byte[] command, CompletableFuture<Void> done) {}

    public Floor(Place place) throws Exception {
        this.place = place;
        Config config = PekkoSettings.complete(ConfigFactory.load(
                ConfigFactory.parseString("pekko.actor { serializers.floor = " + FloorSerializer.class.getName()
                        + ", serialization-bindings.\"" + Message.class.getName() + "\" = floor }")));
        CompletableFuture<ActorRef<Message>> spawned = new CompletableFuture<>();
        Behavior<Void> guardian = Behaviors.setup(context -> {
            spawned.complete(spawn(context));
            return Behaviors.empty();
        });
        ActorSystemStarter.start(guardian, "raft", PekkoSettings.at(config, place.host(), place.port()));
        sender = spawned.get(1, TimeUnit.MINUTES);
    }

    private ActorRef<Message> spawn(ActorContext<Void> context) throws IOException {
        ActorRefResolver resolver = ActorRefResolver.get(context.getSystem());
        ActorRef<Message> own = context.spawn(
                Behaviors.receiveMessage(this::receive),
                "sender",
                DispatcherSelector.fromConfig("raft.node-dispatcher"));
        FloorDisk disk =
                new FloorDisk(place, resolver.resolveActorRef(path(place.all().get(0), "sender")));
        context.spawn(
                Behaviors.receive(disk::receive), "disk", DispatcherSelector.fromConfig("raft.journal-dispatcher"));
        place.all().forEach(peer -> disks.add(resolver.resolveActorRef(path(peer, "disk"))));
        return own;
    }

    private static String path(Place place, String actor) {
        return "pekko://raft@" + place.address() + "/user/" + actor;
    }

    @Override
    public boolean isLeader() {
        if (place.number() == 1 && !allHaveAnswered) {
            disks.forEach(disk -> disk.tell(new Batch(0, new byte[1])));
        }
        return allHaveAnswered;
    }

    @Override
    public CompletionStage<?> submit(byte[] command) {
        Call call = new Call(command, new CompletableFuture<>());
        calls.add(call);
        if (signaled.compareAndSet(false, true)) {
            sender.tell(Signal.FLUSH);
        }
        return call.done();
    }

    private Behavior<Message> receive(Message message) {
        if (message instanceof Synced answer) {
            onSynced(answer);
        } else {
            signaled.set(false);
        }
        while (!calls.isEmpty() && inFlight.size() < MOST_BATCHES) {
            send();
        }
        return Behaviors.same();
    }

    private void onSynced(Synced answer) {
        synced[answer.disk() - 1] = answer.number();
        long[] sorted = synced.clone();
        Arrays.sort(sorted);
        allHaveAnswered = sorted[0] >= 0;
        while (sent - inFlight.size() < sorted[1]) {
            inFlight.remove().forEach(call -> call.done().complete(null));
        }
    }

    private void send() {
        List<Call> taken = new ArrayList<>();
        while (!calls.isEmpty() && taken.size() < MOST_COMMANDS) {
            taken.add(calls.remove());
        }
        ByteBuffer commands = ByteBuffer.allocate(taken.size() * Plan.SIZE);
        taken.forEach(call -> commands.put(call.command()));
        inFlight.add(taken);
        Batch batch = new Batch(++sent, commands.array());
        disks.forEach(disk -> disk.tell(batch));
    }
}
