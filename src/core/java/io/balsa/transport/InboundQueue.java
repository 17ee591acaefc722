package io.balsa.transport;

import io.balsa.platform.PekkoInternals.Streams;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MessageQueue;
import org.apache.pekko.dispatch.NodeMessageQueue;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.stream.TLSProtocol.SessionBytes;
import scala.Tuple2;

/**
 * The mailbox of an actor that runs streams of Artery. It checks data from a socket, or data that TLS has decrypted,
 * before the streams receive it. Data that {@link PeerPort} does not accept is not delivered.
 */
final class InboundQueue implements MessageQueue {
    private final NodeMessageQueue messages = new NodeMessageQueue();
    private final PeerPort port;

    /** Whether this is the actor that accepts connections. */
    private volatile boolean listens;

    /** Whether this process has opened the actor's connection, whose data is not checked. */
    private volatile boolean dialled;

    /** The actor's connection, if another process has opened it. It is set when the first bytes arrive. */
    private volatile InboundConnection connection;

    InboundQueue(PeerPort port) {
        this.port = port;
    }

    @Override
    public void enqueue(ActorRef receiver, Envelope envelope) {
        if (isAdmitted(envelope.message())) {
            messages.enqueue(receiver, envelope);
        }
    }

    private boolean isAdmitted(Object message) {
        if (Streams.asyncEvent(message) instanceof Tuple2<?, ?> event && event._1() instanceof ActorRef socket) {
            return isAdmitted(socket, event._2());
        }
        if (Streams.element(message) instanceof SessionBytes decrypted) {
            port.seeDecryptedBytes();
            return connection == null || connection.admits(decrypted.bytes());
        }
        return true;
    }

    /** Returns whether the actor may receive this event of a socket. */
    boolean isAdmitted(ActorRef socket, Object event) {
        if (event instanceof Tcp.Received received) {
            return receive(socket, received);
        }
        if (event instanceof Tcp.Bound bound) {
            listens = true;
            port.open(bound.localAddress());
        } else if (event instanceof Tcp.Connected connected) {
            connect(socket, connected);
        } else if (event instanceof Tcp.ConnectionClosed) {
            port.forget(socket);
        }
        return true;
    }

    private void connect(ActorRef socket, Tcp.Connected connected) {
        if (listens) {
            port.accept(socket, connected.remoteAddress());
        } else {
            dialled = true;
            port.dialled(socket, connected.remoteAddress());
        }
    }

    private boolean receive(ActorRef socket, Tcp.Received received) {
        if (dialled || !port.isOpen()) {
            return true;
        }
        if (connection == null) {
            connection = port.connection(socket);
            port.firstBytes().complete(null);
        }
        if (connection == null) {
            return false; // it was closed before its first bytes arrived
        }
        if (port.isEncrypted()) {
            connection.hear();
            return true;
        }
        return connection.admits(received.data());
    }

    @Override
    public Envelope dequeue() {
        return messages.dequeue();
    }

    @Override
    public int numberOfMessages() {
        return messages.numberOfMessages();
    }

    @Override
    public boolean hasMessages() {
        return messages.hasMessages();
    }

    @Override
    public void cleanUp(ActorRef owner, MessageQueue deadLetters) {
        if (connection != null) {
            port.forget(connection.socket());
        }
        messages.cleanUp(owner, deadLetters);
    }
}
