package io.balsa.http.api;

import io.balsa.client.Administration;
import io.balsa.client.PurgeReport;
import io.balsa.http.handler.Gateway;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.ProblemType;
import io.balsa.http.handler.Responses;
import io.balsa.http.handler.Route;
import io.balsa.http.handler.RoutedRequest;
import io.balsa.http.waiting.WaitingRequests;
import io.balsa.model.Scope;
import io.balsa.show.Answer;
import io.balsa.show.ReplicaAnswers;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Those of the {@link AdminRoutes} that compare the replicas, purge their files, refill one, and skip a command. */
record ReplicaRoutes(Gateway gateway) {
    private static final String WAIT = "wait";
    private static final Duration DEFAULT_WAIT = Duration.ofMinutes(1);

    Stream<Route> routes() {
        return Stream.of(
                        Route.post(Scope.CLUSTER, "/api/v1/verify", this::verify),
                        Route.post(Scope.CLUSTER, "/api/v1/purge", this::purge),
                        Route.post(Scope.GROUP, "/api/v1/members/{id}/refill", this::refill),
                        Route.post(Scope.GROUP, "/api/v1/log/{index}/skip", this::skip))
                .map(route -> route.withParameters(WAIT));
    }

    private CompletionStage<HttpResponse> verify(RoutedRequest routed) {
        Duration wait = wait(routed);
        return answer(
                admin -> routed.namesGroup() ? admin.replicas().verify(wait) : admin.verify(wait),
                ReplicaAnswers::verified);
    }

    private CompletionStage<HttpResponse> purge(RoutedRequest routed) {
        Duration wait = wait(routed);
        return answer(
                admin -> (routed.namesGroup() ? admin.purgeGroup(wait) : admin.purge(wait))
                        .thenApply(PurgeReport::requireComplete),
                ReplicaAnswers::purged);
    }

    private CompletionStage<HttpResponse> refill(RoutedRequest routed) {
        String id = routed.word("id");
        Duration wait = wait(routed);
        return gateway.view()
                .thenApply(view -> ClusterRoutes.answering(view, id))
                .thenCompose(member -> answer(
                        admin -> admin.replicas().refill(id, wait), applied -> ReplicaAnswers.refilled(id, applied)));
    }

    private CompletionStage<HttpResponse> skip(RoutedRequest routed) {
        long index = RoutedRequest.number("the index", routed.word("index"), 1);
        Duration wait = wait(routed);
        return answer(admin -> admin.replicas().skip(index, wait), recorded -> ReplicaAnswers.skipped(index, recorded));
    }

    private static Duration wait(RoutedRequest routed) {
        return routed.query(WAIT).isPresent() ? WaitingRequests.wait(routed) : DEFAULT_WAIT;
    }

    /** A node refuses these requests because of the state of the cluster, not because of its kind of machine. */
    private <T> CompletionStage<HttpResponse> answer(
            Function<Administration, CompletionStage<T>> request, Function<T, Answer> shown) {
        return gateway.administer(request)
                .thenApply(result -> Responses.json(shown.apply(result).json()))
                .exceptionally(failure -> {
                    HttpProblem problem = HttpProblem.of(failure);
                    throw switch (problem.type()) {
                        case OTHER_MACHINE -> HttpProblem.of(ProblemType.CONFLICT, problem.getMessage());
                        case OUTCOME_UNKNOWN -> problem.repeatable();
                        default -> problem;
                    };
                });
    }
}
