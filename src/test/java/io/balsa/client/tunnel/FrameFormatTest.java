package io.balsa.client.tunnel;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.protocol.Request;
import io.balsa.protocol.reply.AdminReply;
import java.net.ProtocolException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntSupplier;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class FrameFormatTest {
    private static final Optional<IntSupplier> MASK = Optional.of(() -> 0x37fa213d);
    private static final Optional<IntSupplier> NO_MASK = Optional.empty();

    private final SampleFrames node = new SampleFrames(true, 1 << 20);
    private final SampleFrames client = new SampleFrames(false, 1 << 20);

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 7, 100_000})
    void framesArriveWholeInPiecesOfAnySize(int piece) throws ProtocolException {
        node.read(WebSocket.encode(SampleFrames.ofClient(), MASK), piece);
        client.read(WebSocket.encode(SampleFrames.ofNode(), NO_MASK), piece);

        assertThat(node.frames()).usingRecursiveComparison().isEqualTo(SampleFrames.ofClient());
        assertThat(client.frames()).usingRecursiveComparison().isEqualTo(SampleFrames.ofNode());
    }

    /** Clients and nodes of different versions meet, so these bytes may only get more fields at the end of a frame. */
    @ParameterizedTest
    @CsvSource({
        "0, 2, 6",
        "125, 127, 131",
        "126, 130, 134",
        "32760, 32764, 32768",
        "32761, 32767, 32775",
        "32886, 32894, 32902"
    })
    void messagesHaveNoSpareByteAtTheBordersOfTheirLengths(int payload, int plain, int masked) {
        assertThat(WebSocket.pong(new byte[payload], NO_MASK)).hasSize(plain);
        assertThat(WebSocket.pong(new byte[payload], MASK)).hasSize(masked);
    }

    @Test
    void theFormatIsKept() {
        assertThat(checksum(WebSocket.encode(SampleFrames.ofClient(), NO_MASK))).isEqualTo(2596728905L);
        assertThat(checksum(WebSocket.encode(SampleFrames.ofNode(), NO_MASK))).isEqualTo(2312496909L);
    }

    @Test
    void commandsSayAtTheirEndThatTheyAskForOrder() throws ProtocolException {
        List<Frame> frames = List.of(new Frame.Relay(7, 1, new Request.Submit(2, 3, 3, new byte[][] {{9}}, true)));

        node.read(WebSocket.encode(frames, MASK), 1);

        assertThat(WebSocket.encode(frames, NO_MASK)).endsWith(bytes("00000001 09 01"));
        assertThat(node.frames()).usingRecursiveComparison().isEqualTo(frames);
    }

    @Test
    void theFormatOfAContinuedQueryIsKept() throws ProtocolException {
        Frame frame = new Frame.Continued(7, 1, new byte[] {2}, new byte[] {3}, 4);
        byte[] encoded =
                bytes("8227 00000023 49 0000000000000007 0000000000000001 0000000102 0000000103 0000000000000004");

        client.read(encoded, 1);

        assertThat(WebSocket.encode(List.of(frame), NO_MASK)).isEqualTo(encoded);
        assertThat(client.frames()).usingRecursiveComparison().isEqualTo(List.of(frame));
    }

    /** The name of the record and the names of its components are the format. */
    @Test
    void theFormatOfAnAdminReplyIsKept() {
        AdminReply begun = new AdminReply.Begun(1, 2, Optional.of(AdminReply.Begun.Refusal.NOT_READY), "why");
        AdminReply page = new AdminReply.LogPage(1, 2, 3, 4, new byte[] {5});

        assertThat(answered(begun))
                .isEqualTo("8256 00000052 45 0000000000000007 00000005".replace(" ", "") + hex("Begun") + "0000003c"
                        + hex("{'request':1,'index':2,'refusal':'NOT_READY','reason':'why'}"));
        assertThat(answered(page))
                .endsWith(hex("{'request':1,'firstIndex':2,'lastIndex':3,'commitIndex':4,'block':'BQ=='}"));
    }

    @Test
    void everyAdminReplyArrives() throws ProtocolException {
        List<Frame> answers = SampleFrames.adminReplies().stream()
                .<Frame>map(reply -> new Frame.Answered(-1, reply))
                .toList();

        client.read(WebSocket.encode(answers, NO_MASK), 100);

        assertThat(client.frames()).usingRecursiveComparison().isEqualTo(answers);
        assertThat(SampleFrames.adminReplies()).hasSameSizeAs(AdminReply.class.getPermittedSubclasses());
    }

    @Test
    void aFrameThatIsNotAdmittedIsSkippedAcrossMessages() throws ProtocolException {
        byte[][] large = {new byte[1_500_000]};
        byte[][] fitting = {new byte[100_001]};
        new Random(1).nextBytes(fitting[0]);
        Frame second = new Frame.Relay(2, 1, new Request.Submit(1, 2, 1, fitting));

        node.read(
                WebSocket.encode(List.of(new Frame.Relay(1, 1, new Request.Submit(1, 1, 1, large)), second), MASK),
                4099);

        assertThat(node.frames()).usingRecursiveComparison().isEqualTo(List.of(second));
    }

    /** The values are those of RFC 6455, §1.3 and §5.7. */
    @Test
    void keysMasksAndPingsAreThoseOfTheStandard() throws ProtocolException {
        byte[] hello = "Hello".getBytes(US_ASCII);

        assertThat(WebSocket.accept("dGhlIHNhbXBsZSBub25jZQ==")).isEqualTo("s3pPLMBiTxaQ9kYGzzhZRbK+xOo=");
        assertThat(WebSocket.pong(hello, MASK)).isEqualTo(bytes("8a8537fa213d7f9f4d5158"));
        client.read(bytes("890548656c6c6f"), 1);
        assertThat(client.pings()).containsExactly(hello);
    }

    @Test
    void aProxyMayCutMessagesAndPingBetweenThem() throws ProtocolException {
        String ping = "00000009 01 0000000000000000";
        String cut = "0284 00000000 00000009" + "8980 00000000" + "80ff 0000000000000009 00000000 01 0000000000000000";

        node.read(bytes(cut + "828d 00000000" + ping), 1);

        assertThat(node.frames()).containsExactly(new Frame.Ping(0), new Frame.Ping(0));
        assertThat(node.pings()).hasSize(1);
        assertThat(node.read(WebSocket.close(WebSocket.NORMAL_CLOSURE, MASK), 1))
                .isFalse();
    }

    @Test
    void laterVersionsMayAddTypesAndFields() throws ProtocolException {
        node.read(bytes("829c 00000000" + "0000000a 3f 0000000000000007 ff" + "0000000a 09 0000000000000008 ff"), 5);

        assertThat(node.frames()).containsExactly(new Frame.Unknown(7), new Frame.Unsubscribe(8));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "8200", // no mask
                "8180 00000000", // text
                "c280 00000000", // compressed
                "0980 00000000", // a part of a ping
                "8080 00000000", // the rest of no message
                "0280 00000000 8280 00000000", // a message within a message
                "89fe 0100 00000000", // a long ping
                "82ff 8000000000000000 00000000", // a negative length
                "828d 00000000 ffffffff 01 0000000000000000", // a negative length of a frame
                "828d 00000000 00000009 02 0000000000000001", // no fields
                "82b1 00000000 0000002d 02 0000000000000001 0000000000000001 0000000000000001 0000000000000001"
                        + " 0000000000000001 7fffffff" // more commands than bytes
            })
    void malformedBytesEndTheTunnel(String hex) {
        assertThatThrownBy(() -> node.read(bytes(hex), 100)).isInstanceOf(ProtocolException.class);
    }

    private static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex.replace(" ", ""));
    }

    private static String answered(AdminReply reply) {
        return HexFormat.of().formatHex(WebSocket.encode(List.of(new Frame.Answered(7, reply)), NO_MASK));
    }

    private static String hex(String text) {
        return HexFormat.of().formatHex(text.replace('\'', '"').getBytes(US_ASCII));
    }

    private static long checksum(byte[] bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes);
        return checksum.getValue();
    }
}
