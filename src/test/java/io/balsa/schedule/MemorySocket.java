package io.balsa.schedule;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketImpl;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.function.Consumer;

/** Takes the place of all sockets of the JVM, because no seed decides when the kernel delivers bytes. */
public final class MemorySocket extends SocketImpl {
    private static Consumer<MemorySocket> acceptor;

    final Pipe toNode = new Pipe();
    final Pipe toClient = new Pipe();

    /** One direction. It has room for any number of bytes. */
    static final class Pipe {
        private final Deque<byte[]> pieces = new ArrayDeque<>();
        private boolean closed;

        /** Returns false when it is closed. */
        synchronized boolean write(byte[] piece) {
            if (!closed) {
                pieces.add(piece);
                notifyAll();
            }
            return !closed;
        }

        /** Returns what one call has written; no bytes at the end. */
        synchronized byte[] read() throws InterruptedException {
            while (pieces.isEmpty() && !closed) {
                wait();
            }
            return pieces.isEmpty() ? new byte[0] : pieces.remove();
        }

        synchronized void close() {
            closed = true;
            notifyAll();
        }
    }

    /** Gives all later connections to a node. */
    static void acceptWith(Consumer<MemorySocket> node) {
        acceptor = node;
    }

    @Override
    protected void connect(SocketAddress remote, int timeout) {
        acceptor.accept(this);
    }

    @Override
    protected void connect(String host, int remotePort) {
        acceptor.accept(this);
    }

    @Override
    protected void connect(InetAddress host, int remotePort) {
        acceptor.accept(this);
    }

    @Override
    protected InputStream getInputStream() {
        return new InputStream() {
            private ByteBuffer unread = ByteBuffer.allocate(0);

            @Override
            public int read() {
                throw new UnsupportedOperationException("a Socket reads even one byte into an array");
            }

            @Override
            public int read(byte[] buffer, int offset, int length) throws IOException {
                try {
                    unread = unread.hasRemaining() ? unread : ByteBuffer.wrap(toClient.read());
                    int count = Math.min(length, unread.remaining());
                    unread.get(buffer, offset, count);
                    return count == 0 ? -1 : count;
                } catch (InterruptedException interrupted) {
                    throw new IOException(interrupted);
                }
            }
        };
    }

    @Override
    protected OutputStream getOutputStream() {
        return new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                write(new byte[] {(byte) one}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                if (!toNode.write(Arrays.copyOfRange(bytes, offset, offset + length))) {
                    throw new SocketException("Broken pipe");
                }
            }
        };
    }

    @Override
    protected void close() {
        toNode.close();
        toClient.close();
    }

    @Override
    protected int available() {
        return 0;
    }

    @Override
    protected void create(boolean stream) {}

    @Override
    public void setOption(int option, Object value) {}

    @Override
    public Object getOption(int option) {
        throw new UnsupportedOperationException();
    }

    @Override
    protected void bind(InetAddress host, int localPort) {
        throw new UnsupportedOperationException();
    }

    @Override
    protected void listen(int backlog) {
        throw new UnsupportedOperationException();
    }

    @Override
    protected void accept(SocketImpl socket) {
        throw new UnsupportedOperationException();
    }

    @Override
    protected void sendUrgentData(int data) {
        throw new UnsupportedOperationException();
    }
}
