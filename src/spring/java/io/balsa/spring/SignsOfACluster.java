package io.balsa.spring;

import io.balsa.client.BalsaClient;
import io.balsa.client.MachineClient;
import io.balsa.config.Spelling;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Decides whether an application that names no cluster and no mode may run a development node, which gives it every
 * lock. Only a test may, and only without signs that it was meant to have a cluster.
 */
final class SignsOfACluster {
    private static final List<String> SETTINGS =
            List.of(BalsaProperties.ENDPOINTS, "raft.client.token", "raft.client.token-file", "raft.tls");

    /** The variable of Balsa's command line, which the starter does not read. */
    private static final String OF_COMMAND_LINE = "ENDPOINTS";

    private static final String ENDPOINTS = "CLIENT_ENDPOINTS";
    private static final Pattern OF_BALSA = Pattern.compile("(?:SPRING_)?(BALSA_|RAFT_)(.*)");

    /** The variables that choose another mode when they are spelt like this, without their prefix. */
    private static final List<String> VARIABLES = List.of(
            OF_COMMAND_LINE, ENDPOINTS, "CLUSTER_ID", "NODE_ID", "DATA_DIR", "DISCOVERY_ADDRESS", "DISCOVERY_COUNT");

    /** The packages of the frameworks that start an application for a test. */
    private static final List<String> OF_TESTS =
            List.of("org.springframework.test.", "org.springframework.boot.test.", "org.junit.", "org.testng.");

    private SignsOfACluster() {}

    /** @throws StartFailure naming all signs, of which being started outside a test is one */
    static void requireNone(
            BalsaProperties properties, ConfigurableEnvironment environment, ListableBeanFactory beans) {
        List<String> signs = new ArrayList<>(properties.describe(SETTINGS));
        if (!isStartedByTest()) {
            signs.add("it is not started by a test, and each instance with a node of its own would get every lock");
        }
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (source instanceof EnumerablePropertySource<?> named) {
                signs.addAll(unread(named));
            }
        }
        otherClients(beans)
                .forEach(name -> signs.add("the bean " + name + " is a BalsaClient, but was defined too late"
                        + " to replace the node. Order its auto-configuration before BalsaAutoConfiguration"));
        if (!signs.isEmpty()) {
            throw new StartFailure("The application names no cluster, and may need one:\n\n"
                    + String.join("\n", signs)
                    + "\n\nSet balsa.client.endpoints for a client, or balsa.cluster-id with balsa.peers or"
                    + " balsa.discovery for a member. For a single node whose locks exclude no other process, set"
                    + " balsa.mode=development.");
        }
    }

    /** Asks the stack, because a test library may be on the class path in production too. */
    private static boolean isStartedByTest() {
        return StackWalker.getInstance()
                .walk(frames -> frames.map(StackWalker.StackFrame::getClassName)
                        .anyMatch(name -> OF_TESTS.stream().anyMatch(name::startsWith)));
    }

    /** Any name that had been read with a value would have chosen another mode. */
    private static List<String> unread(EnumerablePropertySource<?> source) {
        List<String> signs = new ArrayList<>();
        for (String name : new TreeSet<>(List.of(source.getPropertyNames()))) {
            meant(name.replaceAll("[.-]", "_").toUpperCase(Locale.ROOT))
                    .flatMap(right -> sign(source, name, right))
                    .ifPresent(signs::add);
        }
        return signs;
    }

    private static Optional<String> sign(PropertySource<?> source, String name, String variable) {
        boolean isVariable = source instanceof SystemEnvironmentPropertySource;
        String right = isVariable ? variable : property(variable);
        if (!right.equals(name)) {
            String what = isVariable ? "environment variable " + name : source.getName() + " " + name;
            return Optional.of(what + "  is not read. Did you mean " + right + "?");
        }
        return isVariable && !"".equals(source.getProperty(name))
                ? Optional.of("environment variable " + name + "  is not read. Does it lack the application's prefix?")
                : Optional.empty();
    }

    private static String property(String variable) {
        String name = variable.substring(variable.indexOf('_') + 1).toLowerCase(Locale.ROOT);
        return "balsa." + name.replaceFirst("^(client|discovery)_", "$1.").replace('_', '-');
    }

    /** Also knows {@code spring.balsa}, which a wrong indentation gives. */
    private static Optional<String> meant(String variable) {
        Matcher parts = OF_BALSA.matcher(variable);
        if (!parts.matches()) {
            return Optional.empty();
        }
        return Spelling.closest(parts.group(2), VARIABLES)
                .or(() -> Optional.of(ENDPOINTS).filter(parts.group(2)::startsWith))
                .map(name -> parts.group(1) + (name.equals(OF_COMMAND_LINE) ? ENDPOINTS : name));
    }

    /** The conditions of the starter do not see the beans of auto-configurations that come after it. */
    private static Stream<String> otherClients(ListableBeanFactory beans) {
        List<String> ofMachines = List.of(beans.getBeanNamesForType(MachineClient.class, true, false));
        return Stream.of(beans.getBeanNamesForType(BalsaClient.class, true, false))
                .filter(name -> !name.equals("balsa") && !ofMachines.contains(name));
    }
}
