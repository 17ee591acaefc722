package io.balsa.show.machine;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.show.Json;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What the codec of a machine has written, as a field of an answer. */
final class JsonTextTest {
    @Test
    void jsonStaysAsItIsOnOneLine() {
        assertThat(answerWith("[1.10,\n1e400]".getBytes(UTF_8))).isEqualTo("{\"reply\":[1.10, 1e400]}");
    }

    @Test
    void anythingElseIsInBase64() {
        assertThat(answerWith(new byte[] {-1})).isEqualTo("{\"reply\":\"/w==\",\"encoding\":\"base64\"}");
        assertThat(answerWith("1,\"ok\":false".getBytes(UTF_8))).endsWith("\"encoding\":\"base64\"}");
        assertThat(answerWith("\"open".getBytes(UTF_8))).endsWith("\"encoding\":\"base64\"}");
        assertThat(answerWith("{}".getBytes(UTF_16BE))).endsWith("\"encoding\":\"base64\"}");
    }

    private static String answerWith(byte[] value) {
        Map<String, Object> json = new LinkedHashMap<>();
        JsonText.put(json, "reply", value);
        return new String(Json.encode(json), UTF_8);
    }
}
