package io.balsa.http.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.ScriptedMembers;
import io.balsa.measure.Measures;
import io.balsa.model.EffectReport;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Rpc;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply.Peer;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.StoreStatus;
import io.balsa.shard.LocalShards;
import io.balsa.shard.NodeShards;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.sim.server.SimSettings;
import io.balsa.sim.server.Tuning;
import io.balsa.site.ApiList;
import io.balsa.trace.RaftEvent;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.hawkular.agent.prometheus.text.TextPrometheusMetricsProcessor;
import org.hawkular.agent.prometheus.types.MetricFamily;
import org.hawkular.agent.prometheus.walkers.CollectorPrometheusMetricsWalker;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The metrics have the values that their descriptions promise, and {@code metrics.md} lists them all. */
final class MetricsTest {
    private static final Path PAGE = Path.of("src/site/markdown/metrics.md");
    private static final Pattern FAMILY = Pattern.compile("# HELP (raft_\\S+) (.*)\n# TYPE \\S+ (\\S+)\n");
    private static final Pattern SAMPLE =
            Pattern.compile("[a-z_:][a-zA-Z0-9_:]*(\\{[a-z_]+=\"[^\"\\n]*\"(,[a-z_]+=\"[^\"\\n]*\")*})? \\S+");

    private static final Pattern LABEL = Pattern.compile("([a-z_]+)=\"[^\"]*\"");
    private static final Set<String> GIVEN =
            Set.of("cluster", "group", "peer", "le", "method", "route", "machine", "reader");

    private final NodeMeters meters = new NodeMeters(new Target("c", "main"), () -> false);

    private final Measures measures = new Measures();

    @BeforeEach
    void fill() {
        meters.pendingBytes(() -> 100);
        meters.streams(() -> 2);
        meters.waiting(() -> 1);
        meters.tunnels(() -> 1);
        measures.effects(List.of(new EffectReport(
                "q",
                OptionalLong.empty(),
                new EffectReport.OfTimers(-1500, false, List.of()),
                new EffectReport.OfStash(2, 3, false),
                new EffectReport.OfEvents(4, List.of(new EffectReport.OfReader("mail", 5, 6000, 0, ""))))));
        meters.measures(
                measures,
                new LocalShards(
                        SimSettings.usual(Tuning.ORDINARY)
                                .of(NodeId.of("n"), SimEnvironment.configuration(List.of(NodeId.of("n")))),
                        NodeShards.NONE));
        meters.answered("main", "GET", "/alive", "ok", Duration.ofMillis(3));
    }

    @Test
    void thePageListsEveryMeterAndNoOther() throws IOException {
        String scraped = meters.scrape(status("Leader", 90));
        List<String> rows = new ArrayList<>();
        Matcher family = FAMILY.matcher(scraped);
        while (family.find()) {
            String labels = labels(scraped, family.group(1));
            rows.add("| `%s` | %s | %s | %s |".formatted(family.group(1), family.group(3), labels, family.group(2)));
        }

        assertThat(rows).hasSizeGreaterThan(25);
        assertThat(Files.readAllLines(PAGE).stream().filter(line -> line.matches("\\| `raft_[a-z_]+` .*")))
                .containsExactlyInAnyOrderElementsOf(rows);
    }

    /**
     * Returns a line for each metric and for each of its labels, with the value of the label if only the node defines
     * it.
     */
    @Test
    void namesAndLabelsAreKept() throws IOException {
        Set<String> lines = new TreeSet<>();
        scraped().lines().filter(line -> line.startsWith("raft_")).forEach(sample -> {
            String name = sample.split("[{ ]", 2)[0];
            lines.add(name);
            LABEL.matcher(sample)
                    .results()
                    .forEach(label ->
                            lines.add(name + " " + (GIVEN.contains(label.group(1)) ? label.group(1) : label.group())));
        });

        ApiList.compare("metrics.txt", lines);
    }

    /** Returns the labels of a metric, without the cluster and the group, which every metric has. */
    private static String labels(String scraped, String family) {
        TreeSet<String> labels = new TreeSet<>();
        scraped.lines().filter(line -> line.startsWith(family)).forEach(line -> {
            Matcher label = Pattern.compile("([a-z_]+)=\"").matcher(line);
            label.results().map(found -> found.group(1)).forEach(labels::add);
        });
        assertThat(labels).as(family).contains("cluster", "group");
        labels.removeAll(List.of("cluster", "group", "le"));
        return String.join(", ", labels);
    }

    @Test
    void everyLineIsWellFormed() {
        assertThat(meters.scrape(status("Leader", 90)).lines())
                .hasSizeGreaterThan(100)
                .filteredOn(line -> !line.startsWith("#"))
                .allSatisfy(line -> assertThat(line).matches(SAMPLE));
    }

