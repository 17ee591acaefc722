package io.balsa.http.socket;

import io.balsa.InternalApi;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.IdempotencyKey;
import io.balsa.http.handler.PekkoStages;
import io.balsa.http.handler.ProblemType;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.AttributeKey;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.Connection;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.BackpressureTimeoutException;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;

/**
 * A stream stage that answers the requests of one connection, one after the other, and tells its
 * {@link OpenConnection} when one is under way. A streamed response is under way until it ends. A handler that
 * streams, or that waits before it answers, can use {@link #readerGone} to end when the client closes the connection.
 *
 * <p>The stage closes a connection on which no request has been under way for a while. Pekko's own idle timeout would
 * also close one on which a client waits for an answer.
 */
@InternalApi
public final class ConnectionStage extends GraphStage<FlowShape<HttpRequest, HttpResponse>> {
    /**
     * The attribute by which a handler learns that the client is gone. Without it, Pekko continues a streamed response
     * until a write fails, which may take a quarter of an hour.
     */
    private static final AttributeKey<Reader> READER = AttributeKey.create("reader", Reader.class);

    private static final String STOPPING = "the node stops before it has the answer; ask another node";
    private static final String BACKLOG = "too many clients have not read their large answers yet; ask again";

    private final Inlet<HttpRequest> requests = Inlet.create("Connection.requests");
    private final Outlet<HttpResponse> responses = Outlet.create("Connection.responses");
    private final FlowShape<HttpRequest, HttpResponse> shape = FlowShape.of(requests, responses);
    private final Duration idleTimeout;
    private final Function<HttpRequest, CompletionStage<HttpResponse>> handler;

    /**
     * @param idleTimeout when a connection without a request is closed, and a streamed response that its client does
     *     not read
     * @param handler answers a request; the connection is closed when it fails
     */
    public ConnectionStage(Duration idleTimeout, Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
        this.idleTimeout = idleTimeout;
        this.handler = handler;
    }

    /** The client of one request, as handlers see it. */
    private record Reader(OpenConnection connection, CompletableFuture<Done> gone) {}

    private record Answer(Reader reader, HttpResponse response) {}

    /** Returns a stage that completes when the client has closed the connection of this request. */
    public static CompletionStage<?> readerGone(HttpRequest request) {
        return request.getAttribute(READER).orElseThrow().gone();
    }

    /** Moves a request from the ordinary slots to those of waiting requests. Returns false if it is too large. */
    public static boolean startWaiting(HttpRequest request) {
        return request.getAttribute(READER).orElseThrow().connection().startWaiting();
    }

    /** Hands the connection to a tunnel after the answer to this request. The stage completes when it is closed. */
    public static CompletionStage<?> upgrade(HttpRequest request, OpenConnection.Upgrade tunnel) {
        return request.getAttribute(READER).orElseThrow().connection().upgrade(tunnel);
    }

    @Override
    public FlowShape<HttpRequest, HttpResponse> shape() {
        return shape;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Logic(OpenConnection.of(attributes));
    }

    /** One connection. */
    private final class Logic extends TimerGraphStageLogic {
        private static final String IDLE = "idle";

        private final AsyncCallback<Answer> answer = createAsyncCallback(this::answer);
        private final AsyncCallback<Throwable> fail = createAsyncCallback(this::failStage);
        private final AsyncCallback<Reader> finished = createAsyncCallback(this::finished);
        private final AsyncCallback<Done> close = createAsyncCallback(done -> closeWhenIdle());
        private final AsyncCallback<Done> giveUp = createAsyncCallback(done -> giveUp());
        private final OpenConnection connection;

        /** The readers of requests without an answer, and of answers that are still being streamed. */
        private final Set<Reader> underWay = new HashSet<>();

        /**
         * Whether the connection is closing. The closing thread sets this directly, because an answer that is ready at
         * once would overtake that thread's message to the stage.
         */
        private volatile boolean closing;

        private boolean unanswered;

        /** Whether the newest request takes effect at most once, however often the client sends it. */
        private boolean repeatable;

        Logic(OpenConnection connection) {
            super(shape);
            this.connection = connection;
            setHandler(requests, new AbstractInHandler() {
                @Override
                public void onPush() throws Exception {
                    begin(grab(requests));
                }

                @Override
                public void onUpstreamFinish() {
                    readerHasGone();
                }
            });
            setHandler(responses, new AbstractOutHandler() {
                @Override
                public void onPull() {
                    readNext();
                }
            });
        }

