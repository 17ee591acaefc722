package io.balsa.client.tunnel;

import io.balsa.Consistency;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.model.ByteReader;
import io.balsa.model.ByteWriter;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.Request;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Status;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The format of frames: four bytes with the length of the rest, one with the type, eight with the id, and then the
 * components of the record in their order.
 *
 * <p>Numbers have eight bytes and counts four, the highest first. Bytes, texts in UTF-8 and lists follow their count.
 * An optional value follows a byte that is 1 if it is present. A later version may add types, and fields at the end of
 * a frame, which this one ignores.
 */
final class FrameCodec {
    /** The bytes of length, type and id. */
    static final int HEAD = Integer.BYTES + 1 + Long.BYTES;

    // From the client.
    private static final int PING = 1;
    private static final int SUBMIT = 2;
    private static final int QUERY = 3;
    private static final int OPEN_SESSION = 4;
    private static final int CLOSE_SESSION = 5;
    private static final int ASK = 6;
    private static final int SUBSCRIBE = 7;
    private static final int PROCESSED = 8;
    private static final int UNSUBSCRIBE = 9;
    private static final int OPEN_CHANNEL = 10;
    private static final int CLOSE_CHANNEL = 11;

    // From both.
    private static final int ON_CHANNEL = 12;

    // From the node.
    private static final int STATE = 64;
    private static final int SUBMITTED = 65;
    private static final int QUERIED = 66;
    private static final int SESSION_OPENED = 67;
    private static final int SESSION_CLOSED = 68;
    private static final int ANSWERED = 69;
    private static final int FAILED = 70;
    private static final int DELIVER = 71;
    private static final int AT_WORK = 72;
    private static final int CONTINUED = 73;

    /** A value is encoded as its position here. */
    private static final List<Consistency> CONSISTENCIES =
            List.of(Consistency.LINEARIZABLE, Consistency.LEASE, Consistency.STALE);

    private static final List<Status> STATUSES =
            List.of(Status.DONE, Status.SESSION_EXPIRED, Status.SETTLED, Status.BEYOND_WINDOW);

    private FrameCodec() {}

    static void write(Frame frame, ByteWriter out) {
        int start = out.written().position();
        out.integer(0).octet(0).number(frame.id());
        int type = writeFields(frame, out);
        ByteBuffer written = out.written();
        written.putInt(start, written.position() - start - Integer.BYTES).put(start + Integer.BYTES, (byte) type);
    }

    /** Writes the fields of a frame, and returns the number of its type. */
    private static int writeFields(Frame frame, ByteWriter out) {
        if (frame instanceof Frame.Relay relay) {
            return write(relay.request(), out.number(relay.timeoutMillis()));
        } else if (frame instanceof Frame.Replied replied) {
            return write(replied.reply(), out.flag(replied.doubt()));
        } else if (frame instanceof Frame.Ask ask) {
            ask.question().write(out.number(ask.timeoutMillis()).text(ask.address()));
            return ASK;
        } else if (frame instanceof Frame.Answered answered) {
            AdminReplyCodec.write(answered.reply(), out);
            return ANSWERED;
        } else if (frame instanceof Frame.Failed failed) {
            out.flag(failed.doubt())
                    .flagged(failed.refusal().map(Enum::name), ByteWriter::text)
                    .text(failed.reason());
            return FAILED;
        } else if (frame instanceof Frame.State state) {
            out.text(state.target().cluster()).text(state.target().group()).text(state.address());
            out.flag(state.hasLeader());
            if (state.hasChannels()) {
                out.flag(true);
            }
            return STATE;
        } else if (frame instanceof Frame.AtWork) {
            return AT_WORK;
        }
        return frame instanceof Frame.Ping ? PING : writeOfStream(frame, out);
    }

