package io.balsa.client.tunnel;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.util.Map;
import java.util.TreeMap;

/** The answer to one request in HTTP/1.1 (RFC 9112). It reads no byte beyond the head unless asked for the body. */
final class HttpAnswer {
    static final int SWITCHING_PROTOCOLS = 101;

    /** The limit for all lines together, those of interim answers included. */
    private static final int LONGEST_HEAD = 64 * 1024;

    private static final int LONGEST_BODY = 4096;
    private static final int FIRST_FINAL_STATUS = 200;
    private static final int HEXADECIMAL = 16;
    private static final String START = "HTTP/1.";

    private final InputStream in;
    private final Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private int room = LONGEST_HEAD;
    private int status;

    private HttpAnswer(InputStream in) {
        this.in = in;
    }

    /**
     * Reads a head, and skips the interim answers before it (RFC 9110 §15.2).
     *
     * @throws ProtocolException when the bytes are not HTTP
     * @throws EOFException when they end within the head
     */
    static HttpAnswer read(InputStream in) throws IOException {
        HttpAnswer answer = new HttpAnswer(in);
        do {
            answer.readStatus();
            answer.readHeaders();
        } while (answer.status < FIRST_FINAL_STATUS && answer.status != SWITCHING_PROTOCOLS);
        return answer;
    }

    int status() {
        return status;
    }

    /** Returns all values of a header with commas between them; empty if there is none. */
    String header(String name) {
        return headers.getOrDefault(name, "").strip();
    }

    /** Returns whether a header has this word in its list, in upper or lower case. */
    boolean lists(String name, String word) {
        for (String listed : header(name).split(",", -1)) {
            if (listed.strip().equalsIgnoreCase(word)) {
                return true;
            }
        }
        return false;
    }

    /** Reads the beginning of the body, as far as it arrives. */
    String body() {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        String length = header("Content-Length");
        try {
            if (lists("Transfer-Encoding", "chunked")) {
                readChunks(body);
            } else if (!length.isEmpty() || lists("Connection", "close")) {
                copy(length.isEmpty() ? LONGEST_BODY : Integer.parseUnsignedInt(length), body);
            }
        } catch (IOException | IllegalArgumentException unreadable) {
            // The body only adds detail to the status, so a part of it is enough.
        }
        return body.toString(UTF_8);
    }

    private void readChunks(ByteArrayOutputStream body) throws IOException {
        for (int size = readChunkSize(); size > 0; size = readChunkSize()) {
            copy(size, body);
            if (body.size() == LONGEST_BODY || !readLine().isEmpty()) {
                return;
            }
        }
    }

    private int readChunkSize() throws IOException {
        return Integer.parseInt(readLine().split(";", -1)[0].strip(), HEXADECIMAL);
    }

    private void copy(int bytes, ByteArrayOutputStream body) throws IOException {
        body.writeBytes(in.readNBytes(Math.min(bytes, LONGEST_BODY - body.size())));
    }

    /**
     * Reads the status line. Fails at the first wrong byte, because a server of another protocol may never send a whole
     * line.
     */
    private void readStatus() throws IOException {
        for (int i = 0; i < START.length(); i++) {
            if (readByte() != START.charAt(i)) {
                throw new ProtocolException("no HTTP");
            }
        }
        String[] words = readLine().split(" ", -1);
        if (words.length < 2 || !words[1].matches("\\d{3}")) {
            throw new ProtocolException("no status");
        }
        status = Integer.parseInt(words[1]);
    }

    /** Reads the headers. A line that begins with a space continues the one before it (§5.2). */
    private void readHeaders() throws IOException {
        headers.clear();
        String name = "";
        for (String line = readLine(); !line.isEmpty(); line = readLine()) {
            int colon = line.indexOf(':');
            if (Character.isWhitespace(line.charAt(0))) {
                headers.merge(name, " " + line.strip(), String::concat);
            } else if (colon > 0) {
                name = line.substring(0, colon).strip();
                headers.merge(name, line.substring(colon + 1), (first, next) -> String.join(",", first, next));
            }
        }
    }

    private String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = readByte(); next != '\n'; next = readByte()) {
            line.append((char) next);
        }
        return line.toString().stripTrailing();
    }

    private int readByte() throws IOException {
        if (room-- <= 0) {
            throw new ProtocolException("the head is too long");
        }
        int next = in.read();
        if (next < 0) {
            throw new EOFException();
        }
        return next;
    }
}
