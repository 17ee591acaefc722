package io.balsa.it.platform;

import static org.junit.jupiter.api.Assumptions.abort;

import io.balsa.it.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A Windows in one folder, with the JDK that {@code .ci/install} has fetched. Where Wine does not run that JDK,
 * tests are skipped; with {@code -Dbalsa.windows=required} they fail instead.
 */
final class Wine {
    private static final Path FETCHED = Path.of("target/windows-jdk");
    private static final Path JDK = FETCHED.resolve("Library/lib/jvm");
    private static final List<String> CPP_RUNTIME = List.of("msvcp140", "vcruntime140", "vcruntime140_1");

    private final Path folder;
    private final Map<String, String> environment;
    private boolean started;

    Wine(Path folder) {
        this.folder = folder;
        this.environment = Map.of(
                "WINEPREFIX", folder.resolve("wine").toString(),
                "WINEDEBUG", "-all",
                // Without these, Wine would offer to download .NET and a browser, and write into the user's menu.
                "WINEDLLOVERRIDES", "mscoree=;mshtml=;winemenubuilder.exe=",
                "LC_ALL", "C.UTF-8",
                "JAVA_HOME", path(JDK),
                "JAVA_OPTS", "-XX:TieredStopAtLevel=1 -Xmx256m -Draft.client.timeout=1m -Draft.warmup=off");
    }

    /** Returns the name of a file of Linux for programs of Windows. */
    static String path(Path file) {
        return "Z:" + file.toAbsolutePath().toString().replace('/', '\\');
    }

    static String java() {
        return path(JDK.resolve("bin/java.exe"));
    }

    /** Starts Windows, and keeps it running between programs until {@link #stop}. */
    void boot() throws IOException, InterruptedException {
        try {
            if (!Files.isDirectory(JDK)) {
                throw new IOException("there is no JDK for Windows in " + JDK);
            }
            Files.createDirectories(folder.resolve("wine"));
            Shell.run(environment, "wineserver", "--persistent=600");
            started = true;
            Shell.Result version = run(java(), "-version");
            if (version.code() != 0) {
                throw new IOException("Wine does not run Java: " + version.err());
            }
        } catch (IOException | AssertionError unusable) {
            if (System.getProperty("balsa.windows", "").equals("required")) {
                throw unusable;
            }
            abort("skipped, there is no Windows: " + unusable.getMessage());
        }
    }

    /** Installs Microsoft's C++ runtime. With that of Wine 8, RocksDB never returns from closing a database. */
    void installCppRuntime() throws IOException, InterruptedException {
        Path system = folder.resolve("wine/drive_c/windows/system32");
        for (String name : CPP_RUNTIME) {
            Files.copy(
                    FETCHED.resolve(name + ".dll"), system.resolve(name + ".dll"), StandardCopyOption.REPLACE_EXISTING);
            run("reg", "add", "HKCU\\Software\\Wine\\DllOverrides", "/v", name, "/d", "native", "/f");
        }
    }

    Shell.Result run(String... line) throws IOException, InterruptedException {
        return Shell.run(environment, wine(line));
    }

    /** Starts a program, which runs until {@link #stop} at most. */
    Process start(Path output, String... line) throws IOException {
        return Shell.builder(environment, wine(line))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    private String[] wine(String... line) {
        return Stream.concat(Stream.of("env", "-C", folder.toString(), "-u", "DISPLAY", "wine"), Stream.of(line))
                .toArray(String[]::new);
    }

    /** Ends all programs of this Windows, and those of no other. */
    void stop() throws IOException, InterruptedException {
        if (started) {
            Shell.run(environment, "wineserver", "--kill");
            Shell.run(environment, "wineserver", "--wait");
            Shell.run("rm", "-rf", folder.resolve("wine").toString()); // JUnit would warn of each of its links
        }
    }
}