    private static int writeOfStream(Frame frame, ByteWriter out) {
        if (frame instanceof Frame.Deliver deliver) {
            out.number(deliver.commitIndex()).number(deliver.generation()).bytes(deliver.block());
            return DELIVER;
        } else if (frame instanceof Frame.Continued continued) {
            out.number(continued.index()).bytes(continued.answer());
            out.bytes(continued.next()).number(continued.waitMillis());
            return CONTINUED;
        } else if (frame instanceof Frame.Processed processed) {
            out.number(processed.index());
            return PROCESSED;
        } else if (frame instanceof Frame.Subscribe subscribe) {
            out.number(subscribe.from());
            return SUBSCRIBE;
        }
        return frame instanceof Frame.Unsubscribe ? UNSUBSCRIBE : writeOfChannel(frame, out);
    }

    private static int writeOfChannel(Frame frame, ByteWriter out) {
        if (frame instanceof Frame.OpenChannel open) {
            out.text(open.shard());
            return OPEN_CHANNEL;
        } else if (frame instanceof Frame.CloseChannel) {
            return CLOSE_CHANNEL;
        }
        return frame instanceof Frame.OnChannel ? ON_CHANNEL : 0;
    }

    private static int write(Request request, ByteWriter out) {
        if (request instanceof Request.Submit submit) {
            out.number(submit.session()).number(submit.firstSequence()).number(submit.firstUnacknowledged());
            out.list(Arrays.asList(submit.commands()), ByteWriter::bytes);
            if (submit.inOrder()) {
                out.flag(true);
            }
            return SUBMIT;
        } else if (request instanceof Request.Query query) {
            out.octet(CONSISTENCIES.indexOf(query.consistency())).number(query.maxAgeMillis());
            out.flag(query.anyServer()).list(Arrays.asList(query.queries()), ByteWriter::bytes);
            out.flagged(query.waitMillis(), ByteWriter::number);
            if (query.marksAllShards()) {
                out.flag(true);
            }
            return QUERY;
        } else if (request instanceof Request.OpenSession open) {
            out.flagged(open.expireAfterMillis(), ByteWriter::number);
            return OPEN_SESSION;
        }
        out.number(((Request.CloseSession) request).session());
        return CLOSE_SESSION;
    }

    private static int write(ClientReply reply, ByteWriter out) {
        if (reply instanceof ClientReply.Submitted submitted) {
            out.integer(submitted.statuses().length);
            for (int i = 0; i < submitted.statuses().length; i++) {
                out.octet(STATUSES.indexOf(submitted.statuses()[i]));
                out.number(submitted.indexes()[i]).bytes(submitted.replies()[i]);
            }
            return SUBMITTED;
        } else if (reply instanceof ClientReply.Queried queried) {
            out.octet(CONSISTENCIES.indexOf(queried.consistency())).number(queried.appliedIndex());
            out.list(Arrays.asList(queried.answers()), ByteWriter::bytes);
            return QUERIED;
        } else if (reply instanceof ClientReply.SessionOpened opened) {
            out.number(opened.session()).flagged(opened.expireAfterMillis(), ByteWriter::number);
            return SESSION_OPENED;
        } else if (reply instanceof ClientReply.SessionClosed) {
            return SESSION_CLOSED;
        }
        throw new IllegalArgumentException("a node handles this reply itself: " + reply);
    }

    /** Reads the fields of a frame from a client. Throws a runtime exception when they are malformed. */
    static Frame readOfClient(int type, long id, ByteReader<RuntimeException> in) {
        return switch (type) {
            case PING -> new Frame.Ping(id);
            case SUBMIT -> new Frame.Relay(id, in.number(), submit(in));
            case QUERY -> new Frame.Relay(id, in.number(), query(in));
            case OPEN_SESSION -> new Frame.Relay(id, in.number(), new Request.OpenSession(millis(in)));
            case CLOSE_SESSION -> new Frame.Relay(id, in.number(), new Request.CloseSession(in.number()));
            case ASK -> ask(id, in.number(), in.text(), in);
            case SUBSCRIBE -> new Frame.Subscribe(id, in.number());
            case PROCESSED -> new Frame.Processed(id, in.number());
            case UNSUBSCRIBE -> new Frame.Unsubscribe(id);
            case OPEN_CHANNEL -> new Frame.OpenChannel(id, in.text());
            case CLOSE_CHANNEL -> new Frame.CloseChannel(id);
            case ON_CHANNEL -> new Frame.OnChannel(id);
            default -> new Frame.Unknown(id);
        };
    }

