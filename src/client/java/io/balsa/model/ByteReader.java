package io.balsa.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.InternalApi;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * Decodes what {@link ByteWriter} has written. Clients may send any bytes, so everything is checked.
 *
 * @param <E> the exception for invalid bytes; each state machine has released its own
 */
@InternalApi
public final class ByteReader<E extends Exception> {
    private static final char REPLACEMENT = '\uFFFD';

    private final ByteBuffer in;
    private final Function<String, E> malformed;

    /** Reads a message, or an element of a list. */
    @FunctionalInterface
    public interface Part<T, E extends Exception> {
        T read(ByteReader<E> in) throws E;
    }

    public ByteReader(byte[] bytes, Function<String, E> malformed) {
        this(ByteBuffer.wrap(bytes), malformed);
    }

    public ByteReader(ByteBuffer in, Function<String, E> malformed) {
        this.in = in;
        this.malformed = malformed;
    }

    /** Reads a whole message. It is invalid too if bytes are left, or if a constructor refuses one of its parts. */
    public static <T, E extends Exception> T decode(byte[] bytes, Function<String, E> malformed, Part<T, E> message)
            throws E {
        ByteReader<E> reader = new ByteReader<>(bytes, malformed);
        try {
            T decoded = message.read(reader);
            if (reader.in.hasRemaining()) {
                throw malformed.apply(reader.in.remaining() + " bytes too many");
            }
            return decoded;
        } catch (IllegalArgumentException refused) {
            throw malformed.apply(refused.getMessage());
        }
    }

    /** Reads the version of the format, with which a command or query begins. Its kind follows. */
    public ByteReader<E> afterVersion() throws E {
        byte version = octet();
        if (version != ByteWriter.VERSION) {
            throw malformed.apply(
                    "version " + version + " of the format, and only " + ByteWriter.VERSION + " is known");
        }
        return this;
    }

    /**
     * Reads one byte, and returns the constant with this number.
     *
     * @param what the name of the constants, for the message of the exception
     */
    public <T> T oneOf(T[] constants, ToIntFunction<T> numberOf, String what) throws E {
        byte number = octet();
        for (T constant : constants) {
            if (numberOf.applyAsInt(constant) == number) {
                return constant;
            }
        }
        throw malformed.apply("unknown " + what + " " + number);
    }

    public byte octet() throws E {
        return require(Byte.BYTES).get();
    }

    public boolean flag() throws E {
        byte flag = octet();
        if (flag != 0 && flag != 1) {
            throw malformed.apply("a flag of " + flag);
        }
        return flag == 1;
    }

    public int integer() throws E {
        return require(Integer.BYTES).getInt();
    }

    /** Reads a length, or the size of a list. */
    public int count() throws E {
        int count = integer();
        if (count < 0) {
            throw malformed.apply("a length of " + count);
        }
        return count;
    }

    /** Reads the size of a list whose elements have at least so many bytes, for a caller that allocates it at once. */
    public int count(int leastBytes) throws E {
        int count = count();
        if (count > in.remaining() / leastBytes) {
            throw malformed.apply("a list of " + count + " in " + in.remaining() + " bytes");
        }
        return count;
    }

    public long number() throws E {
        return require(Long.BYTES).getLong();
    }

    public byte[] bytes() throws E {
        int length = count();
        require(length);
        return take(length);
    }

    public Optional<byte[]> optionalBytes() throws E {
        return skipAbsent() ? Optional.empty() : Optional.of(bytes());
    }

    public String text() throws E {
        byte[] bytes = bytes();
        String text = new String(bytes, UTF_8);
        if (text.indexOf(REPLACEMENT) >= 0 && !Arrays.equals(text.getBytes(UTF_8), bytes)) {
            throw malformed.apply("a text that is not UTF-8");
        }
        return text;
    }

    public Optional<String> optionalText() throws E {
        return skipAbsent() ? Optional.empty() : Optional.of(text());
    }

    /** Reads a flag, and a value if it is set. */
    public <T> Optional<T> flagged(Part<T, E> value) throws E {
        return flag() ? Optional.of(value.read(this)) : Optional.empty();
    }

    /** Reads the elements of a list. The caller has read and checked its size. */
    public <T> List<T> list(int size, Part<T, E> element) throws E {
        List<T> elements = new ArrayList<>();
        for (int left = size; left > 0; left--) {
            elements.add(element.read(this));
        }
        return elements;
    }

    /** Returns all remaining bytes. */
    public byte[] rest() {
        return take(in.remaining());
    }

    /** Skips the next length if it says that there are no bytes. Returns whether it has. */
    private boolean skipAbsent() throws E {
        in.mark();
        if (integer() == ByteWriter.ABSENT) {
            return true;
        }
        in.reset();
        return false;
    }

    private byte[] take(int length) {
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }

    private ByteBuffer require(int count) throws E {
        if (in.remaining() < count) {
            throw malformed.apply("ends " + (count - in.remaining()) + " bytes too early");
        }
        return in;
    }

    /** Whether a field follows that an earlier version does not write. */
    public boolean hasMore() {
        return in.hasRemaining();
    }
}
