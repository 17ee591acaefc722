package io.balsa.platform.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The limit of a look-up. */
final class AddressesTest {
    @Test
    void aTimeOutIsNotTheAnswerThatAHostIsUnknown() {
        CompletableFuture<Optional<InetAddress>> silence = new CompletableFuture<>();
        try {
            assertThat(Addresses.answers(List.of("node-1"), host -> silence.join(), Duration.ofMillis(10)))
                    .isEmpty();
            assertThat(Addresses.answers(List.of("node-1"), host -> Optional.empty(), Duration.ofSeconds(30)))
                    .containsEntry("node-1", Optional.empty());
        } finally {
            silence.complete(Optional.empty());
        }
    }

    @Test
    void aLookUpEndsWhileTheProgramBlocksTheDelayThreadOfTheJdk() {
        CompletableFuture<Optional<InetAddress>> silence = new CompletableFuture<>();
        CompletableFuture.delayedExecutor(0, TimeUnit.SECONDS, Runnable::run).execute(silence::join);
        try {
            CompletableFuture<Map<String, InetAddress>> found = CompletableFuture.supplyAsync(
                    () -> Addresses.find(List.of("node-1"), host -> silence.join(), Duration.ofMillis(50)),
                    task -> new Thread(task).start());

            assertThat(found).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(Map.of());
        } finally {
            silence.complete(Optional.empty());
        }
    }
}
