package io.balsa.cli.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.balsa.InternalApi;
import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.cli.offline.DraftFile;
import io.balsa.client.PerShard;
import io.balsa.coordination.ConsistentScan;
import io.balsa.kv.KvReply;
import io.balsa.model.ShardSet;
import io.balsa.show.ChangeLine;
import io.balsa.show.Output;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.function.Consumer;

/**
 * Writes the pairs with a prefix as one JSON document, sorted by key, with one pair on each line. A document that was
 * cut short is no JSON, so it cannot be taken for a whole one.
 *
 * <p>The pairs are those of one moment in each group, so nothing is written until all are read.
 *
 * <p>It leaves out the keys that end with a session. No other cluster has that session, so they would stay for ever.
 */
@InternalApi
public final class Export {
    /** The version of the document, in its field {@code balsaExport}. */
    static final int VERSION = 1;

    /** Only ASCII survives a shell that decodes the output of programs in a code page, as PowerShell does. */
    private static final JsonMapper ASCII_JSON =
            JsonMapper.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

    private static final int BLOCK_BYTES = 64 * 1024;

    private final RemoteKeys keys;
    private final PerShard<ConsistentScan.Group> stores;
    private final Output output;
    private final byte[] prefix;
    private final ProgressLine progress;
    private long ofSessions;

    public Export(RemoteKeys keys, PerShard<ConsistentScan.Group> stores, Output output, byte[] prefix) {
        this.keys = keys;
        this.stores = stores;
        this.output = output;
        this.prefix = prefix.clone();
        this.progress = ProgressLine.of(output, "exporting", 0);
    }

    /** Writes to standard output. A reader that goes away is a failure, because it does not have all keys. */
    public void print() {
        try {
            write(output::print);
            output.sync();
        } catch (Output.ReaderGone | Output.NotWritten refused) {
            throw notWhole(refused.getCause());
        } catch (IOException e) {
            throw notWhole(e);
        }
        report();
    }

    /** Writes a file, which gets its name only when it is whole. */
    public void save(Path file, boolean overwrites) {
        try {
            requireFree(file, overwrites);
            Path target = Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
            try (DraftFile draft = DraftFile.in(target.getParent())) {
                writeTo(Channels.newOutputStream(draft.channel()));
                draft.channel().force(false);
                requireFree(file, overwrites);
                Files.move(draft.path(), target, StandardCopyOption.ATOMIC_MOVE);
            }
        } catch (IOException e) {
            throw BulkFailures.ofDisk(
                    "cannot write " + file,
                    e,
                    "check its folder, the free space and the permissions; no file was changed");
        }
        report();
    }

    private static void requireFree(Path file, boolean overwrites) {
        if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        if (!Files.isRegularFile(file)) {
            throw Failure.usage(file + " is no file", "name a file; without --file the export goes to standard output");
        }
        if (!overwrites) {
            throw new Failure(
                    ClientExitCode.UNSAFE, file + " exists", "name another file, or replace it with --overwrite");
        }
    }

    private void writeTo(OutputStream out) throws IOException {
        try {
            write(bytes -> {
                try {
                    out.write(bytes);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private void write(Consumer<byte[]> out) {
        ProgressLine reading = ProgressLine.of(output, "reading", 0);
        ConsistentScan scan = new ConsistentScan(stores, prefix, ConsistentScan.Purpose.EXPORT);
        try (KeyCopy copy =
                KeyCopy.read(scan, output, part -> reading.add(part.pairs().size()))) {
            ByteArrayOutputStream text = new ByteArrayOutputStream();
            text.writeBytes(head().getBytes(UTF_8));
            copy.forEach(pair -> {
                add(pair, text);
                if (text.size() >= BLOCK_BYTES) {
                    out.accept(text.toByteArray());
                    text.reset();
                }
            });
            text.writeBytes("\n]}\n".getBytes(UTF_8));
            out.accept(text.toByteArray());
        }
    }

    private void add(KvReply.Listed pair, ByteArrayOutputStream text) {
        if (pair.endsWithSession()) {
            ofSessions++;
        } else {
            text.writeBytes((progress.done() == 0 ? "\n" : ",\n").getBytes(UTF_8));
            text.writeBytes(json(pair));
            progress.add(1);
        }
    }

    private static byte[] json(KvReply.Listed pair) {
        try {
            return ASCII_JSON.writeValueAsBytes(ChangeLine.fields(pair));
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String head() {
        // Older clients ignore a header, and refuse any other new field.
        String header = keys.shard()
                .map(shard -> ",\"header\":{\"shard\":\"" + shard + "\"}")
                .orElse("");
        return "{\"balsaExport\":" + VERSION + header + ",\"entries\":[";
    }

    private void report() {
        String leftOut = ofSessions == 0 ? "" : "; left out " + ProgressLine.keys(ofSessions) + " that a session holds";
        output.remark("exported " + ProgressLine.keys(progress.done())
                + keys.shard()
                        .or(() -> keys.shards().set().map(ShardSet::name))
                        .map(name -> " of " + name)
                        .orElse("") + leftOut);
        if (progress.done() + ofSessions == 0 && prefix.length > 0) {
            output.remark("no key begins with " + ProgressLine.quoted(prefix)
                    + "; the argument is a prefix without wildcards, and --file names a file");
        }
    }

    private static Failure notWhole(IOException cause) {
        return BulkFailures.ofDisk(
                "the export on standard output is not whole",
                cause,
                "discard it; check the program that reads it, or the free space");
    }
}
