package io.balsa.peers.interfaces;

import com.typesafe.config.ConfigUtil;
import io.balsa.peers.run.Child;
import io.balsa.peers.run.Place;
import io.balsa.peers.run.Subject;
import io.balsa.tls.keys.SharedSecret;
import java.nio.file.Path;
import java.util.List;

/** How a client reaches one cluster of the suite. Clients on HTTP contact its leader. */
public record Target(Place leader, boolean tls) {
    /** The secret of the clusters with TLS. */
    public static final Path SECRET = Child.FOLDER.resolve("secret");

    /** The setting that nodes and clients need. */
    public static String secretHocon(boolean tls) {
        return tls ? SharedSecret.SETTING + " = " + ConfigUtil.quoteString(SECRET.toString()) + "\n" : "";
    }

    public String url() {
        return (tls ? "https://" : "http://") + leader.clientAddress();
    }

    public String arteryHocon() {
        return leader.clientHocon() + secretHocon(tls);
    }

    public String httpHocon() {
        return "raft.client.endpoints = [" + ConfigUtil.quoteString(url()) + "]\n" + secretHocon(tls);
    }

    /** Returns the command of a {@code bin/client.sh} that prints JSON. */
    public ProcessBuilder client(Subject subject, String... words) {
        ProcessBuilder command = subject.script("bin/client.sh", "--endpoints", url(), "-o", "json");
        command.command().addAll(tls ? List.of("--secret-file", SECRET.toString()) : List.of());
        command.command().addAll(List.of(words));
        return command;
    }
}
