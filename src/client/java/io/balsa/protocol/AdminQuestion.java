package io.balsa.protocol;

import io.balsa.InternalApi;
import io.balsa.protocol.AdminRequest.Members;
import java.util.Optional;

/** What an operator asks of one server, whichever way it travels. {@code AdminRequest} explains each request. */
@InternalApi
public sealed interface AdminQuestion {
    /** Returns whether only an administrator may ask this. */
    default boolean isPrivileged() {
        return true;
    }

    /** Returns whether it does no harm when the server gets it twice, as two requests. */
    default boolean isRepeatable() {
        return !isPrivileged();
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
    }

    /** Asks for a page of the log. */
    record Log(long from, long to) implements AdminQuestion {
        @Override
        public boolean isPrivileged() {
            return false;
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
    }

    /** Has a command skipped. */
    record Skip(long index) implements AdminQuestion {}

    /** Asks for another leader. */
    record Transfer(Optional<String> to) implements AdminQuestion {}

    /** Asks for other members. */
    record ChangeMembers(Members members) implements AdminQuestion {}
}
