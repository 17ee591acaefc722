package io.balsa.client.tunnel;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.config.HttpEndpoint;
import io.balsa.tls.ClientCredentials;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.SocketException;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The HTTP request that opens a tunnel (RFC 6455 §4.1), and what its refusals mean. */
final class Handshake {
    private static final int LONGEST_HEAD = 64 * 1024;
    private static final int LONGEST_BODY = 4096;
    private static final String END = "\r\n\r\n";
    private static final String START = "HTTP/1.";
    private static final int STATUS_AT = "HTTP/1.1 ".length();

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
        String request = String.join(
                "\r\n",
                "GET " + endpoint.prefix() + WebSocket.PATH + " HTTP/1.1",
                "Host: " + endpoint.authority(),
                "Connection: Upgrade",
                "Upgrade: websocket",
                "Sec-WebSocket-Version: " + WebSocket.VERSION,
                "Sec-WebSocket-Protocol: " + WebSocket.PROTOCOL,
                "Sec-WebSocket-Key: " + key,
                token.map(secret -> "Authorization: Bearer " + secret + "\r\n\r\n")
                        .orElse("\r\n"));
        out.write(request.getBytes(ISO_8859_1));
        out.flush();
        String head = readHead();
        String status = head.substring(STATUS_AT, STATUS_AT + 3);
        if (!status.equals("101")) {
            throw refusal(status, detail(head), token.isPresent());
        }
        if (!header(head, "Sec-WebSocket-Accept").equals(WebSocket.accept(key))
                || !header(head, "Sec-WebSocket-Protocol").equals(WebSocket.PROTOCOL)) {
            throw new ConnectFailure("it is no node of Balsa: another program accepts WebSockets there");
        }
    }

    private String readHead() throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.length() < STATUS_AT + END.length() || head.indexOf(END, head.length() - END.length()) < 0) {
            int next = readByte();
            boolean fits = head.length() >= START.length() || next == START.charAt(head.length());
            if (next < 0 || !fits || head.length() >= LONGEST_HEAD) {
                throw new ConnectFailure("it gives no answer in HTTP; check that this is raft.http.port, by default the"
                        + " port of raft.peers plus 1000"
                        + (endpoint.secure() ? "" : ", and whether it needs https://"));
            }
            head.append((char) next);
        }
        return head.toString();
    }

    private int readByte() throws IOException {
        try {
            return in.read();
        } catch (SocketException reset) {
            return -1;
        }
    }

    private static String header(String head, String name) {
        for (String line : head.lines().toList()) {
            if (line.regionMatches(true, 0, name + ":", 0, name.length() + 1)) {
                return line.substring(name.length() + 1).strip();
            }
        }
        return "";
    }

    /** Returns the detail of a node's problem document, without control characters; empty if there is none. */
    private String detail(String head) throws IOException {
        String length = header(head, "Content-Length");
        int bytes = length.matches("\\d{1,9}") ? Math.min(Integer.parseInt(length), LONGEST_BODY) : 0;
        Matcher detail = Pattern.compile("\"detail\" ?: ?\"([^\"\\p{Cntrl}]*)\"")
                .matcher(new String(in.readNBytes(bytes), UTF_8));
        return detail.find() ? detail.group(1) : "";
    }

    private static ConnectFailure refusal(String status, String detail, boolean hasToken) {
        String answer = "it answers " + status.replaceAll("\\D", "?");
        String why = detail.isEmpty() ? answer : answer + ": " + detail;
        Optional<Refusal> denied = Optional.of(Refusal.DENIED);
        return switch (status) {
            case "401" ->
                new ConnectFailure(
                        hasToken
                                ? answer + ": the token is not known there; use one of its raft.http.token-file"
                                : answer + ": " + ClientCredentials.ADVICE,
                        denied);
            case "403" -> new ConnectFailure(why, denied);
            case "404" -> new ConnectFailure(answer + ": it is no node, or one that is too old for this client");
            default -> new ConnectFailure(why);
        };
    }
}
