package io.balsa.client.tunnel;

import io.balsa.client.delivery.Outcome.Refusal;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Why the addresses of one endpoint have not served the client. Each keeps its latest failure. */
final class EndpointFailures {
    /** Stands for the address of an attempt that has failed before it had one. */
    private static final String NO_ADDRESS = "";

    private final Map<String, ConnectFailure> failures = new LinkedHashMap<>();
    private List<String> addresses = List.of(NO_ADDRESS);

    /** Records a failure, and forgets those of addresses that the name no longer has. */
    void add(Optional<HostAddresses> dialled, ConnectFailure failure) {
        addresses = dialled.map(known ->
                        known.family().stream().map(InetAddress::getHostAddress).toList())
                .orElse(List.of(NO_ADDRESS));
        failures.keySet().retainAll(addresses);
        failures.put(dialled.map(known -> known.chosen().getHostAddress()).orElse(NO_ADDRESS), failure);
    }

    /**
     * Returns why the endpoint refuses this client for good. One address does not speak for the others, because it may
     * have passed to another cluster. So all must have failed, and at least one by a refusal.
     */
    Optional<Refusal> refusal() {
        return failures.values().stream()
                .flatMap(failure -> failure.refusal().stream())
                .findFirst()
                .filter(any -> failures.size() == addresses.size());
    }

    @Override
    public String toString() {
        return failures.entrySet().stream()
                .map(one -> (addresses.size() > 1 ? "at " + one.getKey() + ": " : "")
                        + one.getValue().getMessage())
                .collect(Collectors.joining("; "));
    }
}
