package io.balsa.storage.offline;

import io.balsa.InternalApi;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.storage.ReplayFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * The first record of a backup: where it comes from, and which entries it has.
 *
 * @param cluster cluster of the server that the backup was taken from
 * @param term the server's current term at that time
 * @param base the entry before the first one in the backup
 * @param last the newest entry in the backup
 * @param replayFiles follow, so that releases which do not know them ignore them. Their backups have none
 * @param history the id of the log's {@link io.balsa.model.History}, after those files; 0 if it is not known
 */
@InternalApi
public record BackupHead(
        String cluster,
        String group,
        NodeId node,
        long term,
        EntryId base,
        EntryId last,
        ReplayFiles replayFiles,
        long history) {

    byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeUTF(cluster);
            out.writeUTF(group);
            out.writeUTF(node.name());
            out.writeLong(term);
            write(base, out);
            write(last, out);
            if (history == 0) {
                replayFiles.encode(out);
            } else {
                replayFiles.encodeAll(out);
                out.writeLong(history);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("writing to an array cannot fail", e);
        }
        return bytes.toByteArray();
    }

    private static void write(EntryId id, DataOutputStream out) throws IOException {
        out.writeLong(id.index());
        out.writeLong(id.term());
    }

    /**
     * @throws IOException when the bytes end too early
     * @throws IllegalArgumentException when the bytes are not a head
     */
    static BackupHead decode(byte[] bytes) throws IOException {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            return new BackupHead(
                    in.readUTF(),
                    in.readUTF(),
                    NodeId.of(in.readUTF()),
                    in.readLong(),
                    new EntryId(in.readLong(), in.readLong()),
                    new EntryId(in.readLong(), in.readLong()),
                    ReplayFiles.decode(in),
                    in.available() == 0 ? 0 : in.readLong());
        }
    }
}
