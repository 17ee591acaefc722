package io.balsa.it;

import io.balsa.model.FormatLevel;
import io.balsa.released.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A version of Balsa for nodes and clients.
 *
 * @param home its distribution
 * @param settings only for nodes of this version
 */
record Version(String name, Path home, String settings) {
    static final Version TODAY = new Version("today", Shell.HOME, "");

    /**
     * Returns this build, with a setting that keeps the cluster from formats that the release does not read, so that
     * its nodes can return.
     */
    static Version todayHeldBackFor(Release release) {
        return new Version("today, held back", Shell.HOME, "raft.format-level = " + release.formatLevel() + "\n");
    }

    /** Returns a released version: the distribution of this build with the released classes, and their names. */
    static Version of(Release release, Path folder) throws IOException {
        Path home = folder.resolve(release.toString());
        try (Stream<Path> files = Files.walk(Shell.HOME)) {
            for (Path file : files.filter(Version::isShared).toList()) {
                Path copy = home.resolve(Shell.HOME.relativize(file).toString());
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy, StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        for (Path jar : release.jars()) {
            String name = jar.getFileName().toString().replace(".jar", "-" + release + ".jar");
            Files.copy(jar, home.resolve("lib").resolve(name));
        }
        if (release.formatLevel() == FormatLevel.FIRST) {
            Path client = home.resolve("bin/client.sh");
            Files.writeString(client, Files.readString(client).replace("cli.ClientMain", "cli.Client"));
        }
        return new Version(release.toString(), home, "");
    }

    private static boolean isShared(Path file) {
        return Files.isRegularFile(file) && !file.getFileName().toString().matches("balsa-.*\\.jar|.*\\.jsa");
    }

    /** Starts nodes of this version, with the data that they have. */
    void start(NodeProcesses nodes, List<String> ids) throws IOException {
        nodes.runFrom(home, Map.of());
        for (String id : ids) {
            nodes.configure(id, "include \"cluster.conf\"\nraft.node-id = \"" + id + "\"\n" + settings);
            nodes.start(id);
        }
    }

    /** Runs verbs, one on each line, with a client of this version. */
    Shell.Result ask(NodeProcesses nodes, String verbs) throws IOException, InterruptedException {
        Path script = Files.writeString(nodes.conf().resolveSibling("verbs"), verbs);
        String client = home.resolve("bin/client.sh").toString();
        return Shell.run(
                "sh",
                "-c",
                "exec \"$0\" --config \"$1\" <\"$2\"",
                client,
                nodes.conf().toString(),
                script.toString());
    }

    @Override
    public String toString() {
        return name;
    }
}