    /** Reads the fields of a frame from a node. Throws a runtime exception when they are malformed. */
    static Frame readOfNode(int type, long id, ByteReader<RuntimeException> in) {
        return switch (type) {
            case STATE ->
                new Frame.State(id, new Target(in.text(), in.text()), in.text(), in.flag(), in.hasMore() && in.flag());
            case ON_CHANNEL -> new Frame.OnChannel(id);
            case SUBMITTED -> new Frame.Replied(id, in.flag(), submitted(id, in));
            case QUERIED -> new Frame.Replied(id, in.flag(), queried(id, in));
            case SESSION_OPENED ->
                new Frame.Replied(id, in.flag(), new ClientReply.SessionOpened(id, in.number(), millis(in)));
            case SESSION_CLOSED -> new Frame.Replied(id, in.flag(), new ClientReply.SessionClosed(id));
            case ANSWERED -> AdminReplyCodec.read(id, in);
            case FAILED ->
                new Frame.Failed(id, in.flag(), in.flagged(ByteReader::text).map(FrameCodec::refusal), in.text());
            case DELIVER -> new Frame.Deliver(id, in.number(), in.number(), in.bytes());
            case AT_WORK -> new Frame.AtWork(id);
            case CONTINUED -> new Frame.Continued(id, in.number(), in.bytes(), in.bytes(), in.number());
            default -> new Frame.Unknown(id);
        };
    }

    private static Request submit(ByteReader<RuntimeException> in) {
        return new Request.Submit(in.number(), in.number(), in.number(), blocks(in), in.hasMore() && in.flag());
    }

    private static Frame ask(long id, long timeoutMillis, String address, ByteReader<RuntimeException> in) {
        Optional<Frame> ask =
                AdminQuestion.read(in).map(question -> new Frame.Ask(id, timeoutMillis, address, question));
        return ask.orElse(new Frame.Unknown(id));
    }

    private static Request query(ByteReader<RuntimeException> in) {
        return new Request.Query(
                CONSISTENCIES.get(in.octet()),
                in.number(),
                in.flag(),
                blocks(in),
                millis(in),
                in.hasMore() && in.flag());
    }

    private static ClientReply queried(long id, ByteReader<RuntimeException> in) {
        return new ClientReply.Queried(id, CONSISTENCIES.get(in.octet()), in.number(), blocks(in));
    }

    private static ClientReply submitted(long id, ByteReader<RuntimeException> in) {
        int count = in.count(1 + Long.BYTES + Integer.BYTES);
        ClientReply.Submitted reply =
                new ClientReply.Submitted(id, new Status[count], new long[count], new byte[count][]);
        for (int i = 0; i < count; i++) {
            reply.statuses()[i] = STATUSES.get(in.octet());
            reply.indexes()[i] = in.number();
            reply.replies()[i] = in.bytes();
        }
        return reply;
    }

    private static byte[][] blocks(ByteReader<RuntimeException> in) {
        return in.list(in.count(Integer.BYTES), ByteReader::bytes).toArray(byte[][]::new);
    }

    private static Optional<Long> millis(ByteReader<RuntimeException> in) {
        return in.flagged(ByteReader::number);
    }

    /** Returns the refusal of this name. A name that a later version has added counts as {@code UNSUPPORTED}. */
    private static Refusal refusal(String name) {
        return Arrays.stream(Refusal.values())
                .filter(refusal -> refusal.name().equals(name))
                .findFirst()
                .orElse(Refusal.UNSUPPORTED);
    }
}
