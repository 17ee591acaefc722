package io.balsa.peers.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What one row of a table measures: a system, or a variant of Balsa.
 *
 * @param distribution the folder with Balsa's {@code bin} and {@code lib}
 * @param options for the JVMs of the nodes
 */
public record Subject(String name, String system, Path jdk, Path distribution, List<String> options) {
    public static final String BALSA = "balsa";

    private static final Path OWN_JDK = Path.of(System.getProperty("java.home"));
    private static final Path OWN_DISTRIBUTION = Path.of(System.getProperty("bench.distribution"));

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

    /** Returns the same system under another name. The options of a variant override the given ones. */
    public Subject with(String otherName, String... defaults) {
        return new Subject(
                otherName,
                system,
                jdk,
                distribution,
                Stream.concat(Stream.of(defaults), options.stream()).toList());
    }

    /** Returns the command for a script of the distribution. */
    public ProcessBuilder script(String file, String... arguments) {
        ProcessBuilder command = new ProcessBuilder(distribution.resolve(file).toString());
        command.command().addAll(List.of(arguments));
        command.environment().put("JAVA_HOME", jdk.toString());
        command.environment().put("NODE_JAVA_OPTS", "-Xmx2g " + String.join(" ", options));
        return command;
    }

    /** Makes the class archives, as an operator does once. */
    public void prepare() throws IOException, InterruptedException {
        new Child("bin/cds.sh", script("bin/cds.sh", "--if-missing")).awaitSuccess();
    }

    /** Returns the command for a node with the options of {@code bin/node.sh}, and the state machines of this tool. */
    ProcessBuilder node(Class<?> main, String conf) {
        String classes = System.getProperty("java.class.path").split(":", 2)[0];
        return with(name, "@" + distribution.resolve("bin/jvm-node.options"))
                .java(distribution.resolve("lib") + "/*:" + classes, main.getName(), conf);
    }

    /** Returns the command for a program of {@code src/peers/application}, which has another version of Pekko. */
    public ProcessBuilder application(String main, String... arguments) throws IOException {
        try (Stream<Path> jars = Files.list(distribution.resolve("lib"))) {
            String classPath = jars.filter(jar -> jar.getFileName().toString().matches("(?!pekko-).*\\.jar"))
                    .map(jar -> jar + ":")
                    .sorted()
                    .collect(Collectors.joining("", "", System.getProperty("bench.application")));
            return java(classPath, main, arguments);
        }
    }

    /** Returns the command for a JVM of this system. All systems get the same heap and collector. */
    public ProcessBuilder java(Class<?> main, String... arguments) {
        return java(classPath(), main.getName(), arguments);
    }

    private ProcessBuilder java(String classPath, String main, String... arguments) {
        List<String> command = new ArrayList<>(List.of(jdk.resolve("bin/java").toString()));
        command.addAll(List.of("-Xms512m", "-Xmx2g", "-XX:+UseG1GC", "-Djava.net.preferIPv4Stack=true"));
        command.addAll(List.of("-Duser.home=" + Child.FOLDER, "-Djava.io.tmpdir=" + Child.FOLDER));
        command.addAll(List.of("-Dbench.folder=" + Child.FOLDER, "-Dbench.distribution=" + distribution));
        command.addAll(options);
        command.addAll(List.of("-cp", classPath, main));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command);
    }

    /** Leaves out Balsa's classes of this build, which would mix with those of another distribution. */
    private String classPath() {
        String own = System.getProperty("java.class.path");
        return system.equals(BALSA)
                ? distribution.resolve("lib") + "/*:"
                        + own.replaceAll(":[^:]*/(target/(?!peers)[^:/]*/classes|balsa-core-[^:/]*)(?=:|$)", "")
                : own;
    }
}
