package io.balsa.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.config.system.IncompatibleLibrariesException;
import io.balsa.transport.SelfTest;
import java.time.Duration;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The self-test by which a process learns whether it can close TLS connections. */
final class TlsConnectionTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final ActorSystem system = ActorSystem.create("self-test");

    @AfterEach
    void stop() {
        TestKit.shutdownActorSystem(system);
    }

    @Test
    void passesWithThisPekko() {
        assertThat(ArteryTls.canCloseConnections(system, LIMIT)).isTrue();
    }

    @Test
    void refusesWhenTheActorThatIsFoundDoesNotCloseTheConnection() {
        TlsConnection other = new TlsConnection(system.deadLetters());

        assertThatThrownBy(() -> SelfTest.require(
                        "close TLS connections",
                        () -> TlsConnection.canBeClosed(system, () -> other, Duration.ofMillis(200))))
                .isInstanceOf(IncompatibleLibrariesException.class)
                .hasMessageContaining("cannot close TLS connections");
    }

    @Test
    void refusesWhenNoActorIsFound() {
        assertThatThrownBy(() -> SelfTest.require(
                        "close TLS connections",
                        () -> TlsConnection.canBeClosed(system, TlsConnectionTest::none, LIMIT)))
                .isInstanceOf(IncompatibleLibrariesException.class)
                .hasMessageContaining("cannot close TLS connections");
    }

    private static TlsConnection none() {
        throw new NoSuchMethodError("contextStack");
    }
}
