package io.balsa.client.tunnel;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.AdminRequest.Members;
import io.balsa.protocol.reply.AdminReply;
import java.io.IOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The format of admin requests in a tunnel. A question is its name and its fields. An answer is the name of its record
 * and JSON, so it may grow as it does between nodes.
 */
final class AdminCodec {
    private AdminCodec() {}

    /** A class of its own, so that other requests never wait for Jackson to start. */
    private static final class Json {
        static final ObjectMapper MAPPER = JsonMapper.builder()
                .addModule(new Jdk8Module())
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .build();

        private Json() {}
    }

    static void write(AdminQuestion question, FieldWriter out) {
        if (question instanceof AdminQuestion.Plain plain) {
            out.text(plain.name());
        } else if (question instanceof AdminQuestion.Log log) {
            out.text("LOG").number(log.from()).number(log.to());
        } else if (question instanceof AdminQuestion.Backup backup) {
            out.text("BACKUP").number(backup.backup()).number(backup.piece());
        } else if (question instanceof AdminQuestion.Skip skip) {
            out.text("SKIP").number(skip.index());
        } else if (question instanceof AdminQuestion.Transfer transfer) {
            out.text("TRANSFER").optionalText(transfer.to());
        } else if (question instanceof AdminQuestion.ChangeMembers change) {
            Members members = change.members();
            out.text("MEMBERS")
                    .texts(members.add().keySet())
                    .texts(members.add().values());
            out.texts(members.promote())
                    .texts(members.demote())
                    .texts(members.remove())
                    .texts(members.renew());
            out.flag(members.withoutQuorum());
        }
    }

    /** Returns nothing for the question of a later version. */
    static Optional<AdminQuestion> readQuestion(FieldReader in) {
        String name = in.text();
        return switch (name) {
            case "LOG" -> Optional.of(new AdminQuestion.Log(in.number(), in.number()));
            case "BACKUP" -> Optional.of(new AdminQuestion.Backup(in.number(), in.number()));
            case "SKIP" -> Optional.of(new AdminQuestion.Skip(in.number()));
            case "TRANSFER" -> Optional.of(new AdminQuestion.Transfer(in.optionalText()));
            case "MEMBERS" -> Optional.of(new AdminQuestion.ChangeMembers(members(in)));
            default ->
                Arrays.stream(AdminQuestion.Plain.values())
                        .filter(plain -> plain.name().equals(name))
                        .map(AdminQuestion.class::cast)
                        .findFirst();
        };
    }

    private static Members members(FieldReader in) {
        List<String> ids = in.texts();
        List<String> addresses = in.texts();
        Map<String, String> add = new LinkedHashMap<>();
        for (int i = 0; i < ids.size(); i++) {
            add.put(ids.get(i), addresses.get(i));
        }
        return new Members(add, in.texts(), in.texts(), in.texts(), in.texts(), in.flag());
    }

    static void write(AdminReply reply, FieldWriter out) {
        try {
            out.text(reply.getClass().getSimpleName()).bytes(Json.MAPPER.writeValueAsBytes(reply));
        } catch (IOException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** An answer that cannot be read fails its own request, and no other. */
    static Frame readAnswer(long id, FieldReader in) {
        String name = in.text();
        byte[] json = in.bytes();
        Optional<Class<?>> kind = Arrays.stream(AdminReply.class.getPermittedSubclasses())
                .filter(one -> one.getSimpleName().equals(name))
                .findFirst();
        try {
            return kind.isPresent()
                    ? new Frame.Answered(id, (AdminReply) Json.MAPPER.readValue(json, kind.get()))
                    : unreadable(id, "is of a later version");
        } catch (IOException malformed) {
            return unreadable(id, "cannot be read: " + malformed.getMessage());
        }
    }

    private static Frame unreadable(long id, String problem) {
        return new Frame.Failed(id, true, Optional.empty(), "upgrade this client; the node's answer " + problem);
    }
}
