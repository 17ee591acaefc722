package io.balsa.show.machine;

import io.balsa.InternalApi;

/** Why a request in JSON was not carried out. The command line and HTTP add how to name a machine or a sequence. */
@InternalApi
public final class MachineRefusal extends RuntimeException {
    private final Kind kind;

    /** What is wrong. */
    public enum Kind {
        /** The name or the JSON is malformed. Nothing was sent. */
        MALFORMED,
        /** The machine cannot read the request. A command has used its sequence. */
        UNREADABLE,
        /** The nodes have no machine of this name. */
        NO_MACHINE,
        /** The machine is not a typed one. */
        NOT_TYPED,
        /** The reply is that to another command with the same session and sequence. */
        SEQUENCE_REUSED,
        /** The machine takes no more readers. */
        TOO_MANY_READERS
    }

    MachineRefusal(Kind kind, String message) {
        super(message, null, false, false);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }
}
