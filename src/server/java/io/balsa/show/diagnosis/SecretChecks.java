package io.balsa.show.diagnosis;

import io.balsa.model.PeerAddress;
import io.balsa.model.SecretReport;
import io.balsa.show.ClusterView;
import io.balsa.show.diagnosis.Finding.Kind;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds the nodes that have missed a step in the rotation of the secret. Open connections hide that until the last
 * step, so this check compares the secrets of the nodes that answer. After the last step such a node is silent, but the
 * others see its certificate when they dial it.
 */
final class SecretChecks {
    private static final String NEXT_STEP =
            "give all nodes the same raft.tls.secret-file before the next step of a rotation; it needs no restart";

    private final ClusterView view;
    private final SortedMap<String, SecretReport> reports = new TreeMap<>();

    SecretChecks(ClusterView view, Collection<ProbeResult> probeResults) {
        this.view = view;
        probeResults.stream()
                .filter(ProbeResult::answers)
                .forEach(one -> one.condition()
                        .flatMap(timed -> timed.condition().secrets())
                        .ifPresent(report -> reports.put(one.id(), report)));
    }

    /** Adds the findings about secrets to those about the members, and corrects their guesses about a silence. */
    List<Finding> addTo(List<Finding> ofMembers) {
        Optional<SecretReport> usual = reports.values().stream()
                .max(Comparator.comparingInt(report -> holdersOf(report).size()));
        return usual.map(most -> Stream.concat(ofMembers.stream().map(one -> explained(one, most)), differences(most))
                        .toList())
                .orElse(ofMembers);
    }

    private Stream<Finding> differences(SecretReport usual) {
        List<String> holders = holdersOf(usual);
        return reports.keySet().stream()
                .filter(id -> !holders.contains(id))
                .map(id -> Finding.of(
                        Kind.SECRETS_DIFFER,
                        id,
                        "it " + describe(reports.get(id)) + ", but " + ofOthers(usual),
                        NEXT_STEP));
    }

    private Finding explained(Finding finding, SecretReport usual) {
        return switch (finding.kind()) {
            case NODE_DOWN, NO_ANSWER ->
                otherSigner(finding.where(), usual)
                        .map(signer ->
                                "it does not answer, and signs with the secret " + signer + ", but " + ofOthers(usual))
                        .map(what -> new Finding(
                                Kind.SECRETS_DIFFER, finding.where(), finding.since(), what, NEXT_STEP, List.of()))
                        .orElseGet(() -> duringRotation(finding, usual));
            case NO_QUORUM ->
                view.nodes().keySet().stream()
                                .anyMatch(id -> otherSigner(id, usual).isPresent())
                        ? withNextStep(finding, NEXT_STEP)
                        : finding;
            default -> finding;
        };
    }

    /** A node that has missed the first step keeps its connections to the others, but refuses a new client. */
    private static Finding duringRotation(Finding silence, SecretReport usual) {
        return silence.kind() == Kind.NO_ANSWER && usual.accepted().size() > 1
                ? withNextStep(silence, "it may lack the new secret, so compare its file; otherwise, " + silence.next())
                : silence;
    }

    private static Finding withNextStep(Finding finding, String next) {
        return new Finding(finding.kind(), finding.where(), finding.since(), finding.what(), next, finding.shards());
    }

    /** Returns the secret with which a silent member signs, if the others have seen it and sign with another. */
    private Optional<String> otherSigner(String id, SecretReport usual) {
        return Stream.ofNullable(view.nodes().get(id))
                .filter(node -> node.status().isEmpty() && PeerAddress.isFull(node.address()))
                .map(node -> PeerAddress.parse(node.address()))
                .flatMap(peer -> reports.values().stream()
                        .flatMap(report -> report.dialled().stream())
                        .filter(seen -> seen.address().equals(peer.bareHost() + ":" + peer.port())))
                .map(SecretReport.Dialled::signer)
                .filter(signer -> !signer.equals(usual.signer()))
                .findFirst();
    }

    private List<String> holdersOf(SecretReport wanted) {
        return reports.entrySet().stream()
                .filter(entry -> describe(entry.getValue()).equals(describe(wanted)))
                .map(Map.Entry::getKey)
                .toList();
    }

    private String ofOthers(SecretReport usual) {
        List<String> holders = holdersOf(usual);
        return (holders.size() > 1 ? "each of " : "") + String.join(", ", holders) + " " + describe(usual);
    }

    private static String describe(SecretReport report) {
        return "signs with the secret " + report.signer() + " and accepts " + report.accepted();
    }
}
