package io.balsa.http.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Prometheus runs each query of the dashboard on the series of a node. It has its defaults: it scrapes once a minute,
 * adds {@code job} and {@code instance}, and renames a label of the node that the target has too.
 */
@Tag("long")
final class GrafanaTest {
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"([^\"]*)\"");
    private static final Pattern VARIABLE = Pattern.compile("\\$(\\w+)");
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"", "cluster=\"prod\"", "cluster=\"prod\",group=\"canary\""})
    void everyQueryHasDataOfOneGroupOnly(String ofTarget) throws Exception {
        JsonNode dashboard =
                JSON.readTree(Path.of("conf/monitoring/grafana-dashboard.json").toFile());
        Map<String, String> chosen = stored("{cluster=\"c\",group=\"main\"}", ofTarget);
        chosen.keySet().retainAll(dashboard.at("/templating/list").findValuesAsText("name"));
        List<Object> checks = new ArrayList<>();
        for (String query : dashboard.findValuesAsText("expr")) {
            String filled = VARIABLE.matcher(query).replaceAll(name -> chosen.getOrDefault(name.group(1), ""));
            checks.add(isTrue("count((" + filled + ") >= 0) > bool 0"));
            checks.add(isTrue("absent(count((" + filled + ") > 1e6))"));
        }
        assertThat(checks).hasSizeGreaterThan(20);

        Promtool.run(folder, "test", "rules", write(series(ofTarget), checks).toString());
    }

    /** The time lies between two scrapes. */
    private static Object isTrue(String expression) {
        Map<String, Object> one = Map.of("labels", "{}", "value", 1);
        return Map.of("expr", expression, "eval_time", "12m30s", "exp_samples", List.of(one));
    }

    /** The series of another cluster and of a shard have huge values, which no query may show. */
    private static List<Object> series(String ofTarget) {
        List<Object> series = new ArrayList<>();
        MetricsTest.scraped().lines().filter(line -> line.startsWith("raft_")).forEach(sample -> {
            String own = sample.replace("outcome=\"ok\"", "outcome=\"unavailable\"");
            series.add(input(own, ofTarget, "1+1x15"));
            series.add(input(own.replace("cluster=\"c\"", "cluster=\"other\""), ofTarget, "1e12+1e12x15"));
            series.add(input(own.replace("group=\"main\"", "group=\"lots-0\""), ofTarget, "1e12+1e12x15"));
        });
        return series;
    }

    private static Object input(String sample, String ofTarget, String values) {
        String labels = stored(sample, ofTarget).entrySet().stream()
                .map(label -> label.getKey() + "=\"" + label.getValue() + "\"")
                .collect(Collectors.joining(",", "{", "}"));
        return Map.of("series", sample.split("[{ ]", 2)[0] + labels, "values", values);
    }

    /** Returns the labels with which Prometheus stores a sample. */
    private static Map<String, String> stored(String sample, String ofTarget) {
        Map<String, String> labels = new LinkedHashMap<>();
        Matcher label = LABEL.matcher("job=\"balsa\",instance=\"node-1:8051\"," + ofTarget + sample);
        while (label.find()) {
            labels.put((labels.containsKey(label.group(1)) ? "exported_" : "") + label.group(1), label.group(2));
        }
        return labels;
    }

    /** JSON is YAML too. */
    private Path write(List<Object> series, List<Object> checks) throws IOException {
        Path file = folder.resolve("dashboard.yml");
        Map<String, Object> test = Map.of("interval", "1m", "input_series", series, "promql_expr_test", checks);
        JSON.writeValue(file.toFile(), Map.of("tests", List.of(test)));
        return file;
    }
}
