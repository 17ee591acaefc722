package io.balsa.cli;

import static io.balsa.cli.failure.Blocking.await;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.cli.bulk.PrefixDeletion;
import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.client.delivery.Freshness;
import io.balsa.coordination.Decoding;
import io.balsa.kv.KeyRouting;
import io.balsa.kv.KvCommand;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.model.Advice;
import io.balsa.model.OwnKeys;
import io.balsa.model.Scope;
import io.balsa.show.Answer;
import io.balsa.show.Covers;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs of the key-value state machine. Keys and values are bytes; arguments are encoded in UTF-8. */
final class KeyValueVerbs {
    /** The verbs of this file, in the order of the help. */
    static final List<Class<?>> ALL = List.of(Put.class, Get.class, Del.class, Cas.class, Incr.class, ScanVerb.class);

    private static final String KEEP_TTL = "Keeps the expiry of the old value.";

    private KeyValueVerbs() {}

    @Command(
            name = "put",
            aliases = "set",
            description = "Sets the value of a key. By default, the value never expires.")
    @Covers(value = Scope.GROUP, sets = true)
    static final class Put extends Verb {
        @Parameters(index = "0", paramLabel = "KEY", description = "The key, 1 to 4096 bytes in UTF-8.")
        private String key;

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "VALUE",
                description = "The value, unless --stdin is given.")
        private String value;

        @Mixin
        private Value source;

        @Option(
                names = "--ttl",
                paramLabel = "TIME",
                converter = Durations.Lifetimes.class,
                description = "Removes the key after TIME, such as 10s or 30d, unless it is set again first.")
        private Optional<Duration> timeToLive = Optional.empty();

        @Option(names = "--keep-ttl", description = KEEP_TTL + " Exits with 1 if the key does not exist.")
        private boolean keepsExpiry;

        @Mixin
        private SessionVerbs.SessionOptions sessionOptions;

        @Override
        void run(ClientMain client) {
            byte[] name = key(key);
            if (keepsExpiry && timeToLive.isPresent()) {
                throw Failure.usage(
                        "--ttl sets a new time to live, and --keep-ttl keeps the old one", "give one of them");
            }
            KvCommand command = command(name, source.of(client, value));
            client.print(AppliedCommand.submit(client, sessionOptions, command).toAnswer());
        }

