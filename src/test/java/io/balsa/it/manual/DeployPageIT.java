package io.balsa.it.manual;

import io.balsa.Raft;
import io.balsa.config.HttpSettings;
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
 * Deploys three nodes with the files and commands of {@code deploy.md}. Each host is a folder and an address of
 * loopback. The nodes run in this JVM in place of systemd.
 */
final class DeployPageIT {
    /** These lines need root, or unpack the distribution that the test already has. */
    private static final String LEFT_OUT = "(?m)^(useradd|chown|tar) .*\n|^runuser -u balsa -- ";

    private static final String IN_THIS_JVM = "raft { http.embedded = on, warmup = off }";

    @TempDir
    private Path folder;

    private final int port = Ports.freeWithHttp();
    private final List<Raft> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(Raft::close);
    }

    @Test
    void threeHostsWithOneSecret() throws Exception {
        Files.createSymbolicLink(folder.resolve("bin"), Shell.HOME.resolve("bin"));
        Files.createDirectory(folder.resolve("conf"));
        PageCommands deploy = workstation("deploy.md");
        deploy.run(deploy.block("certs.sh secret"));
        for (int number = 1; number <= 3; number++) {
            install(number);
        }
        host(1).check("--check", runOnHost(1, "--check"));
        for (int number = 1; number <= 3; number++) {
            nodes.add(NodesInTestJvm.start(root(number).resolve("etc"), "node-" + number, IN_THIS_JVM));
        }

        deploy.save("conf/cluster.conf");
        deploy.showWhen("client.sh status", Reports::isCalm);
    }

    private void install(int number) throws Exception {
        Files.copy(
                folder.resolve("shop.secret"),
                Files.createDirectory(root(number)).resolve("shop.secret"));
        host(number).save("shop.conf");
        runOnHost(number, "useradd ");
    }

    private String runOnHost(int number, String words) throws Exception {
        PageCommands host = host(number);
        return host.run(host.block(words).replaceAll(LEFT_OUT, "").replace("node-1", "node-" + number));
    }

    private PageCommands workstation(String page) {
        return new PageCommands(page, folder, network().files(folder, "shop.secret"));
    }

    private PageCommands host(int number) {
        Placeholders names = network()
                .put("0.0.0.0", address(number))
                .put("/opt/balsa", Shell.HOME)
                .put("/etc/balsa", root(number).resolve("etc"))
                .put("/var/lib/balsa", root(number).resolve("var"));
        return new PageCommands("deploy.md", root(number), names);
    }

    private Placeholders network() {
        Placeholders names = new Placeholders().put("7051", port).put("8051", HttpSettings.beside(port));
        for (int number = 1; number <= 3; number++) {
            names.put("db" + number + ".example", address(number));
        }
        return names;
    }

    private Path root(int number) {
        return folder.resolve("host-" + number);
    }

    private static String address(int number) {
        return "127.0.0.1" + number;
    }
}
