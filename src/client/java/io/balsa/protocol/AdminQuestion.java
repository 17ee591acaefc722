package io.balsa.protocol;

import io.balsa.InternalApi;
import io.balsa.machine.codec.ByteReader;
import io.balsa.machine.codec.ByteWriter;
import io.balsa.protocol.AdminRequest.Members;
import io.balsa.protocol.reply.AdminReply.MembersChanged;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The list of what an operator can ask of one server: each question with who may ask it, whether it may be repeated,
 * and its bytes in a tunnel. Programs, verbs and routes pass it to {@code NodeAdmin#ask}, and neither transport looks
 * at its kind. {@code AdminRequest#of} addresses it to an actor, and explains what the server does.
 */
@InternalApi
public sealed interface AdminQuestion {
    /** Returns whether only an administrator may ask this. */
    default boolean isPrivileged() {
        return true;
    }

    /**
     * Returns whether it changes nothing, so that the client may send it again. Any other question is sent once, and
     * without an answer its outcome is unknown. Clients up to version 1.0.0 repeat every question under its number.
     */
    default boolean isRepeatable() {
        return !isPrivileged();
    }

    /** Returns whether the answer needs the connection for large messages. */
    default boolean hasLargeAnswer() {
        return false;
    }

    /** Writes the name and the arguments. Released nodes read these bytes, so they may only grow at the end. */
    void write(ByteWriter out);

    /** Reads what {@link #write} has written. Returns nothing for the question of a later version. */
    static Optional<AdminQuestion> read(ByteReader<RuntimeException> in) {
        String name = in.text();
        return switch (name) {
            case "LOG" -> Optional.of(new Log(in.number(), in.number()));
            case "BACKUP" -> Optional.of(new Backup(in.number(), in.number()));
            case "SKIP" -> Optional.of(new Skip(in.number()));
            case "TRANSFER" -> Optional.of(new Transfer(in.flagged(ByteReader::text)));
            case "MEMBERS" -> Optional.of(ChangeMembers.read(in));
            default ->
                Arrays.stream(Plain.values())
                        .filter(plain -> plain.name().equals(name))
                        .findFirst()
                        .map(AdminQuestion.class::cast);
        };
    }

    /** The questions without arguments. */
    enum Plain implements AdminQuestion {
        STATUS,
        CONDITION,
        SNAPSHOTS,
        TAKE_SNAPSHOT,
        VERIFY,
        REFILL;

        @Override
        public boolean isPrivileged() {
            return this != STATUS && this != CONDITION && this != SNAPSHOTS;
        }

        @Override
        public void write(ByteWriter out) {
            out.text(name());
        }
    }

    /** Asks for a page of the log. */
    record Log(long from, long to) implements AdminQuestion {
        @Override
        public boolean isPrivileged() {
            return false;
        }

        @Override
        public boolean hasLargeAnswer() {
            return true;
        }

        @Override
        public void write(ByteWriter out) {
            out.text("LOG").number(from).number(to);
        }
    }

    /** Asks for a piece of a backup. */
    record Backup(long backup, long piece) implements AdminQuestion {
        /** The piece that ends a download. */
        public static final long CANCEL = -1;

        @Override
        public boolean isRepeatable() {
            return true;
        }

        @Override
        public boolean hasLargeAnswer() {
            return true;
        }

        @Override
        public void write(ByteWriter out) {
            out.text("BACKUP").number(backup).number(piece);
        }
    }

    /** Asks the leader to make all members skip a command. */
    record Skip(long index) implements AdminQuestion {
        @Override
        public void write(ByteWriter out) {
            out.text("SKIP").number(index);
        }
    }

    /** Asks for another leader. */
    record Transfer(Optional<String> to) implements AdminQuestion {
        @Override
        public void write(ByteWriter out) {
            out.text("TRANSFER").flagged(to, ByteWriter::text);
        }
    }

    /** Asks for other members. */
    record ChangeMembers(Members members) implements AdminQuestion {
        @Override
        public void write(ByteWriter out) {
            Map<String, String> add = members.add();
            out.text("MEMBERS");
            List.of(add.keySet(), add.values(), members.promote(), members.demote(), members.remove(), members.renew())
                    .forEach(texts -> out.list(texts, ByteWriter::text));
            out.flag(members.withoutQuorum());
        }

        /**
         * Returns whether a part of the change may have been made in spite of this refusal. The leader adds members and
         * takes the vote from a lost folder first, and may give the rest up later.
         */
        public boolean mayBeMadeInPart(MembersChanged.Refusal refusal) {
            boolean changesRoles = Stream.of(members.promote(), members.demote(), members.remove())
                    .anyMatch(ids -> !ids.isEmpty());
            boolean hasSteps = !members.renew().isEmpty() || (!members.add().isEmpty() && changesRoles);
            return hasSteps
                    && (refusal == MembersChanged.Refusal.NO_QUORUM || refusal == MembersChanged.Refusal.NOT_CAUGHT_UP);
        }

        private static ChangeMembers read(ByteReader<RuntimeException> in) {
            List<String> ids = texts(in);
            List<String> addresses = texts(in);
            Map<String, String> add = new LinkedHashMap<>();
            for (int i = 0; i < ids.size(); i++) {
                add.put(ids.get(i), addresses.get(i));
            }
            return new ChangeMembers(new Members(add, texts(in), texts(in), texts(in), texts(in), in.flag()));
        }

        private static List<String> texts(ByteReader<RuntimeException> in) {
            return in.list(in.count(Integer.BYTES), ByteReader::text);
        }
    }
}
