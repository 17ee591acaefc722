package io.balsa.it.cluster;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.junit.jupiter.api.Assertions.assertAll;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.it.fixture.Ports;
import io.balsa.released.Release;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A program that was compiled for a release runs on this build, and finds all that it stored with that release: six
 * shards, a state on disk, and pending timers, stashed commands, sessions and events, in snapshots and in logs.
 *
 * <p>The assertions are in {@code auction.Released}, whose source is in {@code auction.jar}. Outgoing connections can
 * take the ports in the data, so the nodes move to reserved ones. The data of 1.2.0 has timers for dates on 4 January
 * 2027, which fire only if the host's clock has passed them.
 */
final class ReleasedShardsIT {
    private static final List<String> IDS = List.of("node-1", "node-2", "node-3");

    private final ClassLoader testClasses = Thread.currentThread().getContextClassLoader();
    private final List<Raft> nodes = new ArrayList<>();
    private final List<Integer> httpPorts = Ports.free(IDS.size());

    @TempDir
    private Path folder;

    @AutoClose
    private URLClassLoader programClasses;

    @AfterEach
    void stop() {
        Thread.currentThread().setContextClassLoader(testClasses);
        assertAll(nodes.stream().map(node -> node::close));
    }

    static List<Release> releases() {
        return Release.all().stream()
                .filter(release -> Files.exists(release.file("auction.zip")))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void shardsOpenWithTheirStateTimersStashAndEvents(Release release) throws Exception {
        release.unpack("auction.zip", folder);
        URL[] jar = {release.file("auction.jar").toUri().toURL()};
        programClasses = new URLClassLoader(jar, testClasses);
        Thread.currentThread().setContextClassLoader(programClasses);
        Class<?> program = programClasses.loadClass("auction.Released");
        Method check = program.getMethod("check", Raft.class, String.class);

        startNodes(program.getMethod("start", Path.class, String.class, Config.class));

        assertThatNoException()
                .isThrownBy(() -> check.invoke(null, nodes.get(0), "http://127.0.0.1:" + httpPorts.get(1)));
    }

    private void startNodes(Method start) throws ReflectiveOperationException {
        Map<String, Object> settings = new HashMap<>();
        IDS.forEach(id -> settings.put("raft.peers." + id, "127.0.0.1:" + Ports.free()));
        for (String id : IDS) {
            settings.put("raft.http.port", httpPorts.get(IDS.indexOf(id)));
            nodes.add((Raft) start.invoke(null, folder.resolve("auction"), id, ConfigFactory.parseMap(settings)));
        }
    }
}
