package io.balsa.client.tunnel;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.balsa.fuzz.Mutations;
import java.net.ProtocolException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/** The bytes of a client either are frames or end its tunnel. */
final class TunnelFuzzTest {
    @MethodSource("seeds")
    @FuzzTest
    void read(byte[] bytes) {
        try {
            new SampleFrames(true, 1 << 16).read(bytes, 11);
        } catch (ProtocolException refused) {
            // expected
        }
    }

    static List<byte[]> seeds() {
        return SampleFrames.ofClient().stream()
                .map(frame -> WebSocket.encode(List.of(frame), Optional.of(() -> 0)))
                .toList();
    }

    @Test
    void nearlyRight() {
        Mutations.feed(getClass(), seeds(), this::read);
    }
}
