package io.balsa.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

/** The mark of a port is a socket, so another process meets the same refusals as this one. */
final class ReservedPortTest {
    @Test
    void aPortIsGivenOutOnceUntilItIsClosed() {
        int number;
        try (ReservedPort port = ReservedPort.take()) {
            number = port.number();
            assertThatIllegalStateException()
                    .isThrownBy(() -> ReservedPort.take(number, number + 1))
                    .withMessageContaining("from " + number);
        }

        try (ReservedPort again = ReservedPort.take(number, number + 1)) {
            assertThat(again.number()).isEqualTo(number);
        }
    }

    @Test
    void aNodeCanListenAtItsPortAndThePortOfAServerIsNotGivenOut() throws IOException {
        ReservedPort port = ReservedPort.take();
        try (ServerSocket server = new ServerSocket(port.number(), 1, InetAddress.getAllByName(ReservedPort.HOST)[0])) {
            port.close();

            assertThatIllegalStateException()
                    .isThrownBy(() -> ReservedPort.take(server.getLocalPort(), server.getLocalPort() + 1));
        }
    }
}
