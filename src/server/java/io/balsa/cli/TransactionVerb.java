package io.balsa.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.cli.KeyValueVerbs.AppliedCommand;
import io.balsa.cli.failure.Failure;
import io.balsa.kv.KvCommand;
import io.balsa.model.Advice;
import io.balsa.model.Scope;
import io.balsa.show.Covers;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The verb {@code txn}: compares several keys and changes several, as one step. */
@Command(
        name = "txn",
        description = "Changes several keys atomically if all conditions hold; otherwise exits with 1.",
        footer = {
            "",
            "The first = separates the key from the value. Example:",
            "client.sh txn --if stock/apples=1 --if-absent sold --put sold=1 --delete stock/apples"
        })
@Covers(value = Scope.GROUP, sets = true)
final class TransactionVerb extends Verb {
    @Option(names = "--if", paramLabel = "KEY=VALUE", description = "The key must have this value.")
    private List<String> equal = List.of();

    @Option(names = "--if-absent", paramLabel = "KEY", description = "The key must have no value.")
    private List<String> absent = List.of();

    @Option(names = "--put", paramLabel = "KEY=VALUE", description = "Sets the value of a key, without expiry.")
    private List<String> put = List.of();

    @Option(
            names = "--put-keep-ttl",
            paramLabel = "KEY=VALUE",
            description = "Replaces the value of a key, which must exist, and keeps its expiry.")
    private List<String> putKeepingExpiry = List.of();

    @Option(names = "--delete", paramLabel = "KEY", description = "Removes a key if it has a value.")
    private List<String> delete = List.of();

    @Mixin
    private SessionVerbs.SessionOptions sessionOptions;

    private record Pair(byte[] key, byte[] value) {
        static Pair of(ClientMain client, String option, String typed) {
            int end = typed.indexOf('=');
            if (end < 0) {
                throw Failure.usage(
                        "'" + typed + "' has no = between key and value", "write " + option + " " + typed + "=VALUE");
            }
            return new Pair(Verb.key(typed.substring(0, end)), Verb.value(client, typed.substring(end + 1)));
        }
    }

    @Override
    void run(ClientMain client) {
        List<KvCommand.Condition> conditions = new ArrayList<>();
        for (String typed : equal) {
            Pair pair = Pair.of(client, "--if", typed);
            conditions.add(new KvCommand.Condition(pair.key(), Optional.of(pair.value())));
        }
        absent.forEach(key -> conditions.add(new KvCommand.Condition(key(key), Optional.empty())));
        List<KvCommand> writes = new ArrayList<>();
        for (String typed : put) {
            Pair pair = Pair.of(client, "--put", typed);
            writes.add(new KvCommand.Put(pair.key(), pair.value()));
        }
        for (String typed : putKeepingExpiry) {
            Pair pair = Pair.of(client, "--put-keep-ttl", typed);
            writes.add(new KvCommand.PutKeepingExpiry(pair.key(), pair.value()));
        }
        delete.forEach(key -> writes.add(new KvCommand.Delete(key(key))));
        check(conditions.size(), writes);
        KvCommand transaction = new KvCommand.Transaction(conditions, writes);
        client.print(AppliedCommand.submit(client, sessionOptions, transaction).toAnswer());
    }

    private static void check(int conditions, List<KvCommand> writes) {
        if (conditions + writes.size() == 0) {
            throw Failure.usage("there is nothing to do", Advice.run("txn --if KEY=VALUE --put KEY=VALUE"));
        }
        if (Math.max(conditions, writes.size()) > KvCommand.Transaction.MAX_PARTS) {
            throw Failure.usage(
                    "a transaction has at most " + KvCommand.Transaction.MAX_PARTS + " conditions and as many changes",
                    "split it; nothing was sent");
        }
        Set<ByteBuffer> changed = new HashSet<>();
        for (KvCommand write : writes) {
            if (!changed.add(ByteBuffer.wrap(write.key()))) {
                throw Failure.usage(
                        "the key " + new String(write.key(), UTF_8) + " is changed twice", "give each key one change");
            }
        }
    }
}
