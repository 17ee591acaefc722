package io.balsa.http.socket;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.io.Inet;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.io.TcpMessage;

/**
 * The actor that accepts connections while there are slots for them. The others wait in the kernel.
 *
 * <p>It accepts many at a time. Pekko's streams accept one, and ask for the next after several messages, each of which
 * waits behind the requests of all open connections. The last of 64 clients that connect together to a busy node would
 * wait for a quarter of a second.
 */
final class Acceptor extends AbstractActor {
    /** The most connections that are set up before the open ones are served again. */
    private static final int AT_ONCE = 64;

    private final ActorRef tcp;
    private final Binding binding;
    private final Function<ActorRef, CompletionStage<Done>> serve;
    private ActorRef listener;
    private int freeSlots;

    /** The connections that the listener may still announce. Each of them has a slot already. */
    private int expected;

    /**
     * Where to listen, and what has become of it.
     *
     * @param backlog the connections that may wait in the kernel
     */
    record Binding(
            InetSocketAddress address,
            int backlog,
            Iterable<Inet.SocketOption> options,
            CompletableFuture<InetSocketAddress> bound,
            CompletableFuture<Done> unbound) {}

    /** The messages that do not come from Pekko. */
    enum Signal {
        UNBIND,
        CONNECTION_ENDED
    }

    /**
     * @param tcp Pekko's actor that opens sockets
     * @param serve takes the actor of a new connection; its stage completes when the connection has ended
     */
    Acceptor(ActorRef tcp, Binding binding, int slots, Function<ActorRef, CompletionStage<Done>> serve) {
        this.tcp = tcp;
        this.binding = binding;
        this.freeSlots = slots;
        this.serve = serve;
    }

    @Override
    public void preStart() {
        Tcp.Command bind = TcpMessage.bind(getSelf(), binding.address(), binding.backlog(), binding.options(), true);
        tcp.tell(bind, getSelf());
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(Tcp.Connected.class, connected -> onConnected())
                .matchEquals(Signal.CONNECTION_ENDED, ended -> onEnded())
                .match(Tcp.Bound.class, this::onBound)
                .match(Tcp.CommandFailed.class, this::onRefused)
                .matchEquals(Signal.UNBIND, unbind -> listener.tell(TcpMessage.unbind(), getSelf()))
                .match(Tcp.Unbound.class, unbound -> binding.unbound().complete(Done.getInstance()))
                .build();
    }

    private void onBound(Tcp.Bound bound) {
        listener = getSender();
        binding.bound().complete(bound.localAddress());
        acceptMore();
    }

    private void onRefused(Tcp.CommandFailed refusal) {
        Throwable cause = refusal.cause().isDefined() ? refusal.cause().get() : new IOException("the bind has failed");
        binding.bound().completeExceptionally(cause);
        getContext().stop(getSelf());
    }

    private void onConnected() {
        ActorRef self = getSelf();
        expected--;
        acceptMore();
        serve.apply(getSender()).thenRun(() -> self.tell(Signal.CONNECTION_ENDED, ActorRef.noSender()));
    }

    private void onEnded() {
        freeSlots++;
        acceptMore();
    }

    /**
     * Allows the listener to accept more connections. It waits until the last allowance is used up, because a new one
     * would replace it instead of adding to it.
     */
    private void acceptMore() {
        if (expected == 0 && freeSlots > 0 && !binding.unbound().isDone()) {
            expected = Math.min(freeSlots, AT_ONCE);
            freeSlots -= expected;
            listener.tell(TcpMessage.resumeAccepting(expected), getSelf());
        }
    }

    @Override
    public void postStop() {
        binding.unbound().complete(Done.getInstance());
    }
}
