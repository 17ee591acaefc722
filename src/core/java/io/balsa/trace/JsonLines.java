package io.balsa.trace;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.balsa.InternalApi;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.model.OperatingSystem;
import io.balsa.model.OwnerOnly;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/**
 * A file of events, with one JSON object on each line. A header line says which server they belong to. New events are
 * appended to an existing file, because the events before a crash are often the interesting ones.
 */
@InternalApi
public final class JsonLines implements AutoCloseable {
    /**
     * The version of the format. It must be increased when a reader of the previous version would misunderstand the
     * file, but not for new events or fields.
     */
    public static final int VERSION = 1;

    private static final ObjectMapper JSON = new ObjectMapper()
            .registerModule(new SimpleModule().addSerializer(NodeId.class, ToStringSerializer.instance));

    private final FileChannel file;
    private final OutputStream out;
    private final long maxBytes;
    private long bytes;

    private JsonLines(FileChannel file, long maxBytes) throws IOException {
        this.file = file;
        this.out = new BufferedOutputStream(Channels.newOutputStream(file));
        this.maxBytes = maxBytes;
        this.bytes = file.size();
    }

    /**
     * Opens a file for one writer, creates its folder, and writes the header.
     *
     * @param maxBytes largest size of the file
     * @param origin fields of the header besides the version
     * @throws IOException when the file cannot be written, or another process or another server in this process is
     *     writing to it
     */
    public static JsonLines open(Path path, long maxBytes, Fields origin) throws IOException {
        Path folder = path.toAbsolutePath().getParent();
        Files.createDirectories(folder);
        FileChannel file = FileChannel.open(
                path,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
                OwnerOnly.file());
        try {
            lock(file);
            file.position(file.size());
            JsonLines lines = new JsonLines(file, maxBytes);
            lines.begin(origin);
            return lines;
        } catch (IOException unfit) {
            file.close();
            throw unfit;
        }
    }

    private static void lock(FileChannel file) throws IOException {
        try {
            if (file.tryLock(OperatingSystem.LOCKED_BYTE, 1, false) != null) {
                return;
            }
        } catch (OverlappingFileLockException sameProcess) {
            // handled below
        }
        throw new IOException("another node writes to it; give each node a file of its own, or %n in the name");
    }

    /** Writes an event. Returns false when the file is full and the event was not written. */
    public boolean write(long nanos, TraceEvent event) throws IOException {
        return append(event.fields(nanos), maxBytes);
    }

    /** Writes that the file is full. This line may exceed the largest size. */
    void writeFull(long nanos) throws IOException {
        append(TraceEvent.of("", new EventDetails.Full(maxBytes)).fields(nanos), Long.MAX_VALUE);
    }

    /** Passes everything written so far to the operating system. */
    public void flush() throws IOException {
        out.flush();
    }

    @Override
    public void close() throws IOException {
        try (file) {
            out.flush();
        }
    }

    private void begin(Fields origin) throws IOException {
        if (bytes > 0 && !endsWithLine()) {
            out.write('\n');
            bytes++;
        }
        append(new Fields().with("balsa-trace", VERSION).with(origin), Long.MAX_VALUE);
    }

    private boolean endsWithLine() throws IOException {
        ByteBuffer last = ByteBuffer.allocate(1);
        file.read(last, bytes - 1);
        return last.get(0) == '\n';
    }

    private boolean append(Fields fields, long limit) throws IOException {
        byte[] json = JSON.writeValueAsBytes(fields);
        if (bytes + json.length + 1 > limit) {
            return false;
        }
        out.write(json);
        out.write('\n');
        bytes += json.length + 1;
        return true;
    }

    /** Loads Jackson, which can take longer than a server waits for its last events to be written. */
    static void preload() {
        JSON.valueToTree(new Fields().with("last", EntryId.NONE));
    }
}
