package io.balsa.transport;

import io.balsa.platform.PekkoInternals;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Checks the bytes of one connection for anything that Artery never sends. A connection begins with four bytes that
 * name the protocol and one with the number of the stream. Each frame then has its length, four bytes in little endian,
 * and an envelope. The header of the envelope has the positions of sender, recipient and class. The reader stores only
 * such a header.
 */
final class FrameReader {
    private static final int GREETING = 5;
    private static final int LENGTH = Integer.BYTES;
    private static final int HEADER = 28;

    /** The only version of the envelope, and the positions in its header. */
    private static final int KNOWN_VERSION = 0;

    private static final int VERSION = 0;
    private static final int UID = 4;
    private static final int SERIALIZER = 12;
    private static final int SENDER = 16;
    private static final int RECIPIENT = 20;
    private static final int MANIFEST = 24;

    /** The layout that this class was written for; see {@link PekkoInternals#envelopeLayout}. */
    static final List<Integer> KNOWN_LAYOUT =
            List.of(KNOWN_VERSION, VERSION, UID, SERIALIZER, SENDER, RECIPIENT, MANIFEST, HEADER);

    /** The number of the stream for handshakes and system messages. */
    private static final int CONTROL = 1;

    /** The highest stream number of control and ordinary messages. The next stream is for large messages. */
    private static final int LAST_ORDINARY = 2;

    /** The number of the serializer for null, which cannot be sent. */
    private static final int OF_NULL = 0;

    /**
     * The upper half of a tag whose lower half is the index of a text in a table. Other tags are the position of a text
     * in the envelope.
     */
    private static final int FROM_TABLE = 0xff00;

    /** The number of Artery's own serializer, and the letter that it writes as the class of a handshake request. */
    private static final int OF_ARTERY = 17;

    private static final byte HANDSHAKE_REQUEST = 'd';

    /** The first byte of a TLS connection (RFC 8446, §5.1). */
    private static final byte TLS_HANDSHAKE = 22;

    private final int maxOrdinaryBytes;
    private final int maxLargeBytes;
    private final ByteBuffer head =
            ByteBuffer.allocate(LENGTH + HEADER).order(ByteOrder.LITTLE_ENDIAN).limit(GREETING);

    private boolean greeted;
    private volatile int stream;
    private volatile OptionalLong origin = OptionalLong.empty();
    private volatile int requestsInARow;

    /**
     * The position in the envelope of the one-letter manifest, if the frame is a message of Artery itself on a control
     * connection; otherwise -1.
     */
    private int manifestLetterAt;

    private int maxFrameBytes;
    private int frameBytes;
    private int bytesToSkip;
    private int incompleteBytes;
    private Optional<String> fault = Optional.empty();

    /**
     * @param maxOrdinaryBytes the largest frame of an ordinary message, in bytes
     * @param maxLargeBytes the largest frame of a large message, in bytes
     */
    FrameReader(int maxOrdinaryBytes, int maxLargeBytes) {
        this.maxOrdinaryBytes = maxOrdinaryBytes;
        this.maxLargeBytes = maxLargeBytes;
    }

    /** Refuses a Pekko whose envelopes have another layout, because they could have fields that are not checked. */
    static void selfTest(List<Integer> known) {
        SelfTest.require(
                "check the frames that arrive at its port", () -> known.equals(PekkoInternals.envelopeLayout()));
    }

    /**
     * Reads the next bytes of the connection.
     *
     * @return what is wrong with them, or with earlier ones, if anything
     */
    Optional<String> read(ByteBuffer bytes) {
        while (bytes.hasRemaining() && fault.isEmpty()) {
            int before = bytes.remaining();
            boolean complete = bytesToSkip > 0 ? skip(bytes) : readHead(bytes);
            incompleteBytes = complete ? 0 : incompleteBytes + before - bytes.remaining();
        }
        return fault;
    }

    /** Returns how many bytes of an incomplete frame have arrived. Pekko keeps them until the frame is complete. */
    int incompleteBytes() {
        return incompleteBytes;
    }

    /** Returns the id of the sending process, as the first frame says. Any thread may call it. */
    OptionalLong origin() {
        return origin;
    }

