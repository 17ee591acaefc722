package io.balsa.cli.pod;

import io.balsa.InternalApi;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A StatefulSet whose pods are the members of the cluster.
 *
 * @param replicas how many pods it is to have, at least one
 * @param revision the revision that its pods are to have; empty until Kubernetes has seen its last change
 */
@InternalApi
public record StatefulSet(String name, int replicas, Optional<String> revision) {
    /** Whether the member is one of its numbered pods, with a number for which it is to have no pod. */
    public boolean leavesOut(String member) {
        return member.matches(Pattern.quote(name) + "-[0-9]{1,9}")
                && Integer.parseInt(member.substring(name.length() + 1)) >= replicas;
    }
}
