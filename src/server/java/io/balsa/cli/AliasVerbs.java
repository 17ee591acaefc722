package io.balsa.cli;

import static io.balsa.cli.failure.Blocking.await;

import io.balsa.cli.failure.Failure;
import io.balsa.model.Scope;
import io.balsa.protocol.reply.AdminReply.LogPage;
import io.balsa.show.ClusterView;
import io.balsa.show.Covers;
import io.balsa.show.EntryLine;
import io.balsa.show.LogListing;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Aliases that take other arguments than the verbs that they name. {@link Verbs} lists all aliases. */
final class AliasVerbs {
    private AliasVerbs() {}

    @Command(
            name = "addLog",
            description = "Appends the words as one text entry, and waits until a majority has it on disk.")
    @Covers(Scope.GROUP)
    static final class AddLog extends Verb {
        @Parameters(paramLabel = "WORD", arity = "0..*")
        private List<String> words;

        @Mixin
        private Value source;

        @Mixin
        private SessionVerbs.SessionOptions sessionOptions;

        @Override
        void run(ClientMain client) {
            LogVerbs.append(client, sessionOptions, source.of(client, words == null ? null : String.join(" ", words)));
        }
    }

    @Command(
            name = "logs",
            description = "Shows the first N entries of the log; with -N the last ones, newest first; without N all.")
    @Covers(Scope.GROUP)
    static final class Logs extends Verb {
        /** The most entries in memory at a time. */
        private static final long WINDOW = 1000;

        @Parameters(paramLabel = "N", arity = "0..1")
        private long count;

        @Override
        void run(ClientMain client) {
            if (count < 0) {
                showLast(client, -count);
            } else {
                LogVerbs.showFirst(client, count == 0 ? Optional.empty() : Optional.of(count));
            }
        }

        private static void showLast(ClientMain client, long count) {
            ClusterView.Node source = LogVerbs.source(client.cluster().view(), Optional.empty());
            LogPage extent = await(client.cluster().nodes().log(source.address(), 1, 1));
            LogListing listing = new LogListing(client.format());
            client.output().print(listing.begin(new LogListing.Extent(source.id(), extent)));
            long first = Math.max(extent.firstIndex(), extent.lastIndex() - count + 1);
            for (long end = extent.lastIndex(); end >= first; end -= WINDOW) {
                List<EntryLine> window = new ArrayList<>();
                LogVerbs.read(client, source, Math.max(first, end - WINDOW + 1), end, window::addAll);
                Collections.reverse(window);
                client.output().print(listing.part(window));
            }
            client.output().print(listing.end());
        }
    }

    @Command(name = "goLeader", description = "Makes a member the leader.")
    @Covers(Scope.GROUP)
    static final class GoLeader extends Verb {
        @Parameters(
                arity = "0..1",
                paramLabel = "ID",
                description = "The next leader; default: the first member in --endpoints or the configuration.")
        private String id;

        @Override
        void run(ClientMain client) {
            ClusterVerbs.transfer(client, Optional.of(id == null ? first(client) : id));
        }

        private static String first(ClientMain client) {
            if (client.addresses().areHttp() && client.addresses().addresses().size() > 1) {
                throw Failure.usage("HTTP addresses do not say which member is the first", "name it: goLeader ID");
            }
            String address = client.addresses().areHttp()
                    ? client.cluster().firstMembers().values().iterator().next()
                    : client.addresses().addresses().values().iterator().next();
            return client.cluster().view().nodes().values().stream()
                    .filter(node -> address.equals(node.address()))
                    .map(ClusterView.Node::id)
                    .findFirst()
                    .orElseThrow(() -> Failure.unavailable("no member has the address " + address));
        }
    }
}
