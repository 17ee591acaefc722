package io.balsa.client.tunnel;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.config.HttpEndpoint;
import io.balsa.tls.keys.ClientCredentials;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.net.SocketException;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The HTTP request that opens a tunnel (RFC 6455 §4.1), and what its refusals mean. */
final class Handshake {
    private final HttpEndpoint endpoint;
    private final InputStream in;

    Handshake(HttpEndpoint endpoint, InputStream in) {
        this.endpoint = endpoint;
        this.in = in;
    }

    /**
     * Sends the request and reads the head of the answer.
     *
     * @param nonce sixteen random bytes
     */
    void perform(OutputStream out, byte[] nonce, Optional<String> token) throws IOException {
        String key = Base64.getEncoder().encodeToString(nonce);
        out.write(request(key, token).getBytes(ISO_8859_1));
        out.flush();
        HttpAnswer answer = readAnswer();
        if (answer.status() != HttpAnswer.SWITCHING_PROTOCOLS) {
            throw refusal(answer, token.isPresent());
        }
        if (!answer.header("Sec-WebSocket-Accept").equals(WebSocket.accept(key))
                || !answer.header("Sec-WebSocket-Protocol").equals(WebSocket.PROTOCOL)) {
            throw new ConnectFailure("it is no node of Balsa: another program accepts WebSockets there, or a proxy"
                    + " drops the headers Sec-WebSocket-*");
        }
        if (!answer.lists("Upgrade", "websocket")
                || !answer.lists("Connection", "upgrade")
                || !answer.header("Sec-WebSocket-Extensions").isEmpty()) {
            throw new ConnectFailure("a proxy has changed the node's answer; let it pass the headers Upgrade and"
                    + " Connection on, and add no extension of WebSocket");
        }
    }

    /**
     * Returns the request. It has {@code User-Agent} and {@code Accept}, because some firewalls refuse requests without
     * them.
     */
    private String request(String key, Optional<String> token) {
        return String.join(
                "\r\n",
                "GET " + endpoint.prefix() + WebSocket.PATH + " HTTP/1.1",
                "Host: " + endpoint.hostHeader(),
                "User-Agent: balsa-client",
                "Accept: */*",
                "Connection: Upgrade",
                "Upgrade: websocket",
                "Sec-WebSocket-Version: " + WebSocket.VERSION,
                "Sec-WebSocket-Protocol: " + WebSocket.PROTOCOL,
                "Sec-WebSocket-Key: " + key
                        + (endpoint.shard().isEmpty() ? "" : "\r\n" + WebSocket.SHARD + ": " + endpoint.shard()),
                token.map(secret -> "Authorization: Bearer " + secret + "\r\n\r\n")
                        .orElse("\r\n"));
    }

    private HttpAnswer readAnswer() throws IOException {
        try {
            return HttpAnswer.read(in);
        } catch (ProtocolException | EOFException | SocketException other) {
            throw new ConnectFailure("it gives no answer in HTTP; check that this is raft.http.port, by default the"
                    + " port of raft.peers plus 1000"
                    + (endpoint.secure() ? "" : ", and whether it needs https://"));
        }
    }

    private static ConnectFailure refusal(HttpAnswer answer, boolean hasToken) {
        String begin = "it answers " + answer.status() + ": ";
        String why = switch (answer.status()) {
            case 301, 302, 303, 307, 308 ->
                "it redirects to " + answer.header("Location").replaceAll("[^!-~]", "?")
                        + "; name that address instead, without " + WebSocket.PATH;
            case 401 ->
                hasToken
                        ? "the token is not known there; use one of its raft.http.token-file"
                        : ClientCredentials.ADVICE;
            case 404 -> "it is no node or too old for this client, or a proxy has no route for this host and path";
            default -> detail(answer).orElse("check the rules of the proxy there, and that it reaches a node");
        };
        boolean denied = answer.status() == 401 || answer.status() == 403;
        return new ConnectFailure(begin + why, denied ? Optional.of(Refusal.DENIED) : Optional.empty());
    }

    /** Returns the detail of a node's problem document, without control characters. */
    private static Optional<String> detail(HttpAnswer answer) {
        Matcher detail =
                Pattern.compile("\"detail\" ?: ?\"(\\P{Cntrl}+?)(?<!\\\\)\"").matcher(answer.body());
        return detail.find() ? Optional.of(detail.group(1).replace("\\\"", "\"")) : Optional.empty();
    }
}
