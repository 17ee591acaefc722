package io.balsa.model;

import io.balsa.InternalApi;

/** Thrown for an intact entry of an unknown kind, which a later version must have added. */
@InternalApi
public final class UnknownEntryException extends CorruptEntryException {
    private static final long serialVersionUID = 1L;

    UnknownEntryException(EntryId id, byte kind) {
        super("entry " + id + " is of kind " + kind + ", which this version does not know: a newer version wrote it");
    }
}
