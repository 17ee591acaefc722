package io.balsa.schedule;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.client.tunnel.Frame;
import io.balsa.client.tunnel.SampleFrames;
import io.balsa.client.tunnel.WebSocket;
import io.balsa.protocol.Request;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.ClientReply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The other end of tunnels. It applies each sequence of a session once, and replies with the command. */
final class FakeNode {
    private static final String KEY = "Sec-WebSocket-Key: ";
    private static final Frame STATE =
            new Frame.State(0, new Target("c", "main"), "pekko://raft@n:1/user/raft", true, false);

    private final Run run;
    private final List<String> applied = new ArrayList<>();
    private final Map<String, Integer> indexes = new TreeMap<>();
    private int answersBeforeBreak;
    private long sessions;

    /** @param answersBeforeBreak after so many answers, a tunnel breaks in the place of the next one */
    FakeNode(Run run, int answersBeforeBreak) {
        this.run = run;
        this.answersBeforeBreak = answersBeforeBreak;
        MemorySocket.acceptWith(socket -> run.start("node", () -> serve(socket)));
    }

    synchronized List<String> applied() {
        return List.copyOf(applied);
    }

    private void serve(MemorySocket socket) throws Exception {
        String request = new String(socket.toNode.read(), ISO_8859_1);
        if (!request.isEmpty()) {
            socket.toClient.write(upgrade(request.substring(request.indexOf(KEY) + KEY.length())));
            send(socket, STATE);
        }
        SampleFrames reader = new SampleFrames(true, Integer.MAX_VALUE);
        byte[] bytes = socket.toNode.read();
        while (bytes.length > 0 && reader.read(bytes, bytes.length)) {
            reader.frames().forEach(frame -> answer(socket, frame));
            reader.frames().clear();
            bytes = socket.toNode.read();
        }
        socket.close();
    }

    private static byte[] upgrade(String key) {
        return ("HTTP/1.1 101 Switching Protocols\r\nSec-WebSocket-Protocol: " + WebSocket.PROTOCOL
                        + "\r\nUpgrade: websocket\r\nConnection: upgrade\r\nSec-WebSocket-Accept: "
                        + WebSocket.accept(key.strip()) + "\r\n\r\n")
                .getBytes(ISO_8859_1);
    }

    private synchronized void answer(MemorySocket socket, Frame frame) {
        Frame answer = frame instanceof Frame.Relay relay ? new Frame.Replied(frame.id(), false, reply(relay)) : STATE;
        if (answersBeforeBreak-- == 0) {
            run.saw("broken tunnel");
            socket.close();
        }
        send(socket, answer);
    }

    private static void send(MemorySocket socket, Frame frame) {
        socket.toClient.write(WebSocket.encode(List.of(frame), Optional.empty()));
    }

    private ClientReply reply(Frame.Relay relay) {
        if (relay.request() instanceof Request.Submit submit) {
            return apply(relay.id(), submit);
        }
        return relay.request() instanceof Request.OpenSession
                ? new ClientReply.SessionOpened(relay.id(), ++sessions, Optional.empty())
                : new ClientReply.SessionClosed(relay.id());
    }

    private ClientReply apply(long id, Request.Submit submit) {
        byte[][] commands = submit.commands();
        long[] places = new long[commands.length];
        for (int i = 0; i < commands.length; i++) {
            String command = new String(commands[i], ISO_8859_1);
            places[i] = indexes.computeIfAbsent(submit.session() + "/" + (submit.firstSequence() + i), first -> {
                applied.add(command);
                return applied.size();
            });
        }
        ClientReply.Status[] statuses = new ClientReply.Status[commands.length];
        Arrays.fill(statuses, ClientReply.Status.DONE);
        return new ClientReply.Submitted(id, statuses, places, commands);
    }
}