        private KvCommand command(byte[] name, byte[] bytes) {
            if (keepsExpiry) {
                return new KvCommand.PutKeepingExpiry(name, bytes);
            }
            return timeToLive.isPresent()
                    ? new KvCommand.PutExpiring(name, timeToLive.get().toMillis(), bytes)
                    : new KvCommand.Put(name, bytes);
        }
    }

    @Command(name = "get", description = "Prints the value of a key; exits with 1 if the key does not exist.")
    @Covers(value = Scope.GROUP, sets = true)
    static final class Get extends Verb {
        @Parameters(paramLabel = "KEY", description = "The key, 1 to 4096 bytes in UTF-8.")
        private String key;

        @Mixin
        private ReadOptions readOptions;

        @Override
        void run(ClientMain client) {
            client.routeBy(key(key));
            KvReply reply = readOptions.ask(client, new KvQuery.Get(key(key)));
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("key", key);
            json.put("found", reply.isOk());
            if (reply.isOk()) {
                Answer.put(json, "value", "encoding", reply.value());
            }
            json.put("consistency", readOptions.name());
            check(client, json, reply.status());
            client.print(Answer.of(json, reply.value()));
        }
    }

    @Command(
            name = "del",
            aliases = {"delete", "rm"},
            description = "Removes a key; exits with 1 if it does not exist. With --prefix, removes all keys that"
                    + " begin with KEY.")
    @Covers(value = Scope.GROUP, sets = true)
    static final class Del extends Verb {
        @Parameters(paramLabel = "KEY", description = "The key, 1 to 4096 bytes in UTF-8.")
        private String key;

        @Mixin
        private SessionVerbs.SessionOptions sessionOptions;

        @Option(
                names = "--prefix",
                description = "Removes all keys that begin with KEY, in batches, and prints their number.")
        private boolean isPrefix;

        @Option(names = "--dry-run", description = "With --prefix: only counts the keys.")
        private boolean dryRun;

        @Option(names = "--all", description = "With --prefix: allows an empty KEY, which matches all keys.")
        private boolean mayBeAll;

        @Override
        void run(ClientMain client) {
            if (isPrefix) {
                deletePrefix(client);
            } else if (dryRun || mayBeAll) {
                throw Failure.usage("--dry-run and --all are for a prefix", "add --prefix; nothing was deleted");
            } else {
                client.print(AppliedCommand.submit(client, sessionOptions, new KvCommand.Delete(key(key)))
                        .toAnswer());
            }
        }

        @Override
        Scope scope() {
            return isPrefix ? Scope.SET : super.scope();
        }

        private void deletePrefix(ClientMain client) {
            if (key.isEmpty() && client.isRoutedByKey() && !dryRun) {
                throw new Failure(
                        ClientExitCode.UNSAFE,
                        "other routing keys share this shard, and their keys would be deleted too; nothing was deleted",
                        "give a prefix, or name the whole shard with --group "
                                + client.namedGroup().orElseThrow());
            }
            if (key.isEmpty() && !mayBeAll) {
                throw Failure.usage(
                        "the prefix is empty, as an unset variable of the shell is; nothing was deleted",
                        Advice.of("to delete every key: ", "del --prefix --all ''"));
            }
            if (sessionOptions.isGiven()) {
                throw Failure.usage("--session is for one command, and --prefix sends many", "leave out --session");
            }
            new ShardsLeftOut(client).refuse();
            BulkVerbs.onKeys(client, keys -> {
                PrefixDeletion deletion = new PrefixDeletion(keys, client.output(), bytes(key));
                client.print(dryRun ? deletion.count() : deletion.run());
            });
        }
    }

    @Command(name = "cas", description = "Sets a key to NEW if its value is OLD; otherwise exits with 1.")
    @Covers(value = Scope.GROUP, sets = true)
    static final class Cas extends Verb {
        @Parameters(index = "0", paramLabel = "KEY", description = "The key, 1 to 4096 bytes in UTF-8.")
        private String key;

        @Parameters(index = "1", paramLabel = "OLD", description = "The value that the key must have.")
        private String expected;

        @Parameters(index = "2", paramLabel = "NEW", description = "The value to set.")
        private String value;

        @Option(names = "--keep-ttl", description = KEEP_TTL + " Otherwise the new value never expires.")
        private boolean keepsExpiry;

        @Mixin
        private SessionVerbs.SessionOptions sessionOptions;

        @Override
        void run(ClientMain client) {
            byte[] name = key(key);
            byte[] old = value(client, expected);
            KvCommand command = keepsExpiry
                    ? new KvCommand.PutKeepingExpiry(name, value(client, value)).ifEquals(old)
                    : new KvCommand.CompareAndSet(name, Optional.of(old), value(client, value));
            client.print(AppliedCommand.submit(client, sessionOptions, command).toAnswer());
        }
    }

    @Command(
            name = "incr",
            description = "Adds N to the number stored under a key, and prints the sum. A missing key counts as 0.")
    @Covers(value = Scope.GROUP, sets = true)
    static final class Incr extends Verb {
        @Parameters(index = "0", paramLabel = "KEY", description = "The key, 1 to 4096 bytes in UTF-8.")
        private String key;

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "N",
                description = "The amount to add, which may be negative; default: 1.")
        private long by = 1;

        @Mixin
        private SessionVerbs.SessionOptions sessionOptions;

        @Override
        void run(ClientMain client) {
            AppliedCommand applied =
                    AppliedCommand.submit(client, sessionOptions, new KvCommand.Increment(key(key), by));
            long sum = applied.number();
            applied.json().put("value", sum);
            client.print(Answer.of(applied.json(), Long.toString(sum)));
        }
    }

    /** The options of every verb that reads. */
    static final class ReadOptions {
        @Option(
                names = "--consistency",
                paramLabel = "HOW",
                description = "linearizable (default); lease: the same without a round trip to the followers, if"
                        + " clock drift is bounded; stale: the state of any node, possibly outdated.")
        private Consistency consistency = Consistency.LINEARIZABLE;

        @Option(
                names = "--max-age",
                paramLabel = "TIME",
                converter = Durations.class,
                description = "With stale: the maximum age of the answer, such as 500ms.")
        private Duration maxAge;

        @Option(
                names = "--read-from",
                paramLabel = "WHO",
                description = "Which node answers: leader, or any node, which first asks the leader for the read"
                        + " index; default: raft.client.read-from.")
        private ReadFrom readFrom;

        /** Which members answer linearizable reads. */
        enum ReadFrom {
            LEADER,
            ANY
        }

        String name() {
            return consistency.name().toLowerCase(Locale.ROOT);
        }

        KvReply ask(ClientMain client, KvQuery query) {
            Freshness freshness = freshness(client);
            client.cluster().requireKeyValues();
            return reply(await(client.cluster().query(query.encode(), freshness)));
        }

        Consistency consistency() {
            return consistency;
        }

        Freshness freshness(ClientMain client) {
            if (maxAge != null && consistency != Consistency.STALE) {
                throw Failure.usage("--max-age is for stale reads", "add --consistency stale");
            }
            if (readFrom != null && consistency != Consistency.LINEARIZABLE) {
                throw Failure.usage(
                        "--read-from is for linearizable reads", "stale is answered by any node, lease by the leader");
            }
            boolean fromAny =
                    readFrom == null ? client.addresses().config().settings().readsFromAny() : readFrom == ReadFrom.ANY;
            boolean linearizable = consistency == Consistency.LINEARIZABLE;
            return maxAge != null
                    ? Freshness.within(maxAge)
                    : linearizable && fromAny ? Freshness.linearizableAnywhere() : Freshness.of(consistency);
        }
    }

    /**
     * The result of a command that the state machine has applied.
     *
     * @param json the fields of the answer; more may be added
     */
    record AppliedCommand(Map<String, Object> json, long index, KvReply reply) {
        /**
         * Submits the command and waits for its result.
         *
         * @throws Failure also when the state machine refuses it
         */
        static AppliedCommand submit(ClientMain client, SessionVerbs.SessionOptions sessionOptions, KvCommand command) {
            sessionOptions.check(client);
            client.namedSet().ifPresent(any -> client.routeBy(keyOf(command)));
            client.cluster().requireKeyValues();
            Applied applied = await(sessionOptions.send(client, command.encode()));
            KvReply reply = KeyValueVerbs.reply(applied.reply());
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("ok", reply.isOk());
            json.put("index", applied.index());
            check(client, json, reply.status());
            return new AppliedCommand(json, applied.index(), reply);
        }

        private static byte[] keyOf(KvCommand command) {
            try {
                return KeyRouting.keyOf(command);
            } catch (IllegalArgumentException apart) {
                throw Failure.usage(apart.getMessage(), "nothing was sent; see shards.md");
            }
        }

        /** Returns the answer of a command without a result of its own. */
        Answer toAnswer() {
            return Answer.of(json, "OK", "OK  index " + index);
        }

        long number() {
            return decoded(reply::number);
        }
    }

    /**
     * @throws Failure unless the state machine has applied the request; with {@code -o json} the refusal is printed
     *     first
     */
    static void check(ClientMain client, Map<String, Object> json, KvReply.Status status) {
        String reason = switch (status) {
            case OK -> null;
            case NOT_FOUND -> "there is no such key";
            case MISMATCH -> "a key does not have the expected value, so nothing was changed";
            case NOT_A_NUMBER -> "the value is not a 64-bit integer, or the sum would not fit into one";
            case TOO_LARGE -> "the key is longer than " + KvCommand.MAX_KEY_BYTES + " bytes";
            case MALFORMED -> "the node does not know this command";
        };
        if (reason != null) {
            json.put("error", status.name().toLowerCase(Locale.ROOT).replace('_', '-'));
            client.printIfJson(json);
            Advice hint = status == KvReply.Status.MALFORMED
                    ? Advice.of("upgrade all nodes")
                    : Advice.run("get or scan shows what is there");
            throw new Failure(ClientExitCode.REFUSED, reason, hint);
        }
    }

    /** @throws Failure when a shard has refused the tag of a key */
    static KvReply reply(byte[] bytes) {
        KvReply reply = decoded(() -> KvReply.decode(bytes));
        if (reply.isOfForeignTag()) {
            throw new Failure(ClientExitCode.REFUSED, OwnKeys.FOREIGN_TAG, Advice.of(OwnKeys.USE_THE_SET));
        }
        return reply;
    }

    static <T> T decoded(Decoding<T> decoding) {
        return Decoding.orThrow(
                decoding,
                invalid -> Failure.otherMachine(
                        "the answer is not from the key-value state machine: " + invalid.getMessage()));
    }
}
