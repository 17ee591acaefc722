package io.balsa.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Raft;
import io.balsa.it.fixture.NodesInTestJvm;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Deploys three nodes with the files and commands of {@code deploy.md}, and goes on with {@code security.md}. Each host
 * is a folder and an address of loopback. The nodes run in this JVM in place of systemd.
 */
final class DeployPageIT {
    /** These lines need root or another host, or unpack the distribution that the test already has. */
    private static final String LEFT_OUT = "(?m)^(scp|useradd|chown|tar) .*\n|^runuser -u balsa -- ";

    private static final String IN_THIS_JVM = "raft { http.embedded = on, warmup = off }";

    @TempDir
    private Path folder;

    private final List<Integer> ports = Ports.free(2);
    private final List<Raft> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(Raft::close);
    }

    @Test
    void threeHostsWithTlsAndTokens() throws Exception {
        Files.createSymbolicLink(folder.resolve("bin"), Shell.HOME.resolve("bin"));
        Files.createDirectory(folder.resolve("conf"));
        PageCommands deploy = workstation("deploy.md");
        deploy.show("certs.sh authority");
        deploy.run(deploy.block("openssl rand"));
        for (int number = 1; number <= 3; number++) {
            install(number);
        }
        host(1).check("--check", runOnHost(1, "--check"));
        for (int number = 1; number <= 3; number++) {
            nodes.add(NodesInTestJvm.start(root(number).resolve("etc"), "node-" + number, IN_THIS_JVM));
        }

        deploy.save("conf/cluster.conf");
        deploy.showWhen("client.sh status", Reports::isCalm);
        deploy.show("-X PUT");
        assertThat(deploy.show("db2.example:8051/api")).isEqualTo("hello");
        useCertificateOfClient(workstation("security.md"));
    }

    private void useCertificateOfClient(PageCommands security) throws Exception {
        security.show("certs.sh client");
        security.show("-X DELETE");
        security.save("operator.conf");
        assertThat(security.show("--config operator.conf")).isEqualTo("hello\n");
        assertThat(security.show("--cert-type P12")).isEqualTo("hello");
        security.show("--dir new");
    }

    private void install(int number) throws Exception {
        host(number).save("shop.conf");
        host(number).save("node-" + number + ".conf");
        runOnHost(number, "scp ");
        runOnHost(number, "useradd ");
    }

    private String runOnHost(int number, String words) throws Exception {
        PageCommands host = host(number);
        return host.run(host.block(words).replaceAll(LEFT_OUT, "").replace("node-1", "node-" + number));
    }

    private PageCommands workstation(String page) {
        Placeholders names = network()
                .files(folder, "operator.conf", "operator.token", "certs/authority.pem")
                .files(folder, "certs/operator.p12", "certs/trust.p12", "certs/password");
        return new PageCommands(page, folder, names);
    }

    private PageCommands host(int number) {
        Placeholders names = network()
                .put("0.0.0.0", address(number))
                .put("/opt/balsa", Shell.HOME)
                .put("/etc/balsa", root(number).resolve("etc"))
                .put("/var/lib/balsa", root(number).resolve("var"));
        return new PageCommands("deploy.md", folder, names);
    }

    private Placeholders network() {
        Placeholders names = new Placeholders().put("7051", ports.get(0)).put("8051", ports.get(1));
        for (int number = 1; number <= 3; number++) {
            String host = "db" + number + ".example";
            names.put(host, address(number)).put("dns:" + host, "ip:" + address(number));
        }
        return names.put("10.0.0.9", "127.0.0.1");
    }

    private Path root(int number) {
        return folder.resolve("host-" + number);
    }

    private static String address(int number) {
        return "127.0.0.1" + number;
    }
}
