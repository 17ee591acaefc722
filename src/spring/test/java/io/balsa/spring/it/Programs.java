package io.balsa.spring.it;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.loader.tools.Library;
import org.springframework.boot.loader.tools.LibraryScope;
import org.springframework.boot.loader.tools.Repackager;

/** Builds applications from the class path of the tests, and runs them as processes in one folder. */
final class Programs implements AutoCloseable {
    /** The parts of the class path that no application has. The core's published POM does not name the client. */
    private static final String OF_TESTS = "junit|opentest4j|assertj|byte-buddy|surefire|spring-test|spring-boot-test"
            + "|loader-tools|testkit|^server/|^\\d[^/]*/balsa-\\d|pekko-http|jline|picocli|balsa-client-|^client/";

    /** Libraries that the starter uses only if they are there. */
    static final String OPTIONAL =
            "spring-integration|reactor|tomcat|spring-web|spring-boot-(web|servlet|http|health)|actuator"
                    + "|micrometer-(core|registry|metrics|jakarta)|spring-boot-micrometer|prometheus"
                    + "|jackson-(databind|core)-3|spring-boot-jackson";

    private final Path folder;
    private final List<Process> processes = new CopyOnWriteArrayList<>();

    Programs(Path folder) {
        this.folder = folder;
    }

    /** Returns the libraries of an application, without those whose folder and name have a match of the pattern. */
    static List<Path> libraries(String without) {
        Pattern unwanted = Pattern.compile(OF_TESTS + "|" + without);
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(Path::of)
                .filter(entry -> entry.getNameCount() > 1 && !entry.equals(testClasses()))
                .filter(entry -> !unwanted.matcher(entry.getParent().getFileName() + "/" + entry.getFileName())
                        .find())
                .toList();
    }

    static Path testClasses() {
        return Path.of(Programs.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .getPath());
    }

    /** Packs the package of a main class with these libraries, as Boot's Maven plugin does. */
    Path executableJar(Class<?> main, List<Path> libraries) throws IOException {
        Path jar = pack(testClasses(), main.getPackageName().replace('.', '/'), "application.jar");
        List<Library> packed = new ArrayList<>();
        for (Path library : libraries) {
            Path file = Files.isDirectory(library) ? pack(library, "", "classes-" + packed.size() + ".jar") : library;
            packed.add(new Library(file.toFile(), LibraryScope.COMPILE));
        }
        Repackager repackager = new Repackager(jar.toFile());
        repackager.setMainClass(main.getName());
        repackager.repackage(callback -> {
            for (Library library : packed) {
                callback.library(library);
            }
        });
        return jar;
    }

    private Path pack(Path classes, String part, String name) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(folder.resolve(name)), manifest);
                Stream<Path> files = Files.walk(classes.resolve(part))) {
            for (Path file : files.filter(file -> !file.equals(classes)).toList()) {
                boolean directory = Files.isDirectory(file);
                jar.putNextEntry(new JarEntry(classes.relativize(file) + (directory ? "/" : "")));
                jar.write(directory ? new byte[0] : Files.readAllBytes(file));
            }
        }
        return folder.resolve(name);
    }

    /**
     * Starts a JVM. Its output is appended to {@link #output} of this name.
     *
     * @param launch the arguments of {@code java}
     * @param properties for Spring, as {@code name=value}
     */
    Process start(String name, Map<String, String> variables, List<String> launch, String... properties)
            throws IOException {
        List<String> command = java(launch);
        Stream.of(properties).map(property -> "--" + property).forEach(command::add);
        return start(name, command, variables);
    }

    /** Starts a command through another one, such as {@code unshare}. */
    Process run(String name, List<String> through, List<String> command) throws IOException {
        return start(name, Stream.concat(through.stream(), command.stream()).toList(), Map.of());
    }

    /** Returns the command for a JVM with these arguments. The caller may add more. */
    static List<String> java(List<String> launch) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:MetaspaceSize=96m",
                "-XX:C1MaxInlineSize=10",
                "-XX:C1MaxInlineLevel=2",
                "-XX:TieredStopAtLevel=1"));
        command.addAll(launch);
        return command;
    }

    private Process start(String name, List<String> command, Map<String, String> variables) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        folder.resolve(name + ".log").toFile()));
        builder.environment().putAll(variables);
        Process process = builder.start();
        processes.add(process);
        return process;
    }

    String output(String name) throws IOException {
        return Files.readString(folder.resolve(name + ".log"));
    }

    @Override
    public void close() {
        // The id of a process that has ended may belong to another one by now, for which onExit would wait.
        processes.stream()
                .filter(Process::isAlive)
                .map(process -> process.destroyForcibly().onExit().orTimeout(1, TimeUnit.MINUTES))
                .forEach(CompletableFuture::join);
    }
}
