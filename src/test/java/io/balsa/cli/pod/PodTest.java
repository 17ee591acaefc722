package io.balsa.cli.pod;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The pod p-4 against a server with the objects of Kubernetes. The scenario of the chart uses a real one. */
final class PodTest {
    private static final String SET = "/apis/apps/v1/namespaces/shop/statefulsets/p";
    private static final String PODS = "/api/v1/namespaces/shop/pods/";
    private static final String DELETED = "'deletionTimestamp': '2030-01-01T00:00:00Z',";

    private final Map<String, String> objects = new ConcurrentHashMap<>();
    private final List<String> deletions = new CopyOnWriteArrayList<>();
    private final List<String> remarks = new CopyOnWriteArrayList<>();
    private volatile int status = 200;
    private HttpServer server;
    private Pod pod;

    @TempDir
    private Path account;

    @BeforeEach
    void start() throws IOException {
        Files.writeString(account.resolve("namespace"), "shop");
        Files.writeString(account.resolve("token"), "secret\n");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0), 0);
        server.createContext("/", this::answer);
        server.start();
        String url = "http://127.0.0.1:" + server.getAddress().getPort();
        pod = new Pod(new KubernetesApi(url, account), "p-4", remarks::add);
        objects.put(
                SET,
                "{'metadata': {'name': 'p', 'uid': 'u', 'generation': 7}, 'spec': {'replicas': 5},"
                        + " 'status': {'observedGeneration': 7, 'updateRevision': 'new'}}");
        addPod("p-4", "old", "False", "");
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void itReadsItsStatefulSetAnewEachTime() {
        assertThat(pod.statefulSet()).contains(new StatefulSet("p", 5, Optional.of("new")));
        changeSet("'replicas': 5", "'replicas': 3");

        assertThat(pod.statefulSet().map(StatefulSet::replicas)).contains(3);
        assertThat(pod.isUpToDate(pod.statefulSet().orElseThrow())).isFalse();
        assertThat(pod.isUpToDate(new StatefulSet("p", 3, Optional.of("old")))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"'replicas': 5|'replicas': 0", "'uid': 'u'|'uid': 'next'", "'uid'|" + DELETED + "'uid'"})
    void aStatefulSetThatEndsOrWasCreatedAnewHasNoSay(String change) {
        changeSet(change.substring(0, change.indexOf('|')), change.substring(change.indexOf('|') + 1));

        assertThat(pod.statefulSet()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {401, 403, 404})
    void anUninstalledReleaseHasNoSay(int refusal) {
        assertThat(pod.statefulSet()).isPresent();
        status = refusal;

        assertThat(pod.statefulSet()).isEmpty();
        assertThat(remarks).singleElement().asString().contains("may not be read");
    }

    @Test
    void theStatefulSetOfADeletedNamespaceHasNoSay() {
        objects.put("/api/v1/namespaces/shop", "{'metadata': {'name': 'shop'}}");
        assertThat(pod.statefulSet()).isPresent();
        objects.put("/api/v1/namespaces/shop", "{'metadata': {" + DELETED + "'name': 'shop'}}");

        assertThat(pod.statefulSet()).isEmpty();
    }

    @Test
    void whileKubernetesFailsItsLastAnswerCounts() {
        Optional<StatefulSet> before = pod.statefulSet();
        status = 503;

        assertThat(List.of(pod.statefulSet(), pod.statefulSet())).containsOnly(before);
        assertThat(remarks).singleElement().asString().contains("no answer from the API", "503");
    }

    @Test
    void theWaitEndsWhenAnotherPodHasItsName() {
        assertThat(endAt(0)).isEmpty();
        objects.put(PODS + "p-4", objects.get(PODS + "p-4").replace("id-p-4", "successor"));

        assertThat(endAt(1)).contains("its pod is gone");
    }

    @Test
    void theWaitEndsWhenThePodIsGone() {
        assertThat(endAt(0)).isEmpty();
        objects.remove(PODS + "p-4");

        assertThat(endAt(1)).contains("its pod is gone");
    }

    @Test
    void theWaitEndsWithAGracePeriodThatWasShortened() {
        addPod("p-4", "old", "False", "'deletionTimestamp': '2999-01-01T00:00:00Z',");
        assertThat(List.of(endAt(0), endAt(3600))).containsOnly(Optional.empty());
        addPod("p-4", "old", "False", "'deletionTimestamp': '2001-01-01T00:00:00Z',");

        assertThat(endAt(3601)).contains("the grace period of its pod is over");
    }

    /** A token is bound to its pod, so a pod that is gone cannot even read that it is. */
    @ParameterizedTest
    @ValueSource(ints = {401, 404})
    void theWaitEndsWhenKubernetesHasNotKnownThePodForAMinute(int refusal) {
        status = refusal;

        assertThat(List.of(endAt(0), endAt(59))).containsOnly(Optional.empty());
        assertThat(endAt(60)).contains("Kubernetes no longer knows its pod or its service account");
    }

    @ParameterizedTest
    @CsvSource({"-1, false", "3600, true"})
    void theRefusalOfATokenEndsTheWaitOnlyIfItHasNotExpired(long secondsLeft, boolean ends) throws IOException {
        String claims = "{\"exp\":" + (Instant.now().getEpochSecond() + secondsLeft) + "}";
        String payload =
                Base64.getUrlEncoder().withoutPadding().encodeToString(claims.getBytes(StandardCharsets.UTF_8));
        Files.writeString(account.resolve("token"), "header." + payload + ".signature");
        status = 401;

        assertThat(endAt(0)).isEmpty();
        assertThat(endAt(60).isPresent()).isEqualTo(ends);
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 403, 503})
    void aBriefRefusalOfTheTokenDoesNotEndTheWait(int afterwards) {
        status = 401;
        assertThat(endAt(0)).isEmpty();
        status = afterwards;
        assertThat(List.of(endAt(30), endAt(3600))).containsOnly(Optional.empty());
        status = 401;

        assertThat(endAt(3601)).isEmpty();
    }

    @Test
    void anUnreachableKubernetesDoesNotEndTheWait() {
        assertThat(endAt(0)).isEmpty();
        server.stop(0);

        assertThat(List.of(endAt(1), endAt(3600))).containsOnly(Optional.empty());
    }

    /** The rights of the pod, and its way to Kubernetes, are deleted with the namespace. */
    @ParameterizedTest
    @ValueSource(ints = {200, 401, 403, 503})
    void theWaitEndsAMinuteAfterTheNamespaceWasDeleted(int afterwards) {
        objects.put("/api/v1/namespaces/shop", "{'metadata': {" + DELETED + "'name': 'shop'}}");
        assertThat(endAt(0)).isEmpty();
        status = afterwards;

        assertThat(endAt(59)).isEmpty();
        assertThat(endAt(60)).contains("all pods of its StatefulSet are stopping");
    }

    @Test
    void theWaitEndsAMinuteAfterTheStatefulSetWasDeleted() {
        objects.remove(SET);

        assertThat(endAt(0)).isEmpty();
        assertThat(endAt(60)).contains("all pods of its StatefulSet are stopping");
    }

    @Test
    void theWaitGoesOnWhenTheStatefulSetIsScaledUpAgain() {
        changeSet("'replicas': 5", "'replicas': 0");
        assertThat(endAt(0)).isEmpty();
        changeSet("'replicas': 0", "'replicas': 5");

        assertThat(List.of(endAt(30), endAt(3600))).containsOnly(Optional.empty());
    }

    /** After {@code kubectl delete --cascade=orphan} the other pods keep running. */
    @Test
    void theWaitGoesOnWhenTheStatefulSetLeavesItsPodsBehind() {
        objects.remove(SET);
        assertThat(endAt(0)).isEmpty();
        objects.put(PODS + "p-4", objects.get(PODS + "p-4").replace("{'name': 'p', 'uid': 'u'}", ""));

        assertThat(List.of(endAt(1), endAt(3600))).containsOnly(Optional.empty());
    }

    @Test
    void itDeletesOnlyOtherPodsThatAreOutdatedAndNotReady() {
        addPod("p-0", "old", "False", "");
        addPod("p-1", "old", "True", "");
        addPod("p-2", "new", "False", "");
        addPod("p-3", "old", "False", DELETED);
        pod.replaceStuckPods(pod.statefulSet().orElseThrow());
        assertThat(deletions).as("it may be restarting").isEmpty();

        pod.replaceStuckPods(pod.statefulSet().orElseThrow());

        assertThat(deletions).containsExactly(PODS + "p-0 {\"preconditions\":{\"uid\":\"id-p-0\"}}");
        assertThat(remarks).singleElement().asString().contains("has deleted the pod p-0");
    }

    @Test
    void itDeletesNothingBeforeKubernetesHasSeenTheLastChange() {
        addPod("p-0", "old", "False", "");
        changeSet("'generation': 7", "'generation': 8");

        pod.replaceStuckPods(pod.statefulSet().orElseThrow());
        pod.replaceStuckPods(pod.statefulSet().orElseThrow());

        assertThat(deletions).isEmpty();
    }

    @Test
    void itLetsANodeReadItsLog() {
        addPod("p-0", "old", "False", "");
        String starting = "'containerStatuses': [{'started': false, 'state': {'running': {}}}], 'conditions'";
        objects.put(PODS + "p-0", objects.get(PODS + "p-0").replace("'conditions'", starting));

        pod.replaceStuckPods(pod.statefulSet().orElseThrow());
        pod.replaceStuckPods(pod.statefulSet().orElseThrow());

        assertThat(deletions).isEmpty();
    }

    @Test
    void outsideOfAPodTheVerbsAreRefused() {
        assertThatThrownBy(() -> KubernetesApi.ofThisPod(Map.of())).hasMessageContaining("this is no pod");
    }

    private Optional<String> endAt(int second) {
        pod.statefulSet();
        return pod.whyWaitIsOver(Duration.ofSeconds(second).toNanos());
    }

    private void changeSet(String from, String to) {
        objects.put(SET, objects.get(SET).replace(from, to));
    }

    private void addPod(String name, String revision, String ready, String more) {
        objects.put(
                PODS + name,
                "{'metadata': {" + more + " 'uid': 'id-" + name + "', 'ownerReferences': [{'name': 'p', 'uid': 'u'}],"
                        + " 'labels': {'controller-revision-hash': '" + revision + "'}}, 'status': {'conditions':"
                        + " [{'type': 'Initialized', 'status': 'True'}, {'type': 'Ready', 'status': '" + ready
                        + "'}]}}");
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            if (exchange.getRequestMethod().equals("DELETE")) {
                deletions.add(
                        path + " " + new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            }
            boolean isKnown =
                    "Bearer secret".equals(exchange.getRequestHeaders().getFirst("Authorization"));
            byte[] body = objects.getOrDefault(path, "{}").replace('\'', '"').getBytes(StandardCharsets.UTF_8);
            int found = objects.containsKey(path) ? status : 404;
            exchange.sendResponseHeaders(isKnown ? found : 401, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
