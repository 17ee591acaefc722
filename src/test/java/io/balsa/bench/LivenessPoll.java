package io.balsa.bench;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Asks each node for {@code /alive} once a second, as a supervisor does, and counts the failures. */
final class LivenessPoll implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final AtomicInteger failures = new AtomicInteger();

    LivenessPoll(List<String> nodes) {
        Future<?> _ = timer.scheduleWithFixedDelay(() -> nodes.forEach(this::ask), 0, 1, TimeUnit.SECONDS);
    }

    private void ask(String node) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(node + "/alive"))
                .timeout(TIMEOUT)
                .build();
        Future<?> _ = client.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                .whenComplete((response, failure) ->
                        failures.addAndGet(failure == null && response.statusCode() == 200 ? 0 : 1));
    }

    int failures() {
        return failures.get();
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
