package io.balsa.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.client.tunnel.Frame;
import io.balsa.client.tunnel.SampleFrames;
import io.balsa.client.tunnel.WebSocket;
import io.balsa.protocol.Request;
import io.balsa.protocol.Target;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** An HTTP port whose tunnels the test answers, as nodes behind one load balancer would. */
final class ScriptedNode implements AutoCloseable {
    static final String ADDRESS = "pekko://raft@127.0.0.1:1/user/raft";

    private static final Pattern KEY = Pattern.compile("Sec-WebSocket-Key: (\\S+)");

    private final ServerSocket port = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final BlockingQueue<Received> received = new LinkedBlockingQueue<>();
    private final List<Line> lines = new CopyOnWriteArrayList<>();
    private volatile String cluster = "c";
    private volatile String refusal = "";
    private volatile boolean hasLeader = true;

    /** A frame other than a ping, and the tunnel on which it came. */
    record Received(Line line, Frame frame) {
        <R extends Request> R request(Class<R> kind) {
            return kind.cast(((Frame.Relay) frame).request());
        }

        long id() {
            return frame.id();
        }
    }

    ScriptedNode() throws IOException {
        new Thread(this::accept, "scripted node").start();
    }

    String url() {
        return "http://127.0.0.1:" + port.getLocalPort();
    }

    /** New tunnels get this answer instead of 101. */
    void refuse(String answer) {
        refusal = answer;
    }

    void belongTo(String id) {
        cluster = id;
    }

    /** Says whether the nodes of new tunnels know a leader. */
    void knowLeader(boolean known) {
        hasLeader = known;
    }

    List<Line> lines() {
        return lines;
    }

    Received next() throws InterruptedException {
        return Objects.requireNonNull(received.poll(1, TimeUnit.MINUTES), "no frame has come");
    }

    boolean hasReceivedNothing() {
        return received.isEmpty();
    }

    private void accept() {
        try {
            while (true) {
                Line line = new Line(port.accept());
                lines.add(line);
                new Thread(line::serve, "scripted tunnel").start();
            }
        } catch (IOException closed) {
            lines.forEach(Line::close);
        }
    }

    @Override
    public void close() throws IOException {
        port.close();
    }

    /** One tunnel. It answers pings by itself. */
    final class Line {
        private final Socket socket;
        private volatile boolean frozen;
        private volatile boolean leader = hasLeader;

        private Line(Socket socket) {
            this.socket = socket;
        }

        /** Answers no more pings. */
        void freeze() {
            frozen = true;
        }

        void loseLeader() {
            leader = false;
        }

        synchronized void send(Frame frame) throws IOException {
            socket.getOutputStream().write(WebSocket.encode(List.of(frame), Optional.empty()));
        }

        /** Sends a frame to a client that may just have left. */
        void sendIfOpen(Frame frame) {
            try {
                send(frame);
            } catch (IOException left) {
                close();
            }
        }

        void close() {
            try {
                socket.close();
            } catch (IOException impossible) {
                throw new IllegalStateException(impossible);
            }
        }

        private void serve() {
            try (socket) {
                if (greet(socket.getInputStream())) {
                    readFrames(socket.getInputStream());
                }
            } catch (IOException ended) {
                // Either end may close the tunnel at any time.
            }
        }

        private boolean greet(InputStream in) throws IOException {
            StringBuilder head = new StringBuilder();
            for (int next = 0; next >= 0 && !head.toString().endsWith("\r\n\r\n"); head.append((char) next)) {
                next = in.read();
            }
            String key = KEY.matcher(head)
                    .results()
                    .map(found -> found.group(1))
                    .findFirst()
                    .orElse("");
            String upgrade = "HTTP/1.1 101 Switching Protocols\r\nSec-WebSocket-Protocol: balsa.1\r\n"
                    + "Upgrade: websocket\r\nConnection: upgrade\r\n"
                    + "sec-websocket-accept: " + WebSocket.accept(key) + "\r\n\r\n";
            String answer = refusal;
            socket.getOutputStream().write((answer.isEmpty() ? upgrade : answer).getBytes(ISO_8859_1));
            if (answer.isEmpty()) {
                sendState();
            }
            return answer.isEmpty();
        }

        private void readFrames(InputStream in) throws IOException {
            SampleFrames reader = new SampleFrames(true, Integer.MAX_VALUE);
            byte[] buffer = new byte[65_536];
            for (int length = in.read(buffer); length > 0; length = in.read(buffer)) {
                if (!reader.read(Arrays.copyOf(buffer, length), length) && !frozen) {
                    return;
                }
                for (Frame frame : reader.frames()) {
                    take(frame);
                }
                reader.frames().clear();
            }
        }

        private void take(Frame frame) throws IOException {
            if (!(frame instanceof Frame.Ping)) {
                received.add(new Received(this, frame));
            } else if (!frozen) {
                sendState();
            }
        }

        private void sendState() throws IOException {
            send(new Frame.State(0, new Target(cluster, "main"), ADDRESS, leader, false));
        }
    }
}
