package io.balsa.cli.pod;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Tells from the replies of Kubernetes when a pod must not wait any longer before it stops. The kubelet does not end a
 * hook that is running (kubernetes#127339), so the node of a deleted pod would otherwise run beside its successor.
 */
final class PodEnd {
    /** Longer than a restart of the API server, and than the pods of a StatefulSet normally take to stop in turn. */
    private static final Duration CONFIRMED_AFTER = Duration.ofMinutes(1);

    private Optional<JsonNode> pod = Optional.empty();
    private boolean isGone;

    /** The token of a pod is valid only while the pod exists, so a deleted pod usually gets 401 and not 404. */
    private boolean isUnknown;

    private boolean isSetEnding;
    private OptionalLong since = OptionalLong.empty();

    /** Returns the newest state of this pod, and never that of a later pod of its name. */
    Optional<JsonNode> pod() {
        return pod;
    }

    void sawPod(KubernetesApi.Reply reply) {
        boolean isOther = reply.object().isPresent() && !uid(reply.object()).equals(uid(pod));
        isGone |= pod.isPresent() && (reply.isMissing() || isOther);
        isUnknown = reply.isMissing() || reply.status() == HttpURLConnection.HTTP_UNAUTHORIZED;
        if (!isGone && reply.object().isPresent()) {
            pod = reply.object();
        }
    }

    /** @param isEnding whether the StatefulSet or its namespace is deleted, or it is to have no pods */
    void sawStatefulSet(boolean isEnding) {
        isSetEnding = isEnding;
    }

    /** An API server that is failing may have refused a valid token just before. */
    void sawNoReply() {
        isUnknown = false;
    }

    /**
     * Returns why the wait is over; empty while it is not.
     *
     * @param now ns
     */
    Optional<String> reason(long now) {
        if (isGone || isOverdue()) {
            return Optional.of(isGone ? "its pod is gone" : "the grace period of its pod is over");
        }
        since = isUnknown || isSetEnding ? OptionalLong.of(since.orElse(now)) : OptionalLong.empty();
        if (now - since.orElse(now) < CONFIRMED_AFTER.toNanos()) {
            return Optional.empty();
        }
        return Optional.of(
                isSetEnding
                        ? "all pods of its StatefulSet are stopping"
                        : "Kubernetes no longer knows its pod or its service account");
    }

    /** The timestamp is the end of the grace period, which a second deletion can shorten. */
    private boolean isOverdue() {
        return pod.map(found -> found.at("/metadata/deletionTimestamp").textValue())
                .filter(end -> Instant.parse(end).isBefore(Instant.now()))
                .isPresent();
    }

    private static Optional<JsonNode> uid(Optional<JsonNode> object) {
        return object.map(found -> found.at("/metadata/uid"));
    }
}
