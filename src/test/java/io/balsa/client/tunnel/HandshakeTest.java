package io.balsa.client.tunnel;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.config.HttpEndpoint;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The request that opens a tunnel, and the answers that gateways give to it. The key is that of RFC 6455 §1.3. */
final class HandshakeTest {
    private static final String ACCEPTED = """
            HTTP/1.1 101 Switching Protocols\r
            Upgrade: websocket\r
            Connection: Upgrade\r
            Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r
            Sec-WebSocket-Protocol: balsa.1\r
            \r
            """;

    static final List<String> ACCEPTING = List.of(
            ACCEPTED,
            "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n" + ACCEPTED,
            ACCEPTED.replace("\r\n", "\n"),
            ACCEPTED.replace(" Switching Protocols", ""),
            ACCEPTED.replace(": ", ":\r\n\t"),
            ACCEPTED.replace("Upgrade: websocket", "upgrade:WebSocket"),
            ACCEPTED.replace("Connection: Upgrade", "Connection: keep-alive\r\nConnection: x, upgrade"));

    static final List<String> NO_TUNNEL = List.of(
            ACCEPTED.replace("Upgrade: websocket", "Upgrade: h2c"),
            ACCEPTED.replace("Connection: Upgrade", "Connection: close"),
            ACCEPTED.replace("s3pP", "AAAA"),
            ACCEPTED.replace("balsa.1", "chat"),
            ACCEPTED.replace("\r\n\r\n", "\r\nSec-WebSocket-Extensions: permessage-deflate\r\n\r\n"),
            ACCEPTED.substring(0, 50),
            "HTTP/1.1 100 Continue\r\n\r\n".repeat(3000) + ACCEPTED,
            "HTTP/1.1 \r\n\r\n");

    static final List<String> WITH_DETAIL = List.of(
            "Content-Length: 24\r\n\r\n{\"detail\":\"a \\\"b\\\" c\"}  ",
            "Transfer-Encoding: chunked\r\n\r\n5;x=y\r\n{\"det\r\n11\r\nail\":\"a \\\"b\\\" c\"}\r\n0\r\n\r\n",
            "Connection: close\r\n\r\n{\"detail\":\"a \\\"b\\\" c\"}");

    private final ByteArrayOutputStream request = new ByteArrayOutputStream();

    @ParameterizedTest
    @CsvSource({
        "http://balsa.example, balsa.example",
        "http://balsa.example:80, balsa.example",
        "https://balsa.example/raft, balsa.example",
        "http://balsa.example:443, balsa.example:443",
        "https://balsa.example:80, balsa.example:80",
        "https://[::1], [::1]",
        "http://[::1]:8051, [::1]:8051"
    })
    void hostHasAPortOnlyIfThatIsNotTheUsualOne(String address, String host) throws IOException {
        perform(address, stream(ACCEPTED));

        assertThat(request.toString(ISO_8859_1).lines()).contains("Host: " + host);
    }

    @Test
    void theRequestHasWhatFirewallsAskFor() throws IOException {
        perform("http://a", stream(ACCEPTED));

        assertThat(request.toString(ISO_8859_1).lines()).contains("User-Agent: balsa-client", "Accept: */*");
    }

    @ParameterizedTest
    @FieldSource("ACCEPTING")
    void everyFormOfAnAcceptanceIsReadToItsEnd(String answer) throws IOException {
        InputStream in = stream(answer + "frames");

        perform("http://a", in);

        assertThat(in).hasContent("frames");
    }

    @ParameterizedTest
    @FieldSource("NO_TUNNEL")
    void anAnswerAgainstTheStandardOpensNoTunnel(String answer) {
        assertThatThrownBy(() -> perform("http://a", stream(answer))).isInstanceOf(ConnectFailure.class);
    }

    @ParameterizedTest
    @FieldSource("WITH_DETAIL")
    void theReasonOfANodeIsFoundInEveryKindOfBody(String rest) {
        assertThatThrownBy(() -> perform("http://a", stream("HTTP/1.1 403 Forbidden\r\n" + rest)))
                .hasMessage("it answers 403: a \"b\" c");
    }

    @Test
    void aRefusalCountsAlthoughItsBodyNeverComes() {
        InputStream silence = new InputStream() {
            @Override
            public int read() throws IOException {
                throw new SocketTimeoutException();
            }

            @Override
            public int read(byte[] bytes, int start, int length) throws IOException {
                return read();
            }
        };
        InputStream head = stream("HTTP/1.1 403 Forbidden\r\nContent-Length: 9\r\n\r\n");

        assertThatThrownBy(() -> perform("http://a", new SequenceInputStream(head, silence)))
                .isInstanceOfSatisfying(
                        ConnectFailure.class,
                        failure -> assertThat(failure.refusal()).contains(Refusal.DENIED));
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 302, 400, 404, 407, 408, 421, 426, 429, 500, 502, 503, 504})
    void otherAnswersCountAsAnOutage(int status) {
        assertThatThrownBy(() -> perform("http://a", stream("HTTP/1.1 " + status + " No\r\n\r\n<html>")))
                .hasMessageContaining("it answers " + status)
                .isInstanceOfSatisfying(
                        ConnectFailure.class,
                        failure -> assertThat(failure.refusal()).isEmpty());
    }

    @ParameterizedTest
    @CsvSource({
        "308, it redirects to https://b/api/v1/tunnel",
        "403, check the rules of the proxy",
        "404, a proxy has no route"
    })
    void theAnswerOfAProxyNamesTheNextStep(int status, String advice) {
        String answer = "HTTP/1.1 " + status + " No\r\nLocation: https://b/api/v1/tunnel\r\n\r\n";

        assertThatThrownBy(() -> perform("http://a", stream(answer))).hasMessageContaining(advice);
    }

    private void perform(String address, InputStream answer) throws IOException {
        new Handshake(HttpEndpoint.parse(address), answer)
                .perform(request, "the sample nonce".getBytes(ISO_8859_1), Optional.empty());
    }

    private static InputStream stream(String text) {
        return new ByteArrayInputStream(text.getBytes(ISO_8859_1));
    }
}
