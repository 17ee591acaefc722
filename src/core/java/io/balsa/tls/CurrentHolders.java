package io.balsa.tls;

import io.balsa.threads.Waits;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.security.PublicKey;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;

/** Finds out, by a new TLS handshake with each, which other processes have a secret that is still accepted. */
final class CurrentHolders {
    private final SSLContext context;
    private final Set<PublicKey> keys = ConcurrentHashMap.newKeySet();

    private CurrentHolders(SSLContext context) {
        this.context = context;
    }

    /** Returns the keys of those that pass the handshake within the limit. The calling thread waits. */
    static Set<PublicKey> at(
            Collection<InetSocketAddress> addresses, SSLContext context, Duration limit, Executor blocking) {
        CurrentHolders holders = new CurrentHolders(context);
        CompletableFuture<Void> over = new CompletableFuture<>();
        CompletableFuture<?>[] asked = addresses.stream()
                .map(address -> CompletableFuture.runAsync(() -> holders.ask(address, over), blocking))
                .toArray(CompletableFuture<?>[]::new);
        Waits.uninterruptibly(CompletableFuture.allOf(asked), limit);
        over.complete(null);
        return Set.copyOf(holders.keys);
    }

    /** @param over closes the socket, so that a silent process keeps no thread */
    private void ask(InetSocketAddress address, CompletionStage<Void> over) {
        Socket socket = new Socket(Proxy.NO_PROXY);
        over.thenRun(() -> close(socket));
        try {
            socket.connect(new InetSocketAddress(address.getHostString(), address.getPort()));
            SSLSocket secure = (SSLSocket)
                    context.getSocketFactory().createSocket(socket, address.getHostString(), address.getPort(), true);
            SSLSession session = secure.getSession();
            keys.add(session.getPeerCertificates()[0].getPublicKey());
            secure.close();
        } catch (IOException unproven) {
            close(socket);
        }
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException ignored) {
            // Nothing more is sent on it.
        }
    }
}
