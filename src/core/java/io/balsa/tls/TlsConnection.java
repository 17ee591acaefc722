package io.balsa.tls;

import io.balsa.platform.PekkoInternals;
import io.balsa.threads.Waits;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.TLSClosing;
import org.apache.pekko.stream.TLSProtocol.SslTlsOutbound;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.TLS;
import org.apache.pekko.util.ByteString;

/**
 * A TLS connection of Artery, identified by Pekko's actor that encrypts it.
 *
 * @param actor the actor, which lives as long as the connection
 */
record TlsConnection(ActorRef actor) {
    /**
     * Returns the connection whose actor this thread is constructing. Pekko requests the {@link
     * javax.net.ssl.SSLEngine} at that time.
     */
    static TlsConnection underConstruction() {
        return new TlsConnection(PekkoInternals.actorUnderConstruction());
    }

    boolean isClosed() {
        return PekkoInternals.hasStopped(actor);
    }

    /** Closes the connection as if the network had failed. Stopping the actor would leave the socket open. */
    void close(String reason) {
        actor.tell(PekkoInternals.failedNetworkOfTls(new TimeoutException(reason)), ActorRef.noSender());
    }

    /**
     * Opens a TLS stream without a network, finds its connection, and closes it.
     *
     * @param finder {@link #underConstruction}
     * @return whether the stream has failed within the limit
     */
    static boolean canBeClosed(ActorSystem system, Supplier<TlsConnection> finder, Duration limit) {

        CompletableFuture<TlsConnection> found = new CompletableFuture<>();
        CompletableFuture<?> ended = silentStream(system, () -> {
            found.completeAsync(finder, Runnable::run);
            return engineWithoutKeys();
        });
        Waits.uninterruptibly(CompletableFuture.anyOf(found, ended), limit);
        if (!found.isDone()) {
            return false;
        }
        found.join().close("self-test");
        CompletableFuture<Boolean> closed =
                ended.handleAsync((done, failure) -> isCausedByClose(failure), Runnable::run);
        return Waits.uninterruptibly(closed, limit) && closed.join();
    }

    private static boolean isCausedByClose(Throwable failure) {
        return failure != null && (failure instanceof TimeoutException || isCausedByClose(failure.getCause()));
    }

    /** Runs a TLS server that never receives or sends anything. Returns the end of the stream. */
    private static CompletableFuture<?> silentStream(ActorSystem system, Supplier<SSLEngine> engine) {
        Flow<ByteString, ByteString, ?> network = Flow.fromSinkAndSource(Sink.ignore(), Source.never());
        return Source.<SslTlsOutbound>never()
                .via(TLS.create(engine, TLSClosing.eagerClose()).join(network))
                .runWith(Sink.ignore(), system)
                .toCompletableFuture();
    }

    private static SSLEngine engineWithoutKeys() {
        try {
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            context.init(new KeyManager[0], new TrustManager[0], null);
            SSLEngine engine = context.createSSLEngine();
            engine.setUseClientMode(false);
            return engine;
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