    /** Returns whether the connection carries handshakes. Any thread may call it. */
    boolean isControl() {
        return stream == CONTROL;
    }

    /** Returns whether the connection carries small messages, such as heartbeats. Any thread may call it. */
    boolean isOrdinary() {
        return stream == LAST_ORDINARY;
    }

    /** Returns the number of the stream; 0 before the greeting. Any thread may call it. */
    int stream() {
        return stream;
    }

    /** Returns how many handshake requests a control connection has had in a row. Any thread may call it. */
    int requestsInARow() {
        return requestsInARow;
    }

    /** Skips bytes of a frame. Returns whether the frame is complete. */
    private boolean skip(ByteBuffer bytes) {
        int step = Math.min(bytesToSkip, bytes.remaining());
        int ahead = manifestLetterAt - (frameBytes - bytesToSkip);
        if (ahead >= 0 && ahead < step) {
            countRequest(bytes.get(bytes.position() + ahead) == HANDSHAKE_REQUEST);
        }
        bytes.position(bytes.position() + step);
        bytesToSkip -= step;
        return bytesToSkip == 0;
    }

    /** Reads bytes of a header. Returns whether a frame or the greeting is complete. */
    private boolean readHead(ByteBuffer bytes) {
        while (head.hasRemaining() && bytes.hasRemaining()) {
            head.put(bytes.get());
        }
        if (head.hasRemaining()) {
            return false;
        }
        if (!greeted) {
            greet(Byte.toUnsignedInt(head.get(GREETING - 1)));
            return true;
        }
        if (head.limit() == LENGTH) {
            begin(head.getInt(0));
            return false;
        }
        checkEnvelope();
        if (origin.isEmpty()) {
            origin = OptionalLong.of(head.getLong(LENGTH + UID));
        }
        findManifestLetter();
        bytesToSkip = frameBytes - HEADER;
        head.clear().limit(LENGTH);
        return bytesToSkip == 0;
    }

    private void findManifestLetter() {
        int tag = head.getInt(LENGTH + MANIFEST);
        boolean own = isControl() && head.getInt(LENGTH + SERIALIZER) == OF_ARTERY && tag >= HEADER;
        manifestLetterAt = own ? tag + Short.BYTES : -1;
        if (isControl() && !own) {
            countRequest(false);
        }
    }

    private void countRequest(boolean isRequest) {
        int before = requestsInARow;
        requestsInARow = isRequest ? before + 1 : 0;
    }

    private void greet(int announced) {
        greeted = true;
        stream = announced;
        maxFrameBytes = stream <= LAST_ORDINARY ? maxOrdinaryBytes : maxLargeBytes;
        if (head.get(0) == TLS_HANDSHAKE) {
            fault = Optional.of(
                    "a TLS handshake, although raft.tls is off here (a client that gets no answer tries one)");
        } else if (stream == 0 || stream > LAST_ORDINARY + 1) {
            fault = Optional.of("stream " + stream + ", which Artery does not have");
        }
        head.clear().limit(LENGTH);
    }

    private void begin(int announced) {
        frameBytes = announced;
        if (announced < HEADER || announced > maxFrameBytes) {
            fault = Optional.of("a frame of " + Integer.toUnsignedString(announced) + " bytes, where " + HEADER + " to "
                    + maxFrameBytes + " are possible");
        }
        head.limit(LENGTH + HEADER);
    }

    private void checkEnvelope() {
        if (head.get(LENGTH + VERSION) != KNOWN_VERSION
                || head.getInt(LENGTH + SERIALIZER) == OF_NULL
                || !isTag(SENDER)
                || !isTag(RECIPIENT)
                || !isTag(MANIFEST)) {
            fault = Optional.of("a frame that holds no message");
        }
    }

    /** Returns whether a tag is valid: an index in a table, or a position in the envelope after its header. */
    private boolean isTag(int offset) {
        int tag = head.getInt(LENGTH + offset);
        return tag >>> Short.SIZE == FROM_TABLE || (tag >= HEADER && tag < frameBytes);
    }
}
