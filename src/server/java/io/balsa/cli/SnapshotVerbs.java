package io.balsa.cli;

import static io.balsa.cli.failure.Blocking.await;

import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.model.Advice;
import io.balsa.model.Scope;
import io.balsa.protocol.reply.AdminReply.SnapshotInfo;
import io.balsa.protocol.reply.AdminReply.Snapshots;
import io.balsa.show.Answer;
import io.balsa.show.ClusterView;
import io.balsa.show.Covers;
import io.balsa.show.TextTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs for the snapshots of running members. */
@Command(
        name = "snapshot",
        description = "Manages snapshots, which replace the oldest part of the log.",
        subcommands = {SnapshotVerbs.Trigger.class, SnapshotVerbs.ShowList.class, SnapshotVerbs.Inspect.class})
final class SnapshotVerbs {

    @Command(name = "trigger", description = "Makes every reachable member take a snapshot now.")
    @Covers(Scope.SET)
    static final class Trigger extends Verb {
        @Option(names = "--node", paramLabel = "ID", description = "Only this member.")
        private Optional<String> node = Optional.empty();

        @Override
        void run(ClientMain client) {
            TextTable table = new TextTable("NODE", "INDEX", "TERM");
            record Taken(String node, long index, long term) {}
            List<Taken> taken = new ArrayList<>();
            await(client.administration().snapshot(node)).forEach((id, snapshot) -> {
                snapshot.refusal().ifPresent(why -> {
                    throw new Failure(
                            ClientExitCode.OUTCOME_UNKNOWN,
                            id + " took no snapshot: " + why + "; the other members were asked too",
                            Advice.run("snapshot list shows the snapshots; repeating this is safe"));
                });
                table.row(id, snapshot.last().index(), snapshot.last().term());
                taken.add(new Taken(id, snapshot.last().index(), snapshot.last().term()));
            });
            client.print(Answer.of(Map.of("snapshots", taken), table));
        }
    }

    @Command(name = "list", description = "Lists the snapshots of every reachable member, newest first.")
    @Covers(Scope.SET)
    static final class ShowList extends Verb {
        private static final List<String> HEADINGS =
                List.of("NODE", "INDEX", "TERM", "BYTES", "LOG FROM", "FILES", "FILE BYTES");
        private static final List<String> FIELDS =
                List.of("node", "index", "term", "bytes", "firstIndex", "files", "fileBytes");

        @Option(names = "--node", paramLabel = "ID", description = "Only this member.")
        private Optional<String> node = Optional.empty();

        @Override
        void run(ClientMain client) {
            List<Map<String, Object>> all = new ArrayList<>();
            for (ClusterView.Node member : answering(client.cluster().view(), node)) {
                Snapshots found = await(client.cluster().nodes().snapshots(member.address()));
                found.snapshots().forEach(one -> all.add(fields(member.id(), one, found.firstIndex())));
            }
            client.print(Answer.of(Map.of("snapshots", all), table(all)));
        }

        /** The last two columns appear only when a snapshot has files. */
        private static TextTable table(List<Map<String, Object>> all) {
            boolean withFiles = all.stream().anyMatch(one -> one.containsKey("files"));
            int columns = withFiles ? FIELDS.size() : FIELDS.size() - 2;
            TextTable table = new TextTable(HEADINGS.subList(0, columns).toArray(String[]::new));
            all.forEach(one ->
                    table.row(FIELDS.stream().limit(columns).map(one::get).toArray()));
            return table;
        }
    }

    @Command(name = "inspect", description = "Shows the details of one snapshot, by default on the leader.")
    @Covers(Scope.GROUP)
    static final class Inspect extends Verb {
        @Parameters(
                paramLabel = "INDEX",
                arity = "0..1",
                description = "The last index that the snapshot includes; default: the newest snapshot.")
        private Optional<Long> index = Optional.empty();

        @Option(names = "--node", paramLabel = "ID", description = "The member that has the snapshot.")
        private Optional<String> node = Optional.empty();

        @Override
        void run(ClientMain client) {
            ClusterView.Node source = LogVerbs.source(client.cluster().view(), node);
            Snapshots found = await(client.cluster().nodes().snapshots(source.address()));
            SnapshotInfo snapshot = found.snapshots().stream()
                    .filter(one -> index.isEmpty() || index.get() == one.last().index())
                    .findFirst()
                    .orElseThrow(() -> missing(source.id(), found));
            Map<String, Object> fields = fields(source.id(), snapshot, found.firstIndex());
            TextTable table = new TextTable("FIELD", "VALUE");
            fields.forEach(table::row);
            client.print(Answer.of(fields, table));
        }
    }

    private static Failure missing(String node, Snapshots found) {
        return found.snapshots().isEmpty()
                ? new Failure(
                        ClientExitCode.REFUSED, node + " has no snapshot yet", Advice.run("snapshot trigger takes one"))
                : new Failure(
                        ClientExitCode.REFUSED,
                        node + " has no such snapshot",
                        Advice.run("snapshot list shows the snapshots"));
    }

    private static Map<String, Object> fields(String node, SnapshotInfo snapshot, long firstIndex) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("node", node);
        fields.put("index", snapshot.last().index());
        fields.put("term", snapshot.last().term());
        fields.put("time", snapshot.time());
        fields.put("bytes", snapshot.bytes());
        fields.put("sessionBytes", snapshot.sessionBytes());
        fields.put("machineBytes", snapshot.machineBytes());
        fields.put("members", snapshot.members());
        fields.put("firstIndex", firstIndex);
        snapshot.files().ifPresent(files -> {
            fields.put("files", files.count());
            fields.put("fileBytes", files.bytes());
        });
        return fields;
    }

    private static List<ClusterView.Node> answering(ClusterView view, Optional<String> wanted) {
        return wanted.isPresent() ? List.of(LogVerbs.source(view, wanted)) : view.answering();
    }
}
