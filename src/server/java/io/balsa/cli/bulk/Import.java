package io.balsa.cli.bulk;

import io.balsa.InternalApi;
import io.balsa.cli.bulk.PresentPairs.Found;
import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.client.PerShard;
import io.balsa.kv.KvCommand;
import io.balsa.kv.KvReply.Listed;
import io.balsa.show.Answer;
import io.balsa.show.Console;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Brings the pairs of an input into a cluster. The {@linkplain io.balsa.cli.bulk package} describes the steps. */
@InternalApi
public final class Import {
    private final RemoteKeys keys;
    private final Console console;
    private final Options options;
    private long created;
    private long unchanged;
    private long different;
    private long withOwnTime;
    private byte[] firstDifferent;

    /** What happens to a key that has another value in the cluster. */
    public enum Conflicts {
        /** Nothing at all is imported. */
        REFUSE,
        OVERWRITE,
        KEEP
    }

    /**
     * @param prefix only keys that begin with it are imported
     * @param toPrefix takes the place of {@code prefix} in each key
     * @param leases empty to refuse an input that has a key with a lease
     * @param otherGroup whether the export of a shard may go into another group
     */
    public record Options(
            byte[] prefix,
            Optional<byte[]> toPrefix,
            Optional<LeasedKeys> leases,
            Conflicts conflicts,
            boolean dryRun,
            boolean otherGroup) {}

    public Import(RemoteKeys keys, Console console, Options options) {
        this.keys = keys;
        this.console = console;
        this.options = options;
    }

    /** Imports a file or a named pipe. */
    public Answer run(Path file) {
        if (!Files.exists(file) || Files.isDirectory(file)) {
            throw BulkFailures.badInput("there is no file " + file, "name a file, or give - for standard input");
        }
        try (InputStream in = new FileInputStream(file.toFile())) {
            return run(file.toString(), in);
        } catch (IOException e) {
            throw BulkFailures.ofDisk("cannot read " + file, e, "check the permissions");
        }
    }

    /** @param name of the input, for messages */
    public Answer run(String name, InputStream in) {
        try (SortedFile pairs = new SortedFile(SortedFile.BUFFER_BYTES)) {
            JsonInput input = new JsonInput(name, in);
            Selection selection = new Selection(input, options, keys.maxCommandBytes(), pairs, console.output());
            long selected = selection.read();
            selection.requireOrigin(keys.shard()
                    .or(() -> keys.shards().set().map(set -> "the same keys in " + set.name())));
            compare(pairs, selected);
            if (!options.dryRun()) {
                requireNoConflict();
                write(pairs);
            }
            if (withOwnTime > 0) {
                console.output()
                        .remark("the time to live of " + ProgressLine.keys(withOwnTime)
                                + " with the same value stays as it is; --overwrite sets that of the input");
            }
            return answer();
        }
    }

    private void compare(SortedFile pairs, long selected) {
        ProgressLine progress = ProgressLine.of(console.output(), "comparing", selected);
        PerShard<PresentPairs> present = PresentPairs.of(keys.shards());
        pairs.forEach(pair -> {
            Found found = count(pair, present.ofName(pair.key()).compare(pair));
            if (found == Found.ANOTHER && options.dryRun()) {
                console.print(differs(pair.key()));
            }
            progress.add(1);
        });
        if (progress.done() < selected) {
            console.output()
                    .remark("warning: " + (selected - progress.done())
                            + " of the records repeat a key; the last value of each key counts");
        }
    }

    /** Two times to live are never equal, because one of them runs. So an import that overwrites sets each one. */
    private Found count(Listed pair, Found compared) {
        boolean hasOwnTime = compared == Found.THE_SAME && pair.ttlMillis().isPresent();
        Found found = hasOwnTime && options.conflicts() == Conflicts.OVERWRITE ? Found.ANOTHER : compared;
        switch (found) {
            case NOTHING -> created++;
            case THE_SAME -> {
                unchanged++;
                withOwnTime += hasOwnTime ? 1 : 0;
            }
            case ANOTHER -> firstDifferent = different++ == 0 ? pair.key() : firstDifferent;
        }
        return found;
    }

    private boolean hasConflict() {
        return different > 0 && options.conflicts() == Conflicts.REFUSE;
    }

    private void requireNoConflict() {
        if (hasConflict()) {
            throw new Failure(
                    ClientExitCode.UNSAFE,
                    "this would overwrite " + ProgressLine.keys(different)
                            + " with another value or expiry, the first is " + ProgressLine.quoted(firstDifferent)
                            + "; nothing was imported",
                    "--dry-run lists them; choose --overwrite, --keep-existing, or --to-prefix PREFIX");
        }
    }

    /** Compares and counts again, because the cluster may have changed, and the first results are not kept. */
    private void write(SortedFile pairs) {
        boolean overwrites = options.conflicts() == Conflicts.OVERWRITE;
        long toWrite = created + (overwrites ? different : 0);
        if (toWrite == 0) {
            return;
        }
        created = 0;
        unchanged = 0;
        different = 0;
        withOwnTime = 0;
        Batches batches = new Batches(keys, ProgressLine.of(console.output(), "writing", toWrite));
        PerShard<PresentPairs> present = PresentPairs.of(keys.shards());
        pairs.forEach(pair -> {
            Found found = count(pair, present.ofName(pair.key()).compare(pair));
            if (found == Found.NOTHING || (found == Found.ANOTHER && overwrites)) {
                batches.add(command(pair), !overwrites);
            }
        });
        batches.finish();
        if (hasConflict()) {
            throw Batches.overtaken();
        }
    }

    static KvCommand command(Listed pair) {
        return pair.ttlMillis().isPresent()
                ? new KvCommand.PutExpiring(pair.key(), pair.ttlMillis().getAsLong(), pair.value())
                : new KvCommand.Put(pair.key(), pair.value());
    }

    private static Answer differs(byte[] key) {
        Map<String, Object> json = new LinkedHashMap<>();
        Answer.put(json, "key", "keyEncoding", key);
        return Answer.of(json, "differs: " + ProgressLine.quoted(key));
    }

    private Answer answer() {
        boolean keeps = options.conflicts() == Conflicts.KEEP;
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("ok", !hasConflict());
        json.put("dryRun", options.dryRun());
        json.put("created", created);
        json.put("overwritten", keeps ? 0 : different);
        json.put("kept", keeps ? different : 0);
        json.put("unchanged", unchanged);
        String line = options.dryRun()
                ? "would create " + created + (keeps ? ", keep " : ", overwrite ") + different
                : "created " + created + (keeps ? ", kept " : ", overwrote ") + different;
        String unless = hasConflict() ? "; would import nothing without --overwrite or --keep-existing" : "";
        return Answer.of(json, line + "; " + unchanged + " unchanged" + unless);
    }
}
