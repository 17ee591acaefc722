package io.balsa.client.tunnel;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.balsa.InternalApi;
import io.balsa.model.ByteWriter;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;

/**
 * Encodes the part of RFC 6455 that a tunnel sends; {@link TunnelReader} decodes it. The JDK's own client does not fit:
 * it takes longer to start than a whole verb should.
 */
@InternalApi
public final class WebSocket {
    /** The path of the tunnel on a node. */
    public static final String PATH = "/api/v1/tunnel";

    /** The header that names a shard. The path stays the same, because proxies have a rule for it. */
    public static final String SHARD = "Raft-Shard";

    /** The subprotocol. It changes only if an older client could no longer read the frames. */
    public static final String PROTOCOL = "balsa.1";

    public static final String VERSION = "13";

    static final int CONTINUATION = 0;
    static final int BINARY = 2;
    static final int CLOSE = 8;
    static final int PING = 9;
    static final int PONG = 10;

    /** Codes of a Close (§7.4.1). */
    public static final short NORMAL_CLOSURE = 1000;

    public static final short PROTOCOL_ERROR = 1002;

    static final int FINAL = 0x80;
    static final int MASKED = 0x80;

    /** The two values of the length field which say that the real length follows, in two or in eight bytes. */
    static final int TWO_BYTES = 126;

    static final int EIGHT_BYTES = 127;

    /** The largest payload of one WebSocket message. Proxies limit the size of a message, some to 64 KiB. */
    private static final int LONGEST_MESSAGE = 32 * 1024 - 8;

    static final int SHORTEST_HEAD = 2;

    private static final String GUID = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

    private WebSocket() {}

    /** Returns {@code Sec-WebSocket-Accept} for a key (§4.2.2). */
    public static String accept(String key) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-1").digest((key + GUID).getBytes(US_ASCII));
            return Base64.getEncoder().encodeToString(hash);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /**
     * Returns frames as binary messages.
     *
     * @param masks gives a client an unpredictable mask for each message; empty for a node (§5.3)
     */
    public static byte[] encode(List<Frame> frames, Optional<IntSupplier> masks) {
        ByteWriter fields = new ByteWriter();
        frames.forEach(frame -> FrameCodec.write(frame, fields));
        return messages(BINARY, fields.written().flip(), masks);
    }

    /** Returns the answer to a ping of the WebSocket itself, which proxies may send. */
    public static byte[] pong(byte[] payload, Optional<IntSupplier> masks) {
        return messages(PONG, ByteBuffer.wrap(payload), masks);
    }

    /** Returns the message that ends a WebSocket. */
    public static byte[] close(short code, Optional<IntSupplier> masks) {
        return messages(CLOSE, ByteBuffer.allocate(Short.BYTES).putShort(0, code), masks);
    }

    private static byte[] messages(int opcode, ByteBuffer payload, Optional<IntSupplier> masks) {
        ByteBuffer out = ByteBuffer.allocate(encodedSize(payload.remaining(), masks.isPresent()));
        int masked = masks.isPresent() ? MASKED : 0;
        do {
            int length = Math.min(payload.remaining(), LONGEST_MESSAGE);
            out.put((byte) (FINAL | opcode)).put((byte) (masked | Math.min(length, TWO_BYTES)));
            if (length >= TWO_BYTES) {
                out.putShort((short) length);
            }
            int mask = 0;
            if (masks.isPresent()) {
                mask = masks.get().getAsInt();
                out.putInt(mask);
            }
            int start = out.position();
            payload.get(out.array(), start, length);
            applyMask(mask, out.array(), start, length);
            out.position(start + length);
        } while (payload.hasRemaining());
        return out.array();
    }

    /** Returns the size of the messages for a payload. An empty payload is one message. */
    private static int encodedSize(int payload, boolean masked) {
        int before = Math.max(0, payload - 1) / LONGEST_MESSAGE;
        int last = payload - before * LONGEST_MESSAGE;
        int longHeads = last >= TWO_BYTES ? before + 1 : before;
        return payload + (before + 1) * (SHORTEST_HEAD + (masked ? Integer.BYTES : 0)) + longHeads * Short.BYTES;
    }

    /** Masks or unmasks bytes in place. Returns the mask for the bytes after them. */
    static int applyMask(int mask, byte[] bytes, int start, int length) {
        if (mask == 0) {
            return 0;
        }
        int rotated = mask;
        for (int i = start; i < start + length; i++) {
            rotated = Integer.rotateLeft(rotated, Byte.SIZE);
            bytes[i] = (byte) (bytes[i] ^ rotated);
        }
        return rotated;
    }
}
