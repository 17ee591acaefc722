package io.balsa.cli.pod;

import static io.balsa.cli.failure.Blocking.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.balsa.InternalApi;
import io.balsa.threads.TimerThread;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.StreamSupport;

/** What the pod in which a verb runs learns from Kubernetes about its StatefulSet, and does to the other pods. */
@InternalApi
public final class Pod {
    /** How long a pod waits for other pods before it calls {@link #replaceStuckPods}, and between two calls. */
    public static final Duration STUCK_AFTER = Duration.ofSeconds(20);

    private static final int FIRST_ATTEMPTS = 3;
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final KubernetesApi api;
    private final String name;
    private final Consumer<String> remarks;
    private final Map<String, Optional<String>> suspects = new HashMap<>();
    private final PodEnd end = new PodEnd();
    private boolean isNamespaceDeleted;
    private Optional<StatefulSet> known = Optional.empty();
    private int attempts = FIRST_ATTEMPTS;
    private String reported = "";

    public Pod(KubernetesApi api, String name, Consumer<String> remarks) {
        this.api = api;
        this.name = name;
        this.remarks = remarks;
    }

    /**
     * Returns the StatefulSet of this pod; empty when that is deleted, is to have no pods, or may not be read. While
     * Kubernetes does not answer, its last answer counts.
     */
    public Optional<StatefulSet> statefulSet() {
        while (!refresh() && attempts > 1) {
            attempts--;
            await(TimerThread.pause(PAUSE));
        }
        attempts = 1;
        return known;
    }

    /**
     * Returns why this pod must stop even if the majority needs it, by what {@link #statefulSet} has last read.
     *
     * @param now ns
     */
    public Optional<String> whyWaitIsOver(long now) {
        return end.reason(now);
    }

    private boolean refresh() {
        try {
            end.sawPod(api.pod(name));
            known = readOwner();
            if (known.isEmpty()) {
                report("changes no members: its StatefulSet is deleted, is to have no pods, or may not be read");
            }
            return true;
        } catch (IOException silent) {
            end.sawNoReply();
            report(silent);
            return false;
        }
    }

    private Optional<StatefulSet> readOwner() throws IOException {
        // The StatefulSet of a deleted namespace stays until its pods are gone.
        isNamespaceDeleted =
                isNamespaceDeleted || api.namespace().filter(Pod::isDeleted).isPresent();
        Optional<JsonNode> owner =
                end.pod().map(pod -> pod.at("/metadata/ownerReferences/0")).filter(JsonNode::isObject);
        if (isNamespaceDeleted || owner.isEmpty()) {
            end.sawStatefulSet(isNamespaceDeleted);
            return Optional.empty();
        }
        KubernetesApi.Reply reply = api.statefulSet(owner.get().path("name").asText());
        Optional<StatefulSet> lasting = reply.object()
                .filter(set -> set.at("/metadata/uid").equals(owner.get().path("uid")))
                .filter(set -> !isDeleted(set) && set.at("/spec/replicas").asInt() > 0)
                .map(Pod::read);
        if (reply.isMissing() || reply.object().isPresent()) {
            end.sawStatefulSet(lasting.isEmpty());
        }
        return lasting;
    }

    private static StatefulSet read(JsonNode set) {
        boolean isSeen = set.at("/status/observedGeneration").equals(set.at("/metadata/generation"));
        return new StatefulSet(
                set.at("/metadata/name").asText(),
                set.at("/spec/replicas").asInt(),
                Optional.ofNullable(set.at("/status/updateRevision").textValue())
                        .filter(revision -> isSeen));
    }

    /** Whether this pod has the revision that all pods are to have. */
    public boolean isUpToDate(StatefulSet set) {
        return set.revision().equals(end.pod().map(Pod::revision));
    }

    /**
     * Deletes the other pods that the rollout has yet to replace, and that were not ready at the last call either. A
     * StatefulSet replaces its pods from the highest number down, so it never reaches a broken pod for which a higher
     * one waits.
     */
    public void replaceStuckPods(StatefulSet set) {
        try {
            for (int number = 0; number < set.replicas() && set.revision().isPresent(); number++) {
                replaceIfStuck(set.name() + "-" + number, set.revision().get());
            }
        } catch (IOException silent) {
            report(silent);
        }
    }

    private void replaceIfStuck(String other, String revision) throws IOException {
        Optional<String> uid = api.pod(other)
                .object()
                .filter(pod -> !other.equals(name) && !revision(pod).equals(revision))
                .filter(pod -> !isReady(pod) && !isStarting(pod) && !isDeleted(pod))
                .map(pod -> pod.at("/metadata/uid").asText());
        Optional<String> before = suspects.getOrDefault(other, Optional.empty());
        suspects.put(other, uid);
        if (uid.isPresent() && uid.equals(before) && api.deletePod(other, uid.get())) {
            remarks.accept(name + " has deleted the pod " + other + ", which is outdated and not ready");
        }
    }

    /** Whether a container runs and has yet to pass its startup probe. A node may read its log for minutes. */
    private static boolean isStarting(JsonNode pod) {
        return StreamSupport.stream(pod.at("/status/containerStatuses").spliterator(), false)
                .anyMatch(container -> container.path("state").has("running")
                        && !container.path("started").asBoolean());
    }

    private static String revision(JsonNode pod) {
        return pod.at("/metadata/labels/controller-revision-hash").asText();
    }

    private static boolean isDeleted(JsonNode object) {
        return object.path("metadata").hasNonNull("deletionTimestamp");
    }

    private static boolean isReady(JsonNode pod) {
        return StreamSupport.stream(pod.at("/status/conditions").spliterator(), false)
                .filter(condition -> condition.path("type").asText().equals("Ready"))
                .anyMatch(condition -> condition.path("status").asText().equals("True"));
    }

    private void report(IOException failure) {
        report("gets no answer from the API of Kubernetes, which it needs to follow a change of replicas: " + failure);
    }

    private void report(String problem) {
        if (!problem.equals(reported)) {
            reported = problem;
            remarks.accept(name + " " + problem);
        }
    }
}
