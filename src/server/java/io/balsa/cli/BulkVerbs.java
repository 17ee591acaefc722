package io.balsa.cli;

import io.balsa.cli.bulk.Export;
import io.balsa.cli.bulk.Import;
import io.balsa.cli.bulk.LeasedKeys;
import io.balsa.cli.bulk.RemoteKeys;
import io.balsa.cli.failure.Failure;
import io.balsa.model.Advice;
import io.balsa.model.Scope;
import io.balsa.show.Answer;
import io.balsa.show.Covers;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** The verbs {@code export} and {@code import}. The package {@code bulk} does their work. */
final class BulkVerbs {
    private static final Path STANDARD = Path.of("-");

    private BulkVerbs() {}

    @Command(
            name = "export",
            description = {
                "Writes the keys that begin with PREFIX as JSON, with their values and TTLs.",
                "It shows each group at one moment, and omits keys that belong to a session."
            })
    @Covers(value = Scope.SET, sets = true)
    static final class ExportVerb extends Verb {
        @Parameters(paramLabel = "PREFIX", arity = "0..1", description = "The key prefix; default: all keys.")
        private Optional<String> prefix = Optional.empty();

        @Option(names = "--prefix", paramLabel = "PREFIX", description = "The same as PREFIX.")
        private Optional<String> prefixOption = Optional.empty();

        @Option(
                names = "--file",
                paramLabel = "FILE",
                description = "Writes this file atomically; default: standard output.")
        private Path file = STANDARD;

        @Option(names = "--overwrite", description = "Replaces FILE if it exists.")
        private boolean overwrites;

        @Override
        void run(ClientMain client) {
            if (overwrites && file.equals(STANDARD)) {
                throw Failure.usage("--overwrite is for a file", "add --file FILE");
            }
            if (prefix.isPresent() && prefixOption.isPresent()) {
                throw Failure.usage("there are two prefixes", "give one, with or without --prefix");
            }
            byte[] chosen = bytes(prefix.or(() -> prefixOption).orElse(""));
            new ShardsLeftOut(client).refuse();
            onKeys(client, keys -> {
                Export export = new Export(keys, ScanVerb.stores(client, chosen), client.output(), chosen);
                if (file.equals(STANDARD)) {
                    export.print();
                } else {
                    export.save(file, overwrites);
                }
            });
        }
    }

    @Command(
            name = "import",
            description = {
                "Sets the keys that export, etcdctl get -w json or consul kv export has written.",
                "It writes nothing if the input is invalid, or if a key has a different value. It is safe to repeat."
            })
    @Covers(value = Scope.SET, sets = true)
    static final class ImportVerb extends Verb {
        @Parameters(
                paramLabel = "FILE",
                arity = "0..1",
                description = "The file to read; default, or -: standard input.")
        private Path file = STANDARD;

        @Option(names = "--dry-run", description = "Lists the keys that have another value, and writes nothing.")
        private boolean dryRun;

        @Option(names = "--overwrite", description = "Replaces other values, and times to live.")
        private boolean overwrites;

        @Option(names = "--keep-existing", description = "Keeps other values, and imports the rest.")
        private boolean keepsExisting;

        @Option(names = "--prefix", paramLabel = "OLD", description = "Imports only the keys that begin with OLD.")
        private Optional<String> prefix = Optional.empty();

        @Option(
                names = "--to-prefix",
                paramLabel = "NEW",
                description = "Puts NEW before each key; with --prefix, in place of OLD.")
        private Optional<String> toPrefix = Optional.empty();

        @Option(
                names = "--leases",
                paramLabel = "HOW",
                converter = LeasesConverter.class,
                description = "For keys with an etcd lease or a Consul session: skip, forever, or a TTL such as 60s.")
        private Optional<LeasedKeys> leases = Optional.empty();

        @Option(names = "--other-group", description = "Also imports the export of a shard into another group.")
        private boolean otherGroup;

        @Override
        void run(ClientMain client) {
            Import.Options options = options();
            onKeys(client, keys -> {
                Import work = new Import(keys, client, options);
                Answer answer = file.equals(STANDARD) ? work.run("standard input", input(client)) : work.run(file);
                client.print(answer);
            });
        }

        private Import.Options options() {
            if (overwrites && keepsExisting) {
                throw Failure.usage("--overwrite and --keep-existing contradict each other", "give one of them");
            }
            if (prefix.equals(Optional.of("")) || toPrefix.equals(Optional.of(""))) {
                throw Failure.usage(
                        "the prefix is empty, as an unset variable of the shell is",
                        "give one, or leave out the option");
            }
            Import.Conflicts conflicts = overwrites
                    ? Import.Conflicts.OVERWRITE
                    : keepsExisting ? Import.Conflicts.KEEP : Import.Conflicts.REFUSE;
            return new Import.Options(
                    bytes(prefix.orElse("")), toPrefix.map(Verb::bytes), leases, conflicts, dryRun, otherGroup);
        }

        private static InputStream input(ClientMain client) {
            return client.input()
                    .orElseThrow(() -> Failure.usage(
                            "standard input is a terminal, or brings the verbs", Advice.run("import FILE")));
        }
    }

    /** Reads the option {@code --leases}. */
    static final class LeasesConverter implements ITypeConverter<LeasedKeys> {
        @Override
        public LeasedKeys convert(String text) {
            try {
                return switch (text) {
                    case "skip" -> LeasedKeys.SKIP;
                    case "forever" -> LeasedKeys.FOREVER;
                    default -> LeasedKeys.expiringAfter(new Durations.Lifetimes().convert(text));
                };
            } catch (TypeConversionException noTime) {
                throw new TypeConversionException("'" + text + "' is not skip, forever, or a time such as 60s");
            }
        }
    }

    /**
     * Runs work that sends many requests.
     *
     * @throws Failure that says whether a part of the work may have been done
     */
    static void onKeys(ClientMain client, Consumer<RemoteKeys> work) {
        ClusterKeys keys = new ClusterKeys(client);
        try {
            work.accept(keys);
        } catch (Failure failure) {
            throw keys.withState(failure);
        }
    }
}
