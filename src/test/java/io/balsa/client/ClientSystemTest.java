package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
final class ClientSystemTest {
    @Test
    void anActorClientConnectsBeforeItsFirstRequestAndOpensWithoutAnAnswer() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.ofLiteral("127.0.0.1"));
                Connection connection = Connection.open("127.0.0.1:" + silent.getLocalPort())) {
            silent.setSoTimeout((int) Waiting.LIMIT.toMillis());

            try (Socket dialled = silent.accept()) {
                assertThat(dialled.isConnected()).isTrue();
            }
            assertThat(connection.isClosed()).isFalse();
        }
    }
}