    /** An independent parser finds every metric that the text announces, with its samples. */
    @Test
    void aParserReadsAllOfIt() {
        String scraped = scraped();
        CollectorPrometheusMetricsWalker found = new CollectorPrometheusMetricsWalker();
        byte[] bytes = scraped.getBytes(StandardCharsets.UTF_8);
        new TextPrometheusMetricsProcessor(new ByteArrayInputStream(bytes), found).walk();

        List<String> announced =
                FAMILY.matcher(scraped).results().map(family -> family.group(1)).toList();
        assertThat(found.getAllMetricFamilies())
                .extracting(MetricFamily::getName)
                .containsOnlyOnceElementsOf(announced);
        for (MetricFamily family : found.getAllMetricFamilies()) {
            assertThat(family.getMetrics()).as(family.getName()).hasSize(series(scraped, family.getName()));
        }
    }

    /** Returns the number of different label sets of a metric, without those of buckets. */
    private static int series(String scraped, String family) {
        Pattern sample = Pattern.compile(family + "(?:_bucket|_sum|_count)?\\{(.*?)(?:,le=\"[^\"]*\")?} .*");
        return (int) scraped.lines()
                .map(sample::matcher)
                .filter(Matcher::matches)
                .map(line -> line.group(1))
                .distinct()
                .count();
    }

    @Test
    void statusValuesAreReadAtEachScrape() {
        assertThat(meters.scrape(status("Leader", 90)))
                .contains("raft_applied_index{cluster=\"c\",group=\"main\"} 90.0")
                .contains("raft_apply_lag_entries{cluster=\"c\",group=\"main\"} 5.0")
                .contains("raft_uncommitted_entries{cluster=\"c\",group=\"main\"} 5.0")
                .contains("raft_role{cluster=\"c\",group=\"main\",role=\"leader\"} 1.0")
                .contains("raft_peer_in_flight_bytes{cluster=\"c\",group=\"main\",peer=\"n2\"} 4096.0")
                .contains("raft_peer_lag_entries{cluster=\"c\",group=\"main\",peer=\"n2\"} 20.0");
        assertThat(meters.scrape(status("Follower", 95)))
                .contains("raft_applied_index{cluster=\"c\",group=\"main\"} 95.0")
                .contains("raft_role{cluster=\"c\",group=\"main\",role=\"leader\"} 0.0")
                .contains("raft_peer_last_contact_seconds{cluster=\"c\",group=\"main\",peer=\"n2\"} 0.25")
                .doesNotContain("raft_peer_lag_entries{");
    }

    @Test
    void anAlarmIsOneWhileItIsRaised() {
        String suspended = "raft_alarm{alarm=\"replica-suspended\",cluster=\"c\",group=\"main\"} ";

        assertThat(meters.scrape(ScriptedMembers.status("n1", ScriptedMembers.SUSPENDED)))
                .contains(suspended + "1.0")
                .contains("raft_alarm{alarm=\"poison-command\",cluster=\"c\",group=\"main\"} 0.0")
                .contains("raft_state_used_bytes{cluster=\"c\",group=\"main\"} 1572864.0")
                .contains("raft_state_quota_bytes{cluster=\"c\",group=\"main\"} 8388608.0")
                .contains("raft_sessions{cluster=\"c\",group=\"main\"} 4.0")
                .contains("raft_agreed_index{cluster=\"c\",group=\"main\"} 5.0");
        assertThat(meters.scrape(ScriptedMembers.status("n1"))).contains(suspended + "0.0");
    }

    @Test
    void onlyANodeWithStateOnDiskHasItsMetrics() {
        assertThat(meters.scrape(ScriptedMembers.status("n1"))).doesNotContain("raft_store_");
        assertThat(meters.scrape(status("Leader", 90))
                        .replace("{cluster=\"c\",group=\"main\"}", "")
                        .lines())
                .filteredOn(line -> line.startsWith("raft_store_"))
                .containsExactlyInAnyOrder(
                        "raft_store_used_bytes 1.0",
                        "raft_store_quota_bytes 2.0",
                        "raft_store_key_values 1.0",
                        "raft_store_table_bytes 3.0",
                        "raft_store_memory_bytes 4.0",
                        "raft_store_compaction_bytes 5.0",
                        "raft_store_damages 6.0");
        assertThat(meters.scrape(ScriptedMembers.status("n1"))).doesNotContain("raft_store_");
    }

    @Test
    void readersTheStashAndTimersHaveSeriesWhileTheyExist() {
        assertThat(meters.scrape(status("Leader", 90))
                        .replaceAll("\\{.*machine=\"q\".*}", "")
                        .lines())
                .contains(
                        "raft_timers_overdue_seconds 1.5",
                        "raft_stash_commands 2.0",
                        "raft_stash_reply_bytes 3.0",
                        "raft_events_kept_bytes 4.0",
                        "raft_reader_lag_events 5.0",
                        "raft_reader_lag_seconds 6.0");

        measures.effects(List.of());
        assertThat(meters.scrape(status("Leader", 90))).doesNotContain("machine=");
    }

