package io.balsa.spring;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.platform.lookup.Addresses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.FileSystemUtils;

/**
 * A cluster of one node, on a free port and in a new folder. So any number of them can run at the same time, as the
 * cached contexts of tests do, and a changed state machine never meets the log of the one before it. Its port serves
 * only tools that can read the secret in that folder, unless the application has asked for HTTP on this host.
 */
final class DevelopmentCluster {
    private static final Logger LOG = LoggerFactory.getLogger(BalsaAutoConfiguration.class);
    private static final String HOST = "127.0.0.1";

    private final Path folder = Path.of(System.getProperty("java.io.tmpdir"), "balsa-dev-" + UUID.randomUUID());
    private final Path secret = folder.resolve("tools.secret");
    private final String address = HOST + ":" + Addresses.freeLoopbackPort();

    /** Returns the settings of the application, without those that belong to its real cluster. */
    Config settings(Config ofApplication) {
        Config rest = ofApplication
                .withoutPath("raft.tls")
                .withoutPath("raft.client.endpoints")
                .withoutPath("pekko.remote");
        for (String path : BalsaProperties.IDENTITY) {
            rest = rest.withoutPath(path);
        }
        Map<String, String> own = Map.of(
                "raft.cluster-id",
                "dev",
                "raft.node-id",
                "dev",
                "raft.peers.dev",
                address,
                "raft.tls.secret-file",
                asksForHttp(rest) ? "" : createSecret(),
                "raft.data-dir",
                folder.toString(),
                "raft.membership.listen-before-founding",
                "off",
                "raft.development",
                "on",
                "raft.warmup",
                "off");
        return rest.withFallback(ConfigFactory.parseMap(own, "the development node"));
    }

    private static boolean asksForHttp(Config settings) {
        return settings.hasPath("raft.http.embedded") && settings.getBoolean("raft.http.embedded");
    }

    private String createSecret() {
        try {
            Raft.createSecretIfMissing(secret);
            return secret.toString();
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot write " + secret + "; make java.io.tmpdir writable", failed);
        }
    }

    void announce() {
        LOG.warn(
                "Balsa runs a single node for development. Its locks and elections exclude no other process, and its"
                        + " data ends with this application. Tools reach it with --endpoints {}{}. For a"
                        + " cluster, set balsa.cluster-id with balsa.peers or balsa.discovery, or set"
                        + " balsa.client.endpoints",
                address,
                Files.exists(secret) ? " --secret-file " + secret : "");
    }

    void deleteData() {
        FileSystemUtils.deleteRecursively(folder.toFile());
    }
}
