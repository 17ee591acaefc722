package io.balsa.peers.server;

import io.balsa.peers.run.Child;
import io.balsa.peers.run.Figures;
import io.balsa.peers.run.Place;
import io.balsa.peers.run.Subject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Servers that take writes over HTTP. */
abstract class HttpServers extends Servers {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final int KEYS = 1000;
    private static final int POOLED = 64;

    /** The end of a script for wrk. It prints the words that {@link Figures#ofLoad} reads. */
    private static final String SCRIPT = """
            local sent = 0
            request = function() sent = sent + 1; return requests[sent % #requests + 1] end
            done = function(all, latency)
              local e = all.errors
              print("= " .. table.concat({all.requests - e.status, e.status + e.connect + e.read + e.write + e.timeout,
                all.duration * 1000, latency:percentile(50) * 1000, latency:percentile(99) * 1000}, " "))
            end
            """;

    HttpServers(Subject subject, int size) {
        super(subject, size);
    }

    record Request(String method, String path, String body) {}

    /** The Java client of the key-value store. A read returns the length of its value, and a scan the count. */
    interface Store {
        CompletionStage<?> put(String map, int key, String value);

        CompletionStage<Integer> get(String map, int key);

        CompletionStage<Integer> scan(String map);
    }

    abstract Request put(String key);

    abstract Store store(Place place);

    static String url(Place place) {
        return "http://" + place.clientAddress();
    }

    /** Returns the body of a successful answer, or nothing. */
    static CompletableFuture<Optional<String>> send(Place place, Request request) {
        HttpRequest built = HttpRequest.newBuilder(URI.create(url(place) + request.path()))
                .method(request.method(), HttpRequest.BodyPublishers.ofString(request.body()))
                .timeout(Duration.ofSeconds(10))
                .build();
        return HTTP.sendAsync(built, HttpResponse.BodyHandlers.ofString())
                .handle((answer, failure) -> Optional.ofNullable(answer)
                        .filter(got -> got.statusCode() / 100 == 2)
                        .map(HttpResponse::body));
    }

    /** Writes with the program wrk, whose processor time is not counted. */
    final Figures putMany(Place place, int connections, Duration time) throws IOException, InterruptedException {
        String requests = IntStream.range(0, KEYS)
                .mapToObj(key -> put("k" + key))
                .map(put -> "wrk.format('" + put.method() + "', '" + put.path() + "', nil, '" + put.body() + "')")
                .collect(Collectors.joining(",\n", "init = function() requests = {", "} end\n"));
        Path script = Files.writeString(Child.FOLDER.resolve("put.lua"), requests + SCRIPT);
        ProcessBuilder wrk = new ProcessBuilder(
                "wrk", "-t1", "-c" + connections, "-d" + Math.max(1, time.toSeconds()), "-s" + script, url(place));
        Duration before = processorTime();
        return Figures.ofLoad(
                new Child("wrk", wrk).answer(time), processorTime().minus(before));
    }

    /** Fills the client's pool. Accepting a connection for each write would slow a server down during its election. */
    final void openConnections(Place place) {
        Stream.generate(() -> send(place, put("probe"))).limit(POOLED).toList().forEach(CompletableFuture::join);
    }

    /** Sends a write every 10 ms, until one has succeeded. */
    final void awaitCommit(Place place) throws IOException, InterruptedException {
        CountDownLatch committed = new CountDownLatch(1);
        for (long end = System.nanoTime() + Child.LIMIT.toNanos(); System.nanoTime() - end < 0; ) {
            Future<?> _ = send(place, put("probe")).thenAccept(body -> body.ifPresent(any -> committed.countDown()));
            if (committed.await(10, TimeUnit.MILLISECONDS)) {
                return;
            }
        }
        throw at(place).failure("commits nothing");
    }
}
