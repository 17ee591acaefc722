package io.balsa.sim;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.balsa.model.NodeId;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.trace.EventDetails;
import io.balsa.trace.Fields;
import io.balsa.trace.MessageSummary;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/**
 * Events that only the simulator can record: what happens to servers and messages from outside, and what clients do.
 */
sealed interface SimEventDetails extends EventDetails {

    /** Something around the servers has changed: a partition, its end, a pause, a disk that will fail. */
    @JsonTypeName("fault")
    record Fault(Supplier<String> what) implements SimEventDetails {
        @Override
        public Fields fields() {
            return new Fields().with("what", what.get());
        }

        @Override
        public String text(long term) {
            return "── " + what.get();
        }
    }

    /** A server's process was killed, has lost power, or has failed. */
    @JsonTypeName("crashed")
    record Crashed(String how) implements SimEventDetails {
        @Override
        public String text(long term) {
            return "── " + how;
        }
    }

    /** A message of a server, or one copy of it, will not arrive. */
    @JsonTypeName("lost")
    record Lost(NodeId to, RaftMessage message, String why) implements SimEventDetails {
        @Override
        public Fields fields() {
            return new Fields().with("to", to).with("why", why).with("message", MessageSummary.describe(message));
        }

        @Override
        public String text(long term) {
            return "⇥ " + to + " " + why + ": " + MessageSummary.text(MessageSummary.describe(message));
        }
    }

    /** A client has sent a request. */
    @JsonTypeName("invoke")
    record Invoked(NodeId to, ClientRequest request) implements SimEventDetails {
        private static final int LONGEST_WORD = 40;

        @Override
        public Fields fields() {
            Fields fields = new Fields().with("to", to).with("message", MessageSummary.describe(request));
            return request instanceof ClientRequest.Submit submit ? fields.with("words", words(submit)) : fields;
        }

        @Override
        public String text(long term) {
            String words = request instanceof ClientRequest.Submit submit ? " " + words(submit) : "";
            return "→ " + to + " " + MessageSummary.text(MessageSummary.describe(request)) + words;
        }

        private static List<String> words(ClientRequest.Submit submit) {
            return Arrays.stream(submit.commands())
                    .map(command -> new String(command, StandardCharsets.UTF_8).strip())
                    .map(word -> word.substring(0, Math.min(LONGEST_WORD, word.length())))
                    .toList();
        }
    }

    /** A server has answered a client; the answer is on its way. */
    @JsonTypeName("answer")
    record Answered(NodeId from, ClientReply reply) implements SimEventDetails {
        @Override
        public Fields fields() {
            return new Fields().with("from", from).with("message", MessageSummary.describe(reply));
        }

        @Override
        public String text(long term) {
            return "⇠ " + from + " " + MessageSummary.text(MessageSummary.describe(reply));
        }
    }

    /** A server's state machine has executed a command. */
    @JsonTypeName("execute")
    record Executed(long index, String word) implements SimEventDetails {}

    /** A check has failed; no event follows. */
    @JsonTypeName("violation")
    record Violated(String what) implements SimEventDetails {
        @Override
        public String text(long term) {
            return "══ " + what;
        }
    }
}
