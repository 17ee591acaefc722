package io.balsa.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Classes of the test's class path as processes, each with a name, a configuration and a file for its output. */
final class JavaPrograms implements AutoCloseable {
    private final Path folder;
    private final Map<String, Process> running = new HashMap<>();

    JavaPrograms(Path folder) {
        this.folder = folder;
    }

    /** Starts a program with its name as the argument, in the folder. {@code config} is its application.conf. */
    void start(String name, Class<?> main, Config config) throws IOException {
        Path file =
                Files.writeString(folder.resolve(name + ".conf"), config.root().render());
        start(name, command(main, List.of("-Dconfig.file=" + file), name));
    }

    void start(String name, List<String> command) throws IOException {
        running.put(
                name,
                Shell.builder(command.toArray(String[]::new))
                        .directory(folder.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(folder.resolve(name + ".log").toFile())
                        .start());
    }

    static List<String> command(Class<?> main, List<String> options, String... arguments) {
        List<String> line = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        line.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx256m"));
        line.addAll(options);
        line.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        line.addAll(List.of(arguments));
        return line;
    }

    /** Returns the lines that a program has written since its last start. */
    List<String> said(String name) throws IOException {
        String text = Files.readString(folder.resolve(name + ".log"));
        return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
    }

    void await(String name, String pattern) throws Exception {
        Waiting.await(name + " says: " + pattern, () -> {
            assertThat(running.get(name).isAlive())
                    .as("%s runs: %s", name, said(name))
                    .isTrue();
            return said(name).stream().anyMatch(line -> line.matches(pattern));
        });
    }

    void signal(String name, String signal) throws IOException, InterruptedException {
        Shell.Result sent =
                Shell.run("kill", "-" + signal, Long.toString(running.get(name).pid()));
        assertThat(sent.code()).as("SIG%s to %s: %s", signal, name, sent.err()).isZero();
    }

    /** Prints the state, the output and the threads of each program, for a test that has failed. */
    void printAll() throws IOException, InterruptedException {
        String jstack =
                Path.of(System.getProperty("java.home"), "bin", "jstack").toString();
        for (Map.Entry<String, Process> program : running.entrySet()) {
            String pid = Long.toString(program.getValue().pid());
            System.out.println(program.getKey() + ": " + program.getValue());
            System.out.println(
                    Shell.run("grep", "State", "/proc/" + pid + "/status").text());
            said(program.getKey()).forEach(System.out::println);
            System.out.println(Shell.run(jstack, pid).text());
        }
    }

    /** SIGTERM; waits for the end. */
    void stop(String name) {
        running.get(name).destroy();
        Waiting.join(running.get(name).onExit());
    }

    /** {@code kill -9}. */
    void kill(String name) {
        Waiting.join(running.remove(name).destroyForcibly().onExit());
    }

    @Override
    public void close() {
        running.values().forEach(Process::destroyForcibly);
        Waiting.awaitEnd(running.values());
    }
}