        @Override
        public void preStart() {
            connection.onClose(() -> {
                closing = true;
                close.invoke(Done.getInstance());
            });
            connection.onGiveUp(() -> giveUp.invoke(Done.getInstance()));
            scheduleOnce(IDLE, idleTimeout);
        }

        @Override
        public void onTimer(Object idle) {
            connection.close();
        }

        /**
         * Reads the next request, also while a response is streamed: otherwise the stage would not notice that the
         * client has closed the connection.
         */
        private void readNext() {
            if (isClosed(requests)) {
                completeStage();
            } else if (!hasBeenPulled(requests)) {
                pull(requests);
            }
        }

        private void begin(HttpRequest request) throws Exception {
            if (isClosed(responses)) {
                completeStage();
                return;
            }
            Reader reader = new Reader(connection, new CompletableFuture<>());
            underWay.add(reader);
            cancelTimer(IDLE);
            unanswered = true;
            repeatable = request.method().isSafe()
                    || request.getHeader(IdempotencyKey.HEADER).isPresent();
            connection.begin(request);
            handler.apply(request.addAttribute(READER, reader)).whenComplete((response, failure) -> {
                if (failure == null) {
                    answer.invoke(new Answer(reader, response));
                } else {
                    fail.invoke(failure);
                }
            });
        }

        private void answer(Answer given) {
            unanswered = false;
            HttpResponse response = withClose(ifRoom(given.response()));
            if (response.entity() instanceof HttpEntity.Strict whole) {
                connection.answerBytes(whole.getData().size());
                push(responses, response);
                finished(given.reader());
            } else {
                connection.answerBytes(0);
                push(responses, response.transformEntityDataBytes(watched(given)));
            }
        }

        private HttpResponse ifRoom(HttpResponse response) {
            long bytes = response.entity().getContentLengthOption().orElse(0);
            return connection.hasRoomFor(bytes)
                    ? response
                    : HttpProblem.unavailable(BACKLOG).toResponse(Optional.empty());
        }

        /** Tells the client of a closing connection to send no further request on it. */
        private HttpResponse withClose(HttpResponse response) {
            return closing ? response.addHeader(Connection.create("close")) : response;
        }

        /**
         * Passes on a streamed response until it ends, or until its reader has read nothing for a while. A download
         * then fails, because it must not look complete.
         */
        private Flow<ByteString, ByteString, NotUsed> watched(Answer given) {
            Reader reader = given.reader();
            boolean download = given.response().entity().getContentType().equals(ContentTypes.APPLICATION_OCTET_STREAM);
            return Flow.<ByteString>create()
                    .backpressureTimeout(idleTimeout)
                    .onErrorComplete(failure -> !download && failure instanceof BackpressureTimeoutException)
                    .watchTermination((unused, ended) -> {
                        PekkoStages.direct(ended).whenComplete((done, failure) -> finished.invoke(reader));
                        return unused;
                    });
        }

        private void finished(Reader reader) {
            underWay.remove(reader);
            if (underWay.isEmpty()) {
                connection.idle();
                scheduleOnce(IDLE, idleTimeout);
                if (closing || isClosed(requests)) {
                    complete(responses);
                }
            }
        }

        private void readerHasGone() {
            tellReaders();
            if (underWay.isEmpty()) {
                completeStage();
            }
        }

        /** Ends the connection because the node stops. The cluster may still commit the request under way. */
        private void giveUp() {
            closing = true;
            if (unanswered && isAvailable(responses)) {
                HttpProblem unknown = HttpProblem.of(ProblemType.OUTCOME_UNKNOWN, STOPPING);
                HttpProblem problem = repeatable ? unknown.repeatable() : unknown;
                push(responses, withClose(problem.toResponse(Optional.empty())));
            }
            completeStage();
        }

        /**
         * Closes the connection as soon as no request is under way. The table frees its slot only when the socket is
         * closed.
         */
        private void closeWhenIdle() {
            if (underWay.isEmpty()) {
                complete(responses);
            }
        }

        @Override
        public void postStop() {
            tellReaders();
            connection.finish();
        }

        private void tellReaders() {
            List.copyOf(underWay).forEach(reader -> reader.gone().complete(Done.getInstance()));
        }
    }
}
