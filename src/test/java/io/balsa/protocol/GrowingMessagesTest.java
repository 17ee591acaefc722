package io.balsa.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Nodes of different versions understand each other: fields may be added, but no existing one may be missing. */
final class GrowingMessagesTest {
    @AutoClose("shutdownTestKit")
    private static final ActorTestKit KIT = ActorTestKit.create("wire", WireFormatTest.config("jackson-json"));

    private static final ObjectMapper JSON = new ObjectMapper();

    /** The fields that the first released version does not send. Each has an Optional type. */
    private static final Set<String> ADDED = Set.of(
            "Hello.formats",
            "Hello.edition",
            "ClientRequest$Submit.inOrder",
            "AppendEntries$Request.noLease",
            "AppendEntries$Response.promise",
            "Hello.replica",
            "Hello.replica.digests.leftOut",
            "Hello.replica.machines",
            "Hello.replica.shards",
            "Hello.replica.shards.led.0.position",
            "Hello.replica.revision",
            "Hello.replica.schemas",
            "Hello.replica.schemas.0.routingKeys",
            "Hello.replica.shards.machines.0.code.schemas.0.routingKeys",
            "Hello.replica.diverged",
            "Hello.replica.skipCauses",
            "Hello.replica.wallMillis",
            "Hello.replica.quotaOffer",
            "Hello.replica.wantedEntry",
            "Hello.replica.shards.machines",
            "Hello.replica.shards.led.0.replaying",
            "Hello.replica.shards.led.0.obstacle",
            "Hello.replica.shards.led.0.version",
            "AdminReply$ShardList.shards.0.voters",
            "AdminReply$ShardList.shards.0.obstacle",
            "Hello.standing",
            "Hello.stamp",
            "AdminReply$MembersChanged.reason",
            "AdminReply$MembersChanged.discovery",
            "AdminReply$Condition.shortage",
            "AdminReply$Condition.secrets",
            "AdminReply$Status.formats",
            "AdminReply$Status.replica",
            "AdminReply$Status.replica.digests.leftOut",
            "AdminReply$Status.replica.store",
            "AdminReply$Status.replica.removedSets",
            "AdminReply$Status.replica.droppedCommands",
            "AdminReply$Status.replica.droppedCommands.kv",
            "AdminReply$Snapshots.snapshots.0.files",
            "AdminReply$Transferred.reason",
            "ClientRequest$OpenSession.expireAfterMillis",
            "ClientRequest$OpenSession.timeoutMillis",
            "ClientRequest$Query.waitMillis",
            "ClientRequest$Query.timeoutMillis",
            "ClientRequest$Query.marksAllShards",
            "ClientRequest$Submit.timeoutMillis",
            "Subscription$Deliver.generation",
            "ClientReply$SessionOpened.expireAfterMillis");

    /** The same for all messages between servers, and for all requests of clients. */
    private static final Set<String> ADDED_TO_ALL =
            Set.of("/sender/history", "/sender/history/claim", "/target/position");

    /** Maps, whose keys are data and not field names. */
    private static final Set<String> MAPS = Set.of("/members/add", "/snapshots/0/members");

    static Stream<Object> messages() {
        return new SampleMessages(KIT).all();
    }

    @ParameterizedTest
    @MethodSource("messages")
    void whatAnOlderVersionDoesNotSendMayBeMissingAndNothingElse(Object message) {
        JsonNode whole = written(message);
        List<String> fields = fields("", whole);
        assertThat(fields).isNotEmpty();
        for (String field : fields) {
            ObjectNode less = whole.deepCopy();
            String name = field.substring(field.lastIndexOf('/') + 1);
            ((ObjectNode) less.at(field.substring(0, field.lastIndexOf('/')))).remove(name);

            if (ADDED_TO_ALL.contains(field) || ADDED.contains(shortName(message) + field.replace('/', '.'))) {
                assertThatCode(() -> read(less, message)).as(field).doesNotThrowAnyException();
            } else {
                assertThatThrownBy(() -> read(less, message))
                        .as("%s may be missing: if older versions do not send it, list it in ADDED", field)
                        .hasMessageContaining(name);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("messages")
    void whatANewerVersionAddsIsPassedOver(Object message) {
        ObjectNode more = written(message).deepCopy();
        more.put("added", 7).putObject("alsoAdded").put("term", 7);

        assertThat(read(more, message)).hasSameClassAs(message);
    }

    /** The paths of all fields, including nested ones. */
    private static List<String> fields(String path, JsonNode node) {
        if (MAPS.contains(path)) {
            return List.of();
        }
        List<String> fields = new ArrayList<>();
        node.fieldNames().forEachRemaining(name -> {
            fields.add(path + "/" + name);
            fields.addAll(fields(path + "/" + name, node.get(name)));
        });
        if (node.isArray() && !node.isEmpty()) {
            fields.addAll(fields(path + "/0", node.get(0)));
        }
        return fields;
    }

    private static JsonNode written(Object message) {
        try {
            return JSON.readTree(serialization().serialize(message).get());
        } catch (IOException noJson) {
            throw new UncheckedIOException(noJson);
        }
    }

    private static Object read(JsonNode json, Object like) {
        try {
            int format = serialization().findSerializerFor(like).identifier();
            return serialization()
                    .deserialize(
                            JSON.writeValueAsBytes(json),
                            format,
                            like.getClass().getName())
                    .get();
        } catch (IOException noJson) {
            throw new UncheckedIOException(noJson);
        }
    }

    private static Serialization serialization() {
        return SerializationExtension.get(KIT.system());
    }

    private static String shortName(Object message) {
        String name = message.getClass().getName();
        return name.substring(name.lastIndexOf('.') + 1);
    }
}
