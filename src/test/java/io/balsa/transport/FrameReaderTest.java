package io.balsa.transport;

import static io.balsa.transport.ArteryFrames.LARGE;
import static io.balsa.transport.ArteryFrames.ORDINARY;
import static io.balsa.transport.ArteryFrames.envelope;
import static io.balsa.transport.ArteryFrames.frame;
import static io.balsa.transport.ArteryFrames.greeting;
import static io.balsa.transport.ArteryFrames.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.config.system.IncompatibleLibrariesException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FrameReaderTest {
    private static final int MOST = 1000;
    private static final int MOST_LARGE = 5000;

    private final FrameReader reader = new FrameReader(MOST, MOST_LARGE);

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 5, 31, 32, 33, 100, 4096})
    void framesPassHoweverTheyAreCut(int step) {
        byte[] bytes = join(
                greeting(ORDINARY),
                frame(40, envelope(40)),
                frame(MOST, envelope(MOST)),
                frame(34, envelope(34)),
                frame(60, envelope(50)));

        for (int at = 0; at < bytes.length; at += step) {
            assertThat(reader.read(ByteBuffer.wrap(bytes, at, Math.min(step, bytes.length - at))))
                    .as("at %d", at)
                    .isEmpty();
        }
        assertThat(reader.incompleteBytes())
                .as("of the last one, and its length")
                .isEqualTo(54);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 4096})
    void handshakeRequestsAreCountedUntilAnythingElseArrives(int step) {
        byte[] request = ArteryFrames.ofArtery('d');
        byte[] response = ArteryFrames.ofArtery('e');

        assertThat(requestsAfter(step, greeting(ArteryFrames.CONTROL), request, request))
                .isEqualTo(2);
        assertThat(requestsAfter(step, response, request)).isEqualTo(1);
        assertThat(requestsAfter(step, frame(40, envelope(40)))).isZero();
    }

    private int requestsAfter(int step, byte[]... parts) {
        byte[] bytes = join(parts);
        for (int at = 0; at < bytes.length; at += step) {
            assertThat(reader.read(ByteBuffer.wrap(bytes, at, Math.min(step, bytes.length - at))))
                    .isEmpty();
        }
        return reader.requestsInARow();
    }

    @Test
    void theSelfTestRefusesAnotherLayoutOfTheEnvelope() {
        FrameReader.selfTest(FrameReader.KNOWN_LAYOUT);

        assertThatThrownBy(() -> FrameReader.selfTest(List.of(1, 0, 4, 12, 16, 20, 24, 28)))
                .isInstanceOf(IncompatibleLibrariesException.class)
                .hasMessageContaining("cannot check the frames");
    }

    @Test
    void nothingIsUnfinishedBetweenTwoFrames() {
        read(greeting(LARGE));
        assertThat(reader.incompleteBytes()).isZero();
        read(frame(MOST_LARGE, envelope(MOST_LARGE)));
        assertThat(reader.incompleteBytes()).isZero();
        read(new byte[] {1, 0});
        assertThat(reader.incompleteBytes()).isEqualTo(2);
    }

    /** Pekko adds the length to a position, and keeps all bytes until that many have arrived. */
    @ParameterizedTest
    @ValueSource(ints = {Integer.MAX_VALUE, 1 << 30, MOST + 1, 27, 1, 0, -1, -5, Integer.MIN_VALUE})
    void aLengthThatNoFrameHasIsFoundBeforeTheFrameComes(int length) {
        read(greeting(ORDINARY));

        assertThat(read(frame(length))).get().asString().contains(Integer.toUnsignedString(length), "28 to 1000");
        assertThat(read(frame(40, envelope(40)))).as("what comes then").isPresent();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4, 65, 255})
    void arteryHasThreeStreams(int stream) {
        assertThat(read(greeting(stream))).get().asString().contains("stream " + stream);
    }

    @Test
    void theBeginningOfTlsIsNamed() {
        assertThat(read(new byte[] {22, 3, 3, 1, (byte) 131})).get().asString().contains("raft.tls is off");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 18, 22, 26})
    void bytesThatAreNoEnvelopeAreFoundByTheirHeader(int changed) {
        byte[] nonsense = envelope(100);
        nonsense[changed] = 99;

        assertThat(read(join(greeting(ORDINARY), frame(100, nonsense)))).isPresent();
    }

    @Test
    void zerosAreNoMessage() {
        byte[] nothing = envelope(100);
        nothing[12] = 0;

        assertThat(read(join(greeting(ORDINARY), frame(100, nothing)))).isPresent();
    }

    private Optional<String> read(byte... bytes) {
        return reader.read(ByteBuffer.wrap(bytes));
    }
}
