package io.balsa.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.typed.json.HostLacksNameException;
import io.balsa.typed.json.NameLookup;
import io.balsa.typed.json.ValueComparison;
import io.balsa.typed.json.Verdict;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The bytes of one kind of command or query, and of its reply; see the package's description.
 *
 * @param replies empty when the reply is {@link Void}
 */
record RequestFormat<Q, R>(String name, Codec<Q> requests, Optional<Codec<R>> replies) {
    private static final int LONGEST_NAME = 255;
    private static final byte BLANK = ' ';
    private static final byte REPLY = '+';
    private static final byte REFUSAL = '-';

    private static final ClassValue<Type> REPLY_TYPES = new ClassValue<>() {
        @Override
        protected Type computeValue(Class<?> type) {
            boolean isCommand = Command.class.isAssignableFrom(type);
            if (!type.isRecord() || (isCommand && Query.class.isAssignableFrom(type))) {
                throw new IllegalArgumentException(
                        type.getName() + " must be a record that implements either Command or Query");
            }
            RoutingKeys.hasOne(type); // a wrong one fails now, and not when shards are first used
            return TypeArguments.of(type, isCommand ? Command.class : Query.class);
        }
    };

    /** @throws IllegalArgumentException when the class is no request, or the codecs cannot handle it */
    static <Q, R> RequestFormat<Q, R> of(Class<?> type, Codecs codecs) {
        Type reply = REPLY_TYPES.get(type);
        return new RequestFormat<>(
                type.getSimpleName(),
                codecs.of(type, Codecs.Use.REQUEST),
                reply == Void.class ? Optional.empty() : Optional.of(codecs.of(reply, Codecs.Use.VALUE)));
    }

    /** Returns the {@link Schemas} of a request and of its reply. */
    static String schemaOf(Class<?> type) {
        return Schemas.of(type) + " answered by " + Schemas.of(REPLY_TYPES.get(type));
    }

    /** Returns the name at the beginning of a request; an empty text when there is none. */
    static String nameIn(byte[] request) {
        return new String(request, 0, Math.max(0, blankIn(request)), UTF_8);
    }

    private static int blankIn(byte[] request) {
        for (int at = 0; at < Math.min(request.length, LONGEST_NAME + 1); at++) {
            if (request[at] == BLANK) {
                return at;
            }
        }
        return -1;
    }

    /**
     * Returns the reply to a request that cannot be read. Sessions keep it, so it must be the same in all code that
     * runs this version. That is why it has no message of a codec.
     */
    static byte[] refusal(int version) {
        return ((char) REFUSAL + (version + " is the version of the state machine, and it cannot read this request"))
                .getBytes(UTF_8);
    }

    /** Returns whether a reply of a typed machine is a {@link #refusal}. */
    static boolean isRefusal(byte[] reply) {
        return reply[0] == REFUSAL;
    }

    /** Returns the version that has refused a request; empty for any other reply. */
    static Optional<String> refusedBy(byte[] reply) {
        int blank = reply.length > 0 && reply[0] == REFUSAL ? blankIn(reply) : -1;
        if (blank < 2) {
            return Optional.empty();
        }
        String version = new String(reply, 1, blank - 1, UTF_8);
        return Optional.of(version)
                .filter(digits ->
                        digits.matches("[0-9]{1,9}") && Arrays.equals(reply, refusal(Integer.parseInt(digits))));
    }

    /** Returns the verdicts on the request and on its reply. */
    Stream<Verdict> verdicts() {
        return Stream.<Codec<?>>concat(Stream.of(requests), replies.stream()).map(CodecTrials::verdictOn);
    }

    /** @throws IllegalArgumentException when it cannot be written, or a handler would get another value */
    byte[] encode(Q request) {
        byte[] bytes = encodeUnchecked(request);
        if (CodecTrials.verdictOn(requests).checksEachValue()) {
            changeOf(request, bytes).ifPresent(change -> {
                throw new IllegalArgumentException("not sent: " + change + " from the bytes of this request; use"
                        + " plain records and the types of java.time, and mark a field that is a cache as transient");
            });
        }
        return bytes;
    }

