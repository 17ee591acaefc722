package io.balsa.client.tunnel;

import io.balsa.InternalApi;
import io.balsa.model.ByteReader;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Reads the frames of one tunnel from the bytes of its WebSocket, which may arrive in pieces of any size. */
@InternalApi
public final class TunnelReader {
    private static final int OPCODE = 0x0F;
    private static final int RESERVED = 0x70;
    private static final int LENGTH = 0x7F;
    private static final int SHORTEST_HEAD = WebSocket.SHORTEST_HEAD;

    private final boolean ofClient;
    private final Receiver receiver;

    /** The head of a fragment of the WebSocket (RFC 6455 §5.2), as far as it has arrived. */
    private final ByteBuffer fragmentHead = ByteBuffer.allocate(SHORTEST_HEAD + Long.BYTES + Integer.BYTES);

    private final ByteBuffer frameHead = ByteBuffer.allocate(FrameCodec.HEAD);
    private long fragmentLeft;
    private int opcode;
    private int mask;
    private ByteBuffer control;

    /** Whether a message has begun, and its last fragment has not begun yet. */
    private boolean inMessage;

    /** The fields of the current frame; null while its head is incomplete, or if it is skipped. */
    private ByteBuffer fields;

    private int fieldsLeft;

    /** Receives what a reader has read. */
    public interface Receiver {
        /**
         * Returns whether the reader may keep this many bytes of a frame. If not, the reader skips the frame. It asks
         * again as more bytes arrive, so that a frame whose head only announces a large size takes no memory.
         *
         * @param size the size of all fields of the frame
         */
        boolean admits(long id, int size, int kept);

        /** Receives an admitted frame. */
        void onFrame(Frame frame, int bytes);

        /** Receives a ping of the WebSocket itself. */
        void onPing(byte[] payload);
    }

    /**
     * @param ofClient whether the frames come from a client
     */
    public TunnelReader(boolean ofClient, Receiver receiver) {
        this.ofClient = ofClient;
        this.receiver = receiver;
        fragmentHead.limit(SHORTEST_HEAD);
    }

    /**
     * Reads the next bytes, and may change them.
     *
     * @return false if the other end has closed the WebSocket
     */
    public boolean read(byte[] bytes, int length) throws ProtocolException {
        ByteBuffer in = ByteBuffer.wrap(bytes, 0, length);
        while (in.hasRemaining() && opcode != WebSocket.CLOSE) {
            if (fragmentLeft > 0) {
                readPayload(in);
            } else if (fill(fragmentHead, in)) {
                onFragmentHead();
            }
        }
        return opcode != WebSocket.CLOSE;
    }

    private void onFragmentHead() throws ProtocolException {
        int length = fragmentHead.get(1) & LENGTH;
        boolean masked = (fragmentHead.get(1) & WebSocket.MASKED) != 0;
        int longer = length == WebSocket.TWO_BYTES ? Short.BYTES : length == WebSocket.EIGHT_BYTES ? Long.BYTES : 0;
        int size = SHORTEST_HEAD + longer + (masked ? Integer.BYTES : 0);
        if (fragmentHead.position() < size) {
            fragmentHead.limit(size);
            return;
        }
        opcode = fragmentHead.get(0) & OPCODE;
        mask = masked ? fragmentHead.getInt(size - Integer.BYTES) : 0;
        fragmentLeft = switch (longer) {
            case Short.BYTES -> Short.toUnsignedInt(fragmentHead.getShort(SHORTEST_HEAD));
            case Long.BYTES -> fragmentHead.getLong(SHORTEST_HEAD);
            default -> length;
        };
        if (masked != ofClient || (fragmentHead.get(0) & RESERVED) != 0 || !isAllowed(opcode, fragmentLeft)) {
            throw new ProtocolException("the other end sends no binary WebSocket messages");
        }
        checkOrder((fragmentHead.get(0) & WebSocket.FINAL) != 0);
        fragmentHead.clear().limit(SHORTEST_HEAD);
        control = opcode >= WebSocket.CLOSE ? ByteBuffer.allocate((int) fragmentLeft) : null;
        answerPing();
    }

