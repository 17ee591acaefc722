package io.balsa.show.diagnosis;

import io.balsa.InternalApi;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.show.Answer;
import io.balsa.show.ClusterView;
import io.balsa.show.RaisedAlarm;
import io.balsa.show.TextTable;
import io.balsa.show.diagnosis.Finding.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The problems of a cluster.
 *
 * @param view of the members that answered; empty when none did
 * @param findings the worst first
 * @param versions of Balsa, by the id of each node that has named its own
 */
@InternalApi
public record Diagnosis(Optional<ClusterView> view, List<Finding> findings, Map<String, String> versions) {
    /**
     * Runs all checks on the answers.
     *
     * @param living the sign of life of each address that has not answered but has given one
     */
    static Diagnosis of(
            SortedMap<String, String> asked,
            SortedMap<String, ProbeResult> probeResults,
            Map<String, SignOfLife> living,
            Thresholds thresholds) {
        Map<String, Status> answers = new TreeMap<>();
        probeResults.values().forEach(one -> one.status().ifPresent(status -> answers.put(one.address(), status)));
        List<Finding> findings = new ArrayList<>(AddressChecks.check(asked, probeResults));
        Optional<ClusterView> view = Optional.empty();
        if (answers.isEmpty()) {
            findings.addAll(silence(asked, probeResults, living));
        } else {
            ClusterView seen = ClusterView.of(asked, answers);
            List<Finding> ofMembers = new MemberChecks(seen, probeResults, living, thresholds).check();
            findings.addAll(new SecretChecks(seen, probeResults.values()).addTo(ofMembers));
            findings.addAll(StoreChecks.check(seen));
            RaisedAlarm.in(seen).forEach(alarm -> findings.add(Finding.of(alarm)));
            view = Optional.of(seen);
        }
        findings.addAll(new HostChecks(probeResults.values(), thresholds).check());
        return new Diagnosis(view, List.of(), versionsIn(probeResults.values())).with(findings);
    }

    private static Map<String, String> versionsIn(Collection<ProbeResult> probeResults) {
        Map<String, String> versions = new TreeMap<>();
        probeResults.stream()
                .flatMap(one -> one.condition().stream())
                .map(ProbeResult.Timed::condition)
                .forEach(condition -> versions.put(condition.node(), condition.version()));
        return versions;
    }

    /** Returns the same diagnosis with more findings. */
    Diagnosis with(List<Finding> more) {
        return new Diagnosis(
                view,
                Stream.concat(findings.stream(), more.stream())
                        .sorted(Comparator.comparing(Finding::kind).thenComparing(Finding::where))
                        .toList(),
                versions);
    }

    private static List<Finding> silence(
            Map<String, String> asked, Map<String, ProbeResult> probeResults, Map<String, SignOfLife> living) {
        List<Finding> findings = new ArrayList<>();
        findings.add(Finding.of(
                Kind.NO_QUORUM,
                "cluster",
                "no member answers",
                living.isEmpty() ? "start the nodes, or name others: --endpoints HOST:PORT,…" : SignOfLife.NEXT_STEP));
        asked.forEach((id, address) -> {
            if (probeResults.get(address).refusal().isEmpty()) {
                findings.add(MemberChecks.silent(id, address, living));
            }
        });
        return findings;
    }

    /** Returns whether no member has answered or refused. */
    public boolean isSilence() {
        return view.isEmpty()
                && findings.stream().map(Finding::kind).allMatch(List.of(Kind.NO_QUORUM, Kind.NODE_DOWN)::contains);
    }

    /** Returns the same diagnosis without findings of these kinds. */
    public Diagnosis without(Collection<Kind> kinds) {
        return new Diagnosis(
                view,
                findings.stream()
                        .filter(finding -> !kinds.contains(finding.kind()))
                        .toList(),
                versions);
    }

    public Answer toAnswer() {
        record Report(
                Optional<String> clusterId,
                Optional<String> group,
                boolean ok,
                List<Finding.Fields> findings,
                Map<String, String> versions) {}
        List<Finding.Fields> all = findings.stream().map(Finding::fields).toList();
        Report json =
                new Report(view.map(ClusterView::cluster), view.map(ClusterView::group), all.isEmpty(), all, versions);
        if (findings.isEmpty()) {
            return Answer.of(json, "ok", "nothing looks wrong: " + summary());
        }
        TextTable table = new TextTable("FINDING", "WHERE", "SINCE", "WHAT", "NEXT");
        findings.forEach(one -> table.row(one.kind(), one.where(), one.age(), one.what(), one.next()));
        return Answer.of(json, table);
    }

    private String summary() {
        return view.map(seen -> seen.answering().size() + " of " + seen.nodes().size() + " members answer, and "
                        + seen.leader().orElse("no member") + " leads in term " + seen.term() + ", at format level "
                        + seen.formatLevel())
                .orElse("no member answers");
    }
}