    /** @throws IllegalArgumentException when it cannot be written */
    byte[] encodeUnchecked(Q request) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(128);
        out.writeBytes(name.getBytes(UTF_8));
        out.write(BLANK);
        return write(requests, request, out);
    }

    /** Returns where the record begins in the bytes of a request. */
    static int recordIn(byte[] request) {
        return blankIn(request) + 1;
    }

    private Optional<String> changeOf(Q request, byte[] bytes) {
        try {
            return ValueComparison.change(request, decode(bytes));
        } catch (IOException refusedByTheNodes) {
            return Optional.empty();
        }
    }

    /** @throws IOException when the bytes are no such request, or its constructor rejects them */
    Q decode(byte[] request) throws IOException {
        return decode(requests, request);
    }

    /**
     * Does {@link #decode(byte[])} for a command, which all replicas must read alike.
     *
     * @throws HostLacksNameException when other replicas can read it, and this one cannot
     */
    Q decode(byte[] request, NameLookup lookup) throws IOException {
        return decode(requests instanceof JacksonCodecs.Json<Q> json ? json.with(lookup) : requests, request);
    }

    /**
     * Returns the bytes that replicas read as what a request in JSON means. They are the given ones if possible.
     *
     * @throws IOException when its meaning is not clear, or replicas would refuse it
     */
    byte[] clarify(byte[] request, NameLookup lookup) throws IOException {
        if (!(requests instanceof JacksonCodecs.Json<Q> json)) {
            return request;
        }
        try {
            Q meant = decode(json.forForeignJson(), request);
            if (isReadAs(meant, request, lookup)) {
                return request;
            }
            byte[] clear = encodeUnchecked(meant);
            decode(clear, lookup);
            return clear;
        } catch (HostLacksNameException | IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private boolean isReadAs(Q meant, byte[] request, NameLookup lookup) {
        try {
            return ValueComparison.change(meant, decode(request, lookup)).isEmpty();
        } catch (IOException unreadable) {
            return false;
        }
    }

    boolean hasDates() {
        return CodecTrials.verdictOn(requests).hasDates();
    }

    /** Does {@link #decode(byte[])} for the reader of an event, which may be another release of the program. */
    Q decodeInClient(byte[] event) throws IOException {
        return decode(SharedValues.checked(requests), event);
    }

    private Q decode(Codec<Q> codec, byte[] request) throws IOException {
        Q decoded = read(codec, request, recordIn(request));
        if (decoded == null) {
            throw new IOException("the request is null");
        }
        return decoded;
    }

    byte[] encodeReply(R reply) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(REPLY);
        return replies.isPresent() ? write(replies.get(), reply, out) : out.toByteArray();
    }

    static Optional<byte[]> valueIn(byte[] reply) {
        return reply.length > 0 && reply[0] == REPLY
                ? Optional.of(Arrays.copyOfRange(reply, 1, reply.length))
                : Optional.empty();
    }

    R decodeReply(byte[] reply) throws IOException {
        if (reply.length == 0 || reply[0] != REPLY) {
            throw new IOException("it is not the reply of a TypedMachine");
        }
        return replies.isPresent() ? read(SharedValues.checked(replies.get()), reply, 1) : null;
    }

    private static <T> byte[] write(Codec<T> codec, T value, ByteArrayOutputStream out) {
        try {
            codec.write(value, out);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "cannot encode a " + value.getClass().getName(), e);
        }
        return out.toByteArray();
    }

    /** What only this host lacks is no reason to refuse: other nodes may have the stack, the heap or the name. */
    private static <T> T read(Codec<T> codec, byte[] bytes, int from) throws IOException {
        try {
            return codec.read(new ByteArrayInputStream(bytes, from, bytes.length - from));
        } catch (IOException | RuntimeException e) {
            CodecTrials.causesOf(e).forEach(RequestFormat::throwIfOfHost);
            throw e instanceof IOException unreadable ? unreadable : new IOException(e);
        }
    }

    private static void throwIfOfHost(Throwable cause) {
        if (cause instanceof Error error) {
            throw error;
        } else if (cause instanceof HostLacksNameException lacking) {
            throw lacking;
        }
    }
}