    /**
     * Checks the order of fragments (§5.4). A control frame is never divided, and only control frames may stand between
     * the fragments of a message.
     */
    private void checkOrder(boolean last) throws ProtocolException {
        boolean isControl = opcode >= WebSocket.CLOSE;
        if (isControl ? !last : inMessage != (opcode == WebSocket.CONTINUATION)) {
            throw new ProtocolException("the other end sends the fragments of a WebSocket message out of order");
        }
        inMessage = isControl ? inMessage : !last;
    }

    private static boolean isAllowed(int opcode, long length) {
        return switch (opcode) {
            case WebSocket.CONTINUATION, WebSocket.BINARY -> length >= 0;
            case WebSocket.CLOSE, WebSocket.PING, WebSocket.PONG -> length >= 0 && length < WebSocket.TWO_BYTES;
            default -> false;
        };
    }

    private void readPayload(ByteBuffer in) throws ProtocolException {
        int length = (int) Math.min(fragmentLeft, in.remaining());
        mask = WebSocket.applyMask(mask, in.array(), in.position(), length);
        ByteBuffer payload = in.slice(in.position(), length);
        in.position(in.position() + length);
        fragmentLeft -= length;
        if (control != null) {
            control.put(payload);
            answerPing();
        }
        while (payload.hasRemaining()) {
            readFrame(payload);
        }
    }

    private void answerPing() {
        if (opcode == WebSocket.PING && fragmentLeft == 0) {
            receiver.onPing(Arrays.copyOf(control.array(), control.position()));
        }
    }

    private void readFrame(ByteBuffer payload) throws ProtocolException {
        if (frameHead.hasRemaining()) {
            if (!fill(frameHead, payload)) {
                return;
            }
            onFrameHead();
        }
        int length = Math.min(fieldsLeft, payload.remaining());
        if (fields != null && fields.remaining() < length) {
            int size = fields.position() + fieldsLeft;
            int kept = (int) Math.min(size, Math.max(2L * fields.capacity(), fields.position() + length));
            fields = receiver.admits(id(), size, kept)
                    ? ByteBuffer.allocate(kept).put(fields.flip())
                    : null;
        }
        if (fields != null) {
            fields.put(payload.slice(payload.position(), length));
        }
        payload.position(payload.position() + length);
        fieldsLeft -= length;
        if (fieldsLeft == 0) {
            onFrameEnd();
        }
    }

    private void onFrameHead() throws ProtocolException {
        int length = frameHead.getInt(0);
        if (length < FrameCodec.HEAD - Integer.BYTES) {
            throw new ProtocolException("the other end sends a frame of " + length + " bytes");
        }
        fieldsLeft = length - (FrameCodec.HEAD - Integer.BYTES);
        fields = ByteBuffer.allocate(0);
    }

    private void onFrameEnd() throws ProtocolException {
        if (fields != null) {
            receiver.onFrame(decode(fields.flip()), fields.capacity());
        }
        fields = null;
        frameHead.clear();
    }

    private Frame decode(ByteBuffer bytes) throws ProtocolException {
        ByteReader<RuntimeException> in = new ByteReader<>(bytes, IllegalArgumentException::new);
        int type = Byte.toUnsignedInt(frameHead.get(Integer.BYTES));
        try {
            return ofClient ? FrameCodec.readOfClient(type, id(), in) : FrameCodec.readOfNode(type, id(), in);
        } catch (RuntimeException malformed) {
            throw new ProtocolException("the other end sends a malformed frame of type " + type + ": " + malformed);
        }
    }

    private long id() {
        return frameHead.getLong(Integer.BYTES + 1);
    }

    /** Moves as many bytes as fit. Returns whether the head is full. */
    private static boolean fill(ByteBuffer head, ByteBuffer in) {
        while (head.hasRemaining() && in.hasRemaining()) {
            head.put(in.get());
        }
        return !head.hasRemaining();
    }
}
