package io.balsa.protocol;

import io.balsa.InternalApi;
import io.balsa.model.ByteReader;
import io.balsa.model.ByteWriter;
import io.balsa.model.NodeId;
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
     * without an answer its outcome is unknown.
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
        if (!name.equals("GROUP")) {
            return read(name, in);
        }
        String group = in.text();
        return read(in.text(), in).filter(any -> NodeId.isOne(group)).map(question -> new OfGroup(group, question));
    }

    private static Optional<AdminQuestion> read(String name, ByteReader<RuntimeException> in) {
        return switch (name) {
            case "LOG" -> Optional.of(new Log(in.number(), in.number()));
            case "BACKUP" -> Optional.of(new Backup(in.number(), in.number(), in.hasMore() && in.flag()));
            case "PURGE" -> Optional.of(new Purge(in.number()));
            case "SKIP" -> Optional.of(new Skip(in.number()));
            case "TRANSFER" -> Optional.of(new Transfer(in.flagged(ByteReader::text)));
            case "MEMBERS" -> Optional.of(ChangeMembers.read(in));
            case "REMOVE_SHARDS" -> Optional.of(new RemoveShards(in.text(), in.flag(), in.flag()));
            case "MOVE_SHARDS" -> Optional.of(new MoveShards(texts(in), texts(in), in.flag()));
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
        REFILL,
        SHARDS;

        @Override
        public boolean isPrivileged() {
            return this != STATUS && this != CONDITION && this != SNAPSHOTS && this != SHARDS;
        }

        @Override
        public boolean hasLargeAnswer() {
            return this == SHARDS;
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
    record Backup(long backup, long piece, boolean withDeletedData) implements AdminQuestion {
        /** The piece that ends a download. */
        public static final long CANCEL = -1;

        /** The last sentence of each refusal of a backup that could be had with deleted data. */
        public static final String WAY_OUT = "To save the data now, including deleted keys and values, add"
                + " --with-deleted-data, or withDeletedData=true over HTTP";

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
            if (withDeletedData) {
                out.flag(true);
            }
        }
    }

    /** Asks the leader to make all members skip a command. */
    record Skip(long index) implements AdminQuestion {
        @Override
        public void write(ByteWriter out) {
            out.text("SKIP").number(index);
        }
    }

    /** Asks a server to purge its files, or how far it is with that. */
    record Purge(long index) implements AdminQuestion {
        @Override
        public boolean isRepeatable() {
            return true;
        }

        @Override
        public void write(ByteWriter out) {
            out.text("PURGE").number(index);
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
    }

    /** Asks the leader of the main group to plan moves of shards.
     * @param drain the members that are to lose all their shards; none to even out the shards of all members
     * @param include drained members that may get shards again */
    record MoveShards(List<String> drain, List<String> include, boolean dryRun) implements AdminQuestion {
        public MoveShards {
            drain = List.copyOf(drain);
            include = List.copyOf(include);
        }

        @Override
        public boolean hasLargeAnswer() {
            return true;
        }

        @Override
        public void write(ByteWriter out) {
            out.text("MOVE_SHARDS")
                    .list(drain, ByteWriter::text)
                    .list(include, ByteWriter::text)
                    .flag(dryRun);
        }
    }

    /**
     * Asks the leader of the main group to remove a set of shards. It needs format level 6.
     *
     * @param withData whether the set may hold data, which is then lost
     */
    record RemoveShards(String set, boolean withData, boolean dryRun) implements AdminQuestion {
        @Override
        public boolean hasLargeAnswer() {
            return true;
        }

        @Override
        public void write(ByteWriter out) {
            out.text("REMOVE_SHARDS").text(set).flag(withData).flag(dryRun);
        }
    }

    /** Asks the server of a shard, through a client of the main group. */
    record OfGroup(String group, AdminQuestion question) implements AdminQuestion {
        @Override
        public boolean isPrivileged() {
            return question.isPrivileged();
        }

        @Override
        public boolean isRepeatable() {
            return question.isRepeatable();
        }

        @Override
        public boolean hasLargeAnswer() {
            return question.hasLargeAnswer();
        }

        @Override
        public void write(ByteWriter out) {
            question.write(out.text("GROUP").text(group));
        }
    }

    private static List<String> texts(ByteReader<RuntimeException> in) {
        return in.list(in.count(Integer.BYTES), ByteReader::text);
    }
}
