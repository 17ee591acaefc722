package io.balsa.peers.drivers;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.balsa.peers.interfaces.EchoMachine.Reply;
import java.util.List;

/** The documents that HTTP and the command line have in common. */
final class Json {
    static final ObjectMapper MAPPER = new ObjectMapper();

    private Json() {}

    static Reply reply(JsonNode answer) {
        JsonNode reply = answer.required("reply");
        return new Reply(
                reply.required("text").asText(), reply.required("count").asLong());
    }

    /** Returns the sum of the lengths of the values in a list of keys. */
    static int lengths(JsonNode list) {
        return list.findValuesAsText("value").stream().mapToInt(String::length).sum();
    }

    static List<String> texts(JsonNode events) {
        return events.findValuesAsText("text");
    }

    /** Returns the position of the last event in a list. */
    static long lastPosition(JsonNode events) {
        return events.findValues("position").getLast().asLong();
    }
}
