package io.balsa.transport;

import io.balsa.protocol.Hello;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/** Creates bytes in Artery's format. */
public final class ArteryFrames {
    public static final int CONTROL = 1;
    public static final int ORDINARY = 2;
    public static final int LARGE = 3;

    private static final byte[] MAGIC = "AKKA".getBytes(StandardCharsets.US_ASCII);
    private static final int HEADER = 28;
    private static final int UID = 4;
    private static final int SERIALIZER = 12;
    private static final int TAGS = 16;

    /** The numbers of Pekko's serializers for arrays of bytes and for CBOR. */
    private static final int BYTES = 4;

    private static final int JACKSON_CBOR = 33;
    private static final byte CBOR_NULL = (byte) 0xf6;

    private ArteryFrames() {}

    /** Returns the beginning of a connection: the name of the protocol, and the stream. */
    public static byte[] greeting(int stream) {
        return ByteBuffer.allocate(MAGIC.length + 1)
                .put(MAGIC)
                .put((byte) stream)
                .array();
    }

    /** Returns a length and the given bytes, whose number may be different. */
    public static byte[] frame(int length, byte... bytes) {
        return ByteBuffer.allocate(Integer.BYTES + bytes.length)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(length)
                .put(bytes)
                .array();
    }

    /** Returns a valid envelope of this size, without sender, recipient and class name. */
    public static byte[] envelope(int size) {
        ByteBuffer envelope = ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
        for (int tag = 0; tag < 3; tag++) {
            envelope.putInt(TAGS + tag * Integer.BYTES, HEADER + tag * Short.BYTES);
        }
        return envelope.putInt(SERIALIZER, BYTES).array();
    }

    /**
     * Returns a whole frame with an empty message, which Pekko itself would never send.
     *
     * @param from number of the actor system that appears to be the sender
     * @param recipient path of an actor, with its address
     */
    public static byte[] nothing(long from, String recipient) {
        byte[] path = recipient.getBytes(StandardCharsets.US_ASCII);
        byte[] type = Hello.class.getName().getBytes(StandardCharsets.US_ASCII);
        ByteBuffer envelope = ByteBuffer.wrap(envelope(HEADER + 3 * Short.BYTES + path.length + type.length + 1))
                .order(ByteOrder.LITTLE_ENDIAN);
        envelope.putLong(UID, from).putInt(SERIALIZER, JACKSON_CBOR).position(HEADER);
        envelope.putShort((short) 0).putShort((short) path.length).put(path);
        envelope.putShort((short) type.length).put(type).put(CBOR_NULL);
        return frame(envelope.capacity(), envelope.array());
    }

    /** Returns a frame of Artery's own serializer, which writes a letter as the class. */
    static byte[] ofArtery(char letter) {
        ByteBuffer envelope = ByteBuffer.wrap(envelope(40)).order(ByteOrder.LITTLE_ENDIAN);
        envelope.putInt(SERIALIZER, 17).position(HEADER + 2 * Short.BYTES);
        return frame(40, envelope.putShort((short) 1).put((byte) letter).array());
    }

    /** Concatenates byte arrays. */
    public static byte[] join(byte[]... parts) {
        int size = 0;
        for (byte[] part : parts) {
            size += part.length;
        }
        ByteBuffer whole = ByteBuffer.allocate(size);
        for (byte[] part : parts) {
            whole.put(part);
        }
        return whole.array();
    }
}
