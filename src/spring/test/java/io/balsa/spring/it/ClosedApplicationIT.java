package io.balsa.spring.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import example.client.Visitor;
import io.balsa.cli.ClientMain;
import io.balsa.spring.Apps;
import io.balsa.tls.keys.SharedSecret;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** An application whose node has an address beyond loopback, in a network namespace that has no way out. */
@EnabledOnOs(OS.LINUX)
final class ClosedApplicationIT {
    private static final String ADDRESS = "192.0.2.1:7051";
    private static final List<String> APART = List.of(
            "unshare",
            "--net",
            "sh",
            "-c",
            "ip link set lo up && ip address add 192.0.2.1 dev lo && exec \"$@\"",
            "sh");

    @TempDir
    private Path folder;

    @AutoClose
    private Programs programs;

    @BeforeEach
    void requireNamespaces() throws Exception {
        programs = new Programs(folder);
        if (!System.getProperty("balsa.namespaces", "").equals("required")) {
            assumeThat(exitCode(programs.run("trial", APART, List.of("true"))))
                    .as("needs root and ip")
                    .isZero();
        }
    }

    @Test
    void withoutProtectionItDoesNotStart() throws Exception {
        assertThat(exitCode(application())).isNotZero();
        assertThat(programs.output("application"))
                .contains("without mutual TLS", "bin/certs.sh secret FILE", "balsa.tls.secret-file");
    }

    @Test
    void withTheSecretItsOnlyPortRefusesAStranger() throws Exception {
        SharedSecret.createIfMissing(folder.resolve("secret"));
        Process application = application("balsa.tls.secret-file=secret");
        Apps.await(
                "a visit",
                () -> !application.isAlive() || programs.output("application").contains("visit 1"));
        assertThat(programs.output("application")).contains("visit 1");
        List<String> there = List.of("nsenter", "--net", "--target", Long.toString(application.pid()));

        assertThat(exitCode(programs.run("ports", there, List.of("ss", "-Hlntu"))))
                .isZero();
        assertThat(programs.output("ports")).hasLineCount(1).containsPattern("192.0.2.1]?:7051 ");
        assertThat(exitCode(client("owner", there, "--secret-file secret --timeout 1m put k private-text")))
                .isZero();
        for (Process stranger : List.of(client("reader", there, "get k"), client("writer", there, "put k changed"))) {
            assertThat(exitCode(stranger)).isNotZero();
        }
        assertThat(List.of(programs.output("reader"), programs.output("writer")))
                .allMatch(output -> output.contains("speaks TLS"));
    }

    private Process application(String... more) throws Exception {
        String libraries = Programs.libraries("devtools|shedlock|" + Programs.OPTIONAL).stream()
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        List<String> command = Programs.java(
                List.of("-cp", Programs.testClasses() + File.pathSeparator + libraries, Visitor.class.getName()));
        Stream.concat(
                        Stream.of("balsa.cluster-id=shop", "balsa.node-id=n", "balsa.peers.n=" + ADDRESS),
                        Stream.of(more))
                .forEach(property -> command.add("--" + property));
        command.add("--balsa.client.timeout=1m");
        return programs.run("application", APART, command);
    }

    private Process client(String name, List<String> there, String words) throws Exception {
        List<String> command = Programs.java(List.of(
                "-cp", System.getProperty("java.class.path"), ClientMain.class.getName(), "--endpoints", ADDRESS));
        command.addAll(List.of(words.split(" ")));
        return programs.run(name, there, command);
    }

    private static int exitCode(Process process) throws Exception {
        Apps.await("the end of " + process, () -> !process.isAlive());
        return process.exitValue();
    }
}
