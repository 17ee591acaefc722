package io.balsa.http.api;

import io.balsa.InternalApi;
import io.balsa.client.BackupDownload;
import io.balsa.client.NodeAdmin;
import io.balsa.client.Timers;
import io.balsa.http.handler.Gateway;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.PekkoStages;
import io.balsa.http.handler.ProblemType;
import io.balsa.http.handler.Responses;
import io.balsa.http.handler.Route;
import io.balsa.http.handler.RoutedRequest;
import io.balsa.http.socket.ConnectionStage;
import io.balsa.model.Scope;
import io.balsa.show.ClusterView;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * The route for a backup of the running cluster. The response begins when the leader has sent the first bytes. After a
 * later failure the connection is closed without the last chunk, so that the client sees an incomplete response.
 */
@InternalApi
public record BackupRoutes(Gateway gateway) {
    private static final String WITH_DELETED_DATA = "withDeletedData";

    public List<Route> routes() {
        return List.of(Route.get(Scope.CLUSTER, "/api/v1/backup", this::backup)
                .withParameters(WITH_DELETED_DATA)
                .forAdministrators());
    }

    private CompletionStage<HttpResponse> backup(RoutedRequest routed) {
        boolean withDeletedData = routed.flag(WITH_DELETED_DATA);
        return gateway.view()
                .thenCompose(view -> gateway.ask(nodes -> {
                    requireWhole(routed, view);
                    BackupDownload download = prepare(nodes, view, withDeletedData);
                    if (routed.request().method().equals(HttpMethods.HEAD)) {
                        return CompletableFuture.completedFuture(response(Source.empty()));
                    }
                    CompletableFuture<HttpResponse> response = new CompletableFuture<>();
                    awaitFirstBytes(routed, download, response);
                    return response;
                }));
    }

    /** A job from before the shards must not go on as if it saved the whole cluster. */
    private static void requireWhole(RoutedRequest routed, ClusterView view) {
        if (view.hasShards() && !routed.namesGroup()) {
            throw HttpProblem.of(
                    ProblemType.CONFLICT,
                    "this would leave the shards out: use client.sh backup save,"
                            + " or /groups/NAME/api/v1/backup for each group");
        }
    }

    /** Once the response has begun, the first write to a closed connection ends it, and Pekko logs no error. */
    private static void awaitFirstBytes(
            RoutedRequest routed, BackupDownload download, CompletableFuture<HttpResponse> response) {
        download.next().whenComplete((first, failure) -> {
            if (failure != null
                    || ConnectionStage.readerGone(routed.request())
                            .toCompletableFuture()
                            .isDone()) {
                download.release();
                response.completeExceptionally(
                        failure != null
                                ? failure
                                : HttpProblem.unavailable("the client has closed its side of the connection"));
            } else if (first.length == 0) {
                awaitFirstBytes(routed, download, response);
            } else {
                response.complete(response(pieces(download, first)));
            }
        });
    }

    private static BackupDownload prepare(NodeAdmin nodes, ClusterView view, boolean withDeletedData) {
        return new BackupDownload(
                nodes,
                view.leading().orElseThrow(ClusterRoutes.noLeader(view)),
                view.leaderAddress().orElseThrow(ClusterRoutes.noLeader(view)),
                Timers.OF_PROCESS,
                withDeletedData);
    }

    /** Asks for a piece only when the client has taken the one before. */
    private static Source<ByteString, NotUsed> pieces(BackupDownload download, byte[] first) {
        return Source.single(first)
                .concat(Source.unfoldAsync(download, BackupRoutes::next))
                .filter(piece -> piece.length > 0)
                .map(ByteString::fromArrayUnsafe)
                .watchTermination((unused, ended) -> {
                    PekkoStages.direct(ended).whenComplete((done, failure) -> download.release());
                    return unused;
                });
    }

    private static CompletionStage<Optional<Pair<BackupDownload, byte[]>>> next(BackupDownload download) {
        return download.isComplete()
                ? CompletableFuture.completedFuture(Optional.empty())
                : download.next().thenApply(piece -> Optional.of(Pair.create(download, piece)));
    }

    private static HttpResponse response(Source<ByteString, NotUsed> bytes) {
        return Responses.empty(Responses.OK)
                .withEntity(HttpEntities.createChunked(ContentTypes.APPLICATION_OCTET_STREAM, bytes));
    }
}
