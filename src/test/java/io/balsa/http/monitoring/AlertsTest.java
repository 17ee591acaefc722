package io.balsa.http.monitoring;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Prometheus itself checks the alerts and tries them on healthy and failing clusters. */
@Tag("long")
final class AlertsTest {
    @TempDir
    private Path folder;

    @Test
    void prometheusAcceptsTheAlerts() throws Exception {
        Promtool.run(folder, "check", "rules", "conf/monitoring/alerts.yml");
    }

    @Test
    void alertsFireOnlyWhenTheyShould() throws Exception {
        Promtool.run(folder, "test", "rules", "src/test/promtool/alerts.yml");
        Promtool.run(folder, "test", "rules", "src/test/promtool/long-outage.yml");
    }
}
