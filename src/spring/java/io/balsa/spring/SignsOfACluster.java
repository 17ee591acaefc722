package io.balsa.spring;

import io.balsa.client.BalsaClient;
import io.balsa.client.MachineClient;
import io.balsa.config.file.Spelling;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.springframework.beans.factory.ListableBeanFactory;

/**
 * Finds signs that an application without a cluster was meant to have one. A development node would give such an
 * application every lock, so the starter does not choose one for it.
 */
final class SignsOfACluster {
    private static final List<String> SETTINGS =
            List.of(BalsaProperties.ENDPOINTS, "raft.client.token", "raft.client.token-file", "raft.tls");

    /** The variable of Balsa's command line, which the starter does not read. */
    private static final String OF_COMMAND_LINE = "ENDPOINTS";

    /** The variables that choose another mode when they are spelt like this, without their prefix. */
    private static final List<String> VARIABLES = List.of(
            OF_COMMAND_LINE,
            "CLIENT_ENDPOINTS",
            "CLUSTER_ID",
            "NODE_ID",
            "DATA_DIR",
            "DISCOVERY_ADDRESS",
            "DISCOVERY_COUNT");

    private SignsOfACluster() {}

    /** @throws StartFailure naming all signs */
    static void requireNone(BalsaProperties properties, Set<String> variables, ListableBeanFactory beans) {
        List<String> signs = new ArrayList<>(properties.describe(SETTINGS));
        for (String name : new TreeSet<>(variables)) {
            meant(name)
                    .ifPresent(right ->
                            signs.add("environment variable " + name + "  is not read. Did you mean " + right + "?"));
        }
        otherClients(beans)
                .forEach(name -> signs.add("the bean " + name + " is a BalsaClient, but was defined too late"
                        + " to replace the node. Order its auto-configuration before BalsaAutoConfiguration"));
        if (!signs.isEmpty()) {
            throw new StartFailure("The application names no cluster, but seems to be meant for one:\n\n"
                    + String.join("\n", signs)
                    + "\n\nSet balsa.client.endpoints for a client, or balsa.cluster-id with balsa.peers or"
                    + " balsa.discovery for a member. For a single node whose locks exclude no other process, set"
                    + " balsa.mode=development.");
        }
    }

    private static Optional<String> meant(String variable) {
        String prefix = variable.substring(0, variable.indexOf('_') + 1);
        if (!prefix.equals("BALSA_") && !prefix.equals("RAFT_")) {
            return Optional.empty();
        }
        return Spelling.closest(variable.substring(prefix.length()), VARIABLES)
                .map(name -> prefix + (name.equals(OF_COMMAND_LINE) ? "CLIENT_" + name : name))
                .filter(right -> !right.equals(variable));
    }

    /** The conditions of the starter do not see the beans of auto-configurations that come after it. */
    private static Stream<String> otherClients(ListableBeanFactory beans) {
        List<String> ofMachines = List.of(beans.getBeanNamesForType(MachineClient.class, true, false));
        return Stream.of(beans.getBeanNamesForType(BalsaClient.class, true, false))
                .filter(name -> !name.equals("balsa") && !ofMachines.contains(name));
    }
}
