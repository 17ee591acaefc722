package io.balsa.cli.bulk;

import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.kv.KvCommand;
import io.balsa.kv.KvReply.Listed;
import io.balsa.protocol.Request;
import io.balsa.show.Output;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;

/** The first step of an import: reads the input, and keeps its pairs as they are to be written. */
final class Selection {
    private final Import.Options options;
    private final int maxValueBytes;
    private final SortedFile sorted;
    private final Output output;
    private final ProgressLine progress;
    private final PairReader reader;
    private long selected;
    private long outside;
    private long leased;
    private byte[] firstLeased;
    private Optional<String> firstRenaming = Optional.empty();

    Selection(JsonInput input, Import.Options options, int maxValueBytes, SortedFile sorted, Output output) {
        this.options = options;
        this.maxValueBytes = maxValueBytes;
        this.sorted = sorted;
        this.output = output;
        this.progress = ProgressLine.of(output, "reading", 0);
        this.reader = new PairReader(input, this::take);
    }

    /** Returns the number of pairs that were selected. A key that occurs twice counts twice. */
    long read() {
        reader.read(maxValueBytes).forEach(warning -> output.remark("warning: " + warning));
        if (leased > 0 && options.leases().isEmpty()) {
            throw new Failure(
                    ClientExitCode.UNSAFE,
                    "the input does not say when its keys with a lease or a session end: " + ProgressLine.keys(leased)
                            + ", the first is " + ProgressLine.quoted(firstLeased) + "; nothing was imported",
                    "--leases skip leaves them out, --leases 60s lets them expire, --leases forever lets them stay");
        }
        long skipped = progress.done() - selected - outside;
        output.remark("read " + ProgressLine.keys(progress.done())
                + (outside == 0
                        ? ""
                        : "; left out " + outside + " without the prefix " + ProgressLine.quoted(options.prefix()))
                + (skipped == 0 ? "" : "; left out " + skipped + " with a lease"));
        firstRenaming.ifPresent(output::remark);
        return selected;
    }

    private void take(Listed pair) {
        progress.add(1);
        byte[] prefix = options.prefix();
        if (pair.key().length < prefix.length
                || !Arrays.equals(pair.key(), 0, prefix.length, prefix, 0, prefix.length)) {
            outside++;
        } else if (pair.endsWithSession()) {
            firstLeased = leased++ == 0 ? pair.key() : firstLeased;
            options.leases().filter(leases -> !leases.skips()).ifPresent(leases -> select(pair, leases.ttlMillis()));
        } else {
            select(pair, pair.ttlMillis());
        }
    }

    private void select(Listed pair, OptionalLong ttlMillis) {
        byte[] key = renamed(pair.key());
        if (key.length == 0 || key.length > KvCommand.MAX_KEY_BYTES) {
            throw BulkFailures.badInput(
                    reader.place() + ": the key would have " + key.length + " bytes, and must have 1 to "
                            + KvCommand.MAX_KEY_BYTES,
                    "correct this record, or remove it");
        }
        Listed renamed = new Listed(key, pair.value(), pair.valueBytes(), ttlMillis);
        boolean onlyIfAbsent = options.conflicts() != Import.Conflicts.OVERWRITE;
        long room = (long) maxValueBytes + Request.ROOM - Batches.bytesAlone(Import.command(renamed), onlyIfAbsent);
        if (room < 0) {
            throw BulkFailures.badInput(
                    reader.place() + ": the value of " + ProgressLine.quoted(pair.key()) + " has " + pair.value().length
                            + " bytes, and at most " + (pair.value().length + room) + " are allowed",
                    JsonInput.RAISE_LIMIT);
        }
        if (selected == 0 && options.toPrefix().isPresent()) {
            firstRenaming = Optional.of(ProgressLine.quoted(pair.key()) + " becomes " + ProgressLine.quoted(key));
        }
        sorted.add(renamed);
        selected++;
    }

    private byte[] renamed(byte[] key) {
        Optional<byte[]> toPrefix = options.toPrefix();
        if (toPrefix.isEmpty()) {
            return key;
        }
        int rest = key.length - options.prefix().length;
        return ByteBuffer.allocate(toPrefix.get().length + rest)
                .put(toPrefix.get())
                .put(key, options.prefix().length, rest)
                .array();
    }

    /** Checks after {@link #read} that the keys of a shard stay where their routing keys lead. */
    void requireOrigin(Optional<String> target) {
        reader.shards().stream()
                .filter(origin -> !options.otherGroup() && !target.equals(Optional.of(origin)))
                .forEach(origin -> {
                    throw new Failure(
                            ClientExitCode.UNSAFE,
                            "this is an export of " + origin + ", and its routing keys may not lead to "
                                    + target.orElse("the main group") + "; nothing was imported",
                            "import it with --group " + origin + ", or add --other-group");
                });
    }
}
