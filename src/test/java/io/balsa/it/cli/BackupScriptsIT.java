package io.balsa.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.Shell;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups of a running node in the pipelines of a real shell. */
@Tag("slow-3")
final class BackupScriptsIT {
    @TempDir
    private Path folder;

    private Nodes nodes;

    @BeforeEach
    void start() throws Exception {
        nodes = Nodes.started(folder, 1, Map.of());
        for (int i = 0; i < 4; i++) { // more than a pipe holds
            nodes.put(1, "/api/v1/kv/k" + i, "v".repeat(500_000));
        }
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    /** The JVM warns of large pages on a machine that has none. */
    @Test
    void bothKindsOfClientWriteIntoPipesAndOnlyAWholeBackupIsASuccess() throws Exception {
        Shell.Result result = bash("""
                JAVA_OPTS="-XX:+UseLargePages -Xlog:gc" client backup save - --endpoints $ARTERY | gzip > shop.gz
                client backup restore <(gzip -dc shop.gz) --data new --node node-1 --new-cluster-id new \\
                    --peers node-1=127.0.0.1:7061
                client backup save /dev/stdout --endpoints $HTTP | client backup inspect /dev/stdin
                client backup save /dev/fd/3 --endpoints $HTTP 3>&1 | client backup inspect -
                client backup save >(head -c 10 > /dev/null) --endpoints $HTTP || echo "code $?"
                """);

        assertThat(result.code()).as(result.err()).isZero();
        assertThat(result.text()).containsSubsequence("restored", "intact", "intact", "code 8");
    }

    private Shell.Result bash(String script) throws Exception {
        Map<String, String> environment = Map.of(
                "CLIENT", Shell.HOME.resolve("bin/client.sh").toString(),
                "FOLDER", folder.toString(),
                "ARTERY", nodes.endpoint(1),
                "HTTP", nodes.url(1));
        String start = "set -eo pipefail; cd \"$FOLDER\"; client() { \"$CLIENT\" \"$@\"; }\n";
        return Shell.run(environment, "bash", "-c", start + script);
    }
}
