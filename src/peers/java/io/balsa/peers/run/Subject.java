package io.balsa.peers.run;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What one row of a table measures: a system, or a variant of Balsa.
 *
 * @param distribution the folder with Balsa's {@code bin} and {@code lib}
 * @param options for the JVMs of the nodes
 */
public record Subject(String name, String system, Path jdk, Path distribution, List<String> options) {
    public static final String BALSA = "balsa";

    private static final Path OWN_JDK = Path.of(System.getProperty("java.home"));
    private static final Path OWN_DISTRIBUTION = Path.of(System.getProperty("compare.distribution"));

    public static Subject of(String system) {
        return new Subject(system, system, OWN_JDK, OWN_DISTRIBUTION, List.of());
    }

    /** Each word of the changes is the folder of a JDK, that of a distribution, or an option of the JVM. */
    public static Subject variant(String name, String changes) {
        List<String> words = new ArrayList<>(List.of(changes.split(" ", -1)));
        words.removeIf(String::isEmpty);
        Path jdk = takeFolder(words, "bin/java").orElse(OWN_JDK);
        return new Subject(name, BALSA, jdk, takeFolder(words, "bin/node.sh").orElse(OWN_DISTRIBUTION), words);
    }

    private static Optional<Path> takeFolder(List<String> words, String file) {
        Optional<String> found =
                words.stream().filter(word -> Files.exists(Path.of(word, file))).findFirst();
        found.ifPresent(words::remove);
        return found.map(folder -> Path.of(folder).toAbsolutePath());
    }

    /** Returns the command for a JVM of this system. All systems get the same heap and collector. */
    public ProcessBuilder java(Class<?> main, String... arguments) {
        return java(classPath(), main.getName(), arguments);
    }

    public ProcessBuilder java(String classPath, String main, String... arguments) {
        List<String> command = new ArrayList<>(List.of(jdk.resolve("bin/java").toString()));
        command.addAll(List.of("-Xms512m", "-Xmx2g", "-XX:+UseG1GC", "-Djava.net.preferIPv4Stack=true"));
        command.addAll(List.of("-Duser.home=" + Child.FOLDER, "-Djava.io.tmpdir=" + Child.FOLDER));
        command.addAll(List.of("-Dcompare.folder=" + Child.FOLDER, "-Dcompare.distribution=" + distribution));
        command.addAll(options);
        command.addAll(List.of("-cp", classPath, main));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command);
    }

    /** Leaves out Balsa's classes of this build, which would mix with those of another distribution. */
    private String classPath() {
        String own = System.getProperty("java.class.path");
        return system.equals(BALSA)
                ? distribution.resolve("lib") + "/*:" + own.replaceAll(":[^:]*/(core|server)/classes(?=:|$)", "")
                : own;
    }
}