    /** After a failover the new leader must first hear from each follower. */
    @Test
    void aFollowerThatHasNotAnsweredHasNoLag() {
        assertThat(meters.scrape(status("Leader", 90, 0)))
                .contains("raft_peer_next_index{cluster=\"c\",group=\"main\",peer=\"n2\"}")
                .doesNotContain("raft_peer_lag_entries{", "raft_peer_match_index{");
    }

    @Test
    void countersHaveALabelForEachKind() {
        measures.sent().count(AppendEntries.Request.class);
        measures.sent().count(AppendEntries.Request.class);
        measures.received().count(Rpc.ReadIndex.Response.class);
        measures.refused().count(ClientReply.Reason.NOT_LEADER.name());

        assertThat(meters.scrape(status("Leader", 90)))
                .contains("raft_rpcs_sent_total{cluster=\"c\",group=\"main\",rpc=\"append_entries_request\"} 2.0\n")
                .contains("raft_rpcs_sent_total{cluster=\"c\",group=\"main\",rpc=\"timeout_now\"} 0.0\n")
                .contains("raft_rpcs_received_total{cluster=\"c\",group=\"main\",rpc=\"read_index_response\"} 1.0\n")
                .contains("raft_requests_refused_total{cluster=\"c\",group=\"main\",reason=\"not_leader\"} 1.0\n")
                .contains("raft_requests_refused_total{cluster=\"c\",group=\"main\",reason=\"not_admitted\"} 0.0\n");
    }

    @Test
    void measurementsAreInTheirBuckets() {
        measures.synced(0, Duration.ofMillis(3).toNanos(), 5);
        measures.synced(0, Duration.ofSeconds(20).toNanos(), 5);
        measures.committed(Duration.ofMillis(7).toNanos());
        measures.committedEntries(5);

        assertThat(meters.scrape(status("Leader", 90)))
                .contains("raft_sync_seconds_bucket{cluster=\"c\",group=\"main\",le=\"0.0025\"} 0\n")
                .contains("raft_sync_seconds_bucket{cluster=\"c\",group=\"main\",le=\"0.005\"} 1\n")
                .contains("raft_sync_seconds_bucket{cluster=\"c\",group=\"main\",le=\"10.0\"} 1\n")
                .contains("raft_sync_seconds_bucket{cluster=\"c\",group=\"main\",le=\"+Inf\"} 2\n")
                .contains("raft_sync_seconds_sum{cluster=\"c\",group=\"main\"} 20.003\n")
                .contains("raft_sync_entries_bucket{cluster=\"c\",group=\"main\",le=\"8.0\"} 2\n")
                .contains("raft_commit_seconds_count{cluster=\"c\",group=\"main\"} 1\n")
                .contains("raft_entries_committed_total{cluster=\"c\",group=\"main\"} 5.0\n");
    }

    @Test
    void eventsAreCounted() {
        NodeId n1 = NodeId.of("n1");
        meters.hear(new RaftEvent.ElectionStarted(n1, 8, "silence"));
        meters.hear(new RaftEvent.ElectionWon(n1, 8, "votes"));
        meters.hear(new RaftEvent.SnapshotTaken(n1, 8, new EntryId(5, 2), 4096));
        meters.hear(new RaftEvent.SnapshotTaken(n1, 8, new EntryId(6, 2), 5000));
        meters.hear(new RaftEvent.CommitAdvanced(n1, 8, new EntryId(6, 2)));

        assertThat(meters.scrape(status("Leader", 90)))
                .contains("raft_elections_total{cluster=\"c\",group=\"main\",outcome=\"won\"} 1.0")
                .contains("raft_elections_total{cluster=\"c\",group=\"main\",outcome=\"lost\"} 0.0")
                .contains("raft_snapshots_total{cluster=\"c\",group=\"main\",kind=\"taken\"} 2.0")
                .contains("raft_snapshot_size_bytes{cluster=\"c\",group=\"main\"} 5000.0");
    }

    /** Returns the metrics of a leader. */
    static String scraped() {
        MetricsTest test = new MetricsTest();
        test.fill();
        return test.meters.scrape(status("Leader", 90));
    }

    private static Status status(String role, long applied) {
        return status(role, applied, 80);
    }

    private static Status status(String role, long applied, long match) {
        Peer self = new Peer("n1", "a", true, false, 101, 100, 0, 0, "self");
        Peer peer = new Peer("n2", "b", true, false, 81, match, 250, 4096, "replicating");
        return new Status(
                1,
                "c",
                "main",
                "n1",
                role,
                7,
                Optional.empty(),
                Optional.of("n1"),
                true,
                new EntryId(100, 7),
                new EntryId(100, 7),
                95,
                applied,
                1,
                0,
                "id",
                List.of(self, peer),
                Optional.empty(),
                Optional.of(ScriptedMembers.storing(new StoreStatus(1, 2, true, false, 3, 4, 5, 6))));
    }
}
