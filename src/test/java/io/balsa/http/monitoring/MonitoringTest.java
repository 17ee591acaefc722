package io.balsa.http.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import io.balsa.config.NodeConfig;
import io.balsa.node.ConfiguredShards;
import io.balsa.protocol.reply.Alarm;
import io.balsa.shard.ShardMeters;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The alerts and the dashboard in {@code conf/monitoring} use only metrics that a node has. */
final class MonitoringTest {
    private static final Path FOLDER = Path.of("conf/monitoring");
    private static final Pattern METER = Pattern.compile("\\braft_[a-z_]+");

    @ParameterizedTest
    @ValueSource(strings = {"alerts.yml", "grafana-dashboard.json"})
    void everyUsedMetricExists(String file) throws IOException {
        Set<String> told = (MetricsTest.scraped() + scrapedWithShards())
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split("[{ ]", 2)[0])
                .collect(Collectors.toCollection(TreeSet::new));

        assertThat(found(METER, file)).hasSizeGreaterThan(5).isSubsetOf(told);
    }

    private static String scrapedWithShards() {
        NodeConfig node = NodeConfig.of(ConfigFactory.parseString(
                "raft { cluster-id = c, node-id = n, peers.n = \"127.0.0.1:7051\", shards.a.count = 1 }"));
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        ShardMeters _ = new ShardMeters(new ConfiguredShards(node, "").orKeyValues(), registry);
        return registry.scrape();
    }

    @Test
    void noAlertMixesGroupsWhenPrometheusHasRenamedTheirLabel() throws IOException {
        assertThat(found(Pattern.compile("(?:by|on) \\(([^)]*\\bgroup\\b[^)]*)\\)"), "alerts.yml"))
                .isNotEmpty()
                .allMatch(labels -> labels.contains("exported_group"));
    }

    @Test
    void everyAlarmHasAnAlert() throws IOException {
        assertThat(found(Pattern.compile("alarm=\"([a-z-]+)\""), "alerts.yml")).hasSameElementsAs(Alarm.NAMES);
    }

    @Test
    void everyPanelOfTheDashboardHasAQuery() throws IOException {
        JsonNode panels = new ObjectMapper()
                .readTree(FOLDER.resolve("grafana-dashboard.json").toFile())
                .get("panels");

        assertThat(panels)
                .hasSizeGreaterThan(5)
                .allSatisfy(panel -> assertThat(panel.get("targets"))
                        .isNotEmpty()
                        .allSatisfy(target -> assertThat(target.get("expr").asText())
                                .contains("raft_")
                                .contains("cluster=\"$cluster\",group=\"$group\"")));
    }

    private static Set<String> found(Pattern pattern, String file) throws IOException {
        return pattern.matcher(Files.readString(FOLDER.resolve(file)))
                .results()
                .map(MatchResult::group)
                .map(found -> pattern.matcher(found).replaceAll(pattern == METER ? "$0" : "$1"))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
