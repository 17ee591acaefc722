package io.balsa.sim.replay;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.storage.Folders;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.lang.management.ManagementFactory;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/** The process of {@link SecondJvmMain}, as the first JVM sees it. Any thread may close it. */
final class SecondJvm implements AutoCloseable {
    private static final String INHERITED_OPTIONS =
            "(-ea|-enableassertions|--enable-preview|--add-opens=|--add-exports=).*";
    private static final int MOST_OUTPUT = 2000;

    private final Path folder;
    private final Process process;
    private final Writer requests;
    private final BufferedReader answers;

    /** @param loader has loaded the user's classes */
    SecondJvm(ClassLoader loader) throws IOException {
        folder = Files.createTempDirectory("balsa-simulation");
        try {
            ProcessBuilder builder = new ProcessBuilder(command(loader)).redirectErrorStream(true);
            // They may name a debugger's port, which is taken.
            builder.environment().keySet().removeAll(Set.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
            process = builder.start();
        } catch (IOException e) {
            deleteFolder();
            throw e;
        }
        requests = process.outputWriter(ISO_8859_1);
        answers = process.inputReader(ISO_8859_1);
    }

    private List<String> command(ClassLoader loader) throws IOException {
        Path jar = writeJar(loader);
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.matches(INHERITED_OPTIONS))
                .forEach(command::add);
        command.addAll(List.of("-XX:+IgnoreUnrecognizedVMOptions", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
        command.add("-XX:-UsePerfData"); // a killed JVM would leave its file behind
        command.add("-Dfile.encoding=" + (Charset.defaultCharset().equals(UTF_8) ? ISO_8859_1 : UTF_8));
        command.addAll(List.of("-Xbootclasspath/a:" + writeBootClasses(), "-javaagent:" + jar));
        command.addAll(List.of("-cp", jar.toString(), SecondJvmMain.class.getName()));
        return command;
    }

    /** Writes a jar with only a manifest. It names the agent, and holds a class path of any length. */
    private Path writeJar(ClassLoader loader) throws IOException {
        Manifest manifest = new Manifest();
        Attributes attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        attributes.put(Attributes.Name.CLASS_PATH, String.join(" ", classPath(loader)));
        attributes.putValue("Premain-Class", SecondJvmAgent.class.getName());
        attributes.putValue("Can-Retransform-Classes", "true");
        Path jar = folder.resolve("agent.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        return jar;
    }

    /** Launchers of tests put classes on the class path, on the module path, or into class loaders of their own. */
    private static Set<String> classPath(ClassLoader loader) {
        Set<String> urls = new LinkedHashSet<>();
        Stream.iterate(loader, Objects::nonNull, ClassLoader::getParent)
                .flatMap(each -> each instanceof URLClassLoader own ? Arrays.stream(own.getURLs()) : Stream.empty())
                .map(URL::toString)
                .forEach(url -> urls.add(url.replace(" ", "%20")));
        Stream.of("java.class.path", "jdk.module.path")
                .flatMap(name -> Arrays.stream(System.getProperty(name, "").split(File.pathSeparator, -1)))
                .filter(entry -> !entry.isEmpty())
                .forEach(entry -> urls.add(new File(entry).toURI().toASCIIString()));
        return urls;
    }

    private Path writeBootClasses() throws IOException {
        Path boot = folder.resolve("boot");
        for (Class<?> type : List.of(ClockAndSalt.class, ReadSignal.class)) {
            String name = type.getName().replace('.', '/') + ".class";
            Files.createDirectories(boot.resolve(name).getParent());
            try (InputStream in = type.getResourceAsStream("/" + name)) {
                Files.copy(in, boot.resolve(name));
            }
        }
        return boot;
    }

    /** Waits for the answer until the process ends or is closed. */
    SecondJvmMain.Answer ask(SecondJvmMain.Request request) throws IOException {
        StringBuilder output = new StringBuilder();
        try {
            requests.write(SerializedText.of(request) + "\n");
            requests.flush();
        } catch (IOException ended) {
            output.append('\n').append(ended.getMessage()); // its output says why
        }
        for (String line = answers.readLine(); line != null; line = answers.readLine()) {
            if (line.startsWith(SecondJvmMain.MARK)) {
                String answer = line.substring(SecondJvmMain.MARK.length());
                return (SecondJvmMain.Answer) SerializedText.read(answer, SecondJvm.class.getClassLoader());
            }
            output.append(output.length() < MOST_OUTPUT ? "\n" + line : "");
        }
        throw new IOException("it has ended without an answer" + output);
    }

    @Override
    public void close() {
        try {
            process.destroyForcibly().waitFor(10, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        deleteFolder();
    }

    private void deleteFolder() {
        try {
            Folders.delete(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
