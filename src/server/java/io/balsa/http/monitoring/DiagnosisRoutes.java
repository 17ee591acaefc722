package io.balsa.http.monitoring;

import io.balsa.InternalApi;
import io.balsa.http.handler.Gateway;
import io.balsa.http.handler.Responses;
import io.balsa.http.handler.Route;
import io.balsa.http.handler.RoutedRequest;
import io.balsa.measure.ProgramInfo;
import io.balsa.model.Scope;
import io.balsa.show.diagnosis.ClusterChecks;
import io.balsa.show.diagnosis.Diagnosis;
import io.balsa.show.diagnosis.DiagnosisCollector;
import io.balsa.show.diagnosis.PortCheck;
import io.balsa.show.diagnosis.Thresholds;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * The route for the findings of {@code client.sh diagnose}, as this node sees the cluster. A diagnosis waits for silent
 * members and tries their ports, so a node runs one at a time, and all requests that arrive meanwhile get its result.
 */
@InternalApi
public final class DiagnosisRoutes {
    private final Gateway gateway;
    private CompletableFuture<Diagnosis> newest = CompletableFuture.completedFuture(null);

    public DiagnosisRoutes(Gateway gateway) {
        this.gateway = gateway;
    }

    public List<Route> routes() {
        return List.of(Route.get(Scope.CLUSTER, "/api/v1/diagnosis", this::answer));
    }

    private CompletionStage<HttpResponse> answer(RoutedRequest routed) {
        Executor blocking = routed.system().dispatchers().lookup(DispatcherSelector.blocking());
        return gateway.offClientThread(running(blocking))
                .thenApply(diagnosis -> Responses.json(diagnosis.toAnswer().json()));
    }

    private synchronized CompletionStage<Diagnosis> running(Executor blocking) {
        if (newest.isDone()) {
            newest = examine(blocking).toCompletableFuture();
        }
        return newest;
    }

    private CompletionStage<Diagnosis> examine(Executor blocking) {
        DiagnosisCollector.Questions questions = new DiagnosisCollector.Questions(
                address -> gateway.ask(nodes -> nodes.status(address)),
                address -> gateway.ask(nodes -> nodes.condition(address)),
                PortCheck::accepts);
        ClusterChecks.ReaderSource readers =
                (shard, machine) -> shard.map(one -> gateway.ofShard(one.set(), one.group()))
                        .orElse(gateway)
                        .machine(machine)
                        .readers(false)
                        .list();
        return gateway.membersSoon()
                .thenCompose(members -> gateway.administer(admin -> new ClusterChecks(
                                admin.group(), readers, Thresholds.DEFAULT, ProgramInfo::wallClockMillis, blocking)
                        .examine(questions, new TreeMap<>(members))));
    }
}
