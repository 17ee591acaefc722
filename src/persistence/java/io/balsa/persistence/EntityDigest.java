package io.balsa.persistence;

import io.balsa.persistence.machine.Entry;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.persistence.machine.JournalMachine;
import io.balsa.persistence.machine.SnapshotRequests.Header;
import io.balsa.typed.Codecs;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;

/** Hashes all that is stored of an entity, apart from its offsets. */
final class EntityDigest implements OtherJournal.Parts {
    private final DigestOutputStream out;
    private long highest;

    EntityDigest() {
        try {
            out = new DigestOutputStream(OutputStream.nullOutputStream(), MessageDigest.getInstance("SHA-256"));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    @Override
    public void event(Stored event) {
        highest = event.entry().sequenceNr();
        if (event.entry().value().isPresent()) {
            add(Entry.class, event.entry());
        }
    }

    @Override
    public void snapshot(Header header, byte[] bytes) {
        add(Header.class, header);
        add(byte[].class, bytes);
    }

    @Override
    public void state(Stored state) {
        add(Entry.class, state.entry());
    }

    /** Ends the hash. */
    String text() {
        add(Long.class, highest);
        return Base64.getEncoder().encodeToString(out.getMessageDigest().digest());
    }

    <T> void add(Class<T> type, T value) {
        try {
            JournalMachine.CODECS.<T>of(type, Codecs.Use.STATE).write(value, out);
        } catch (IOException e) {
            throw new UncheckedIOException("a hash cannot fail", e);
        }
    }
}
