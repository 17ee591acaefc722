package io.balsa.http.api;

import io.balsa.InternalApi;
import io.balsa.config.PeerList;
import io.balsa.http.handler.Gateway;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.Responses;
import io.balsa.http.handler.Route;
import io.balsa.http.handler.RoutedRequest;
import io.balsa.model.PeerAddress;
import io.balsa.model.Scope;
import io.balsa.protocol.Members;
import io.balsa.protocol.reply.AdminReply.SnapshotTaken;
import io.balsa.show.ClusterView;
import io.balsa.show.MemberList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Routes that change the cluster itself: its members, its leader, its snapshots, its replicas. */
@InternalApi
public record AdminRoutes(Gateway gateway) {

    public List<Route> routes() {
        Stream<Route> own = Stream.of(
                Route.post(Scope.CLUSTER, "/api/v1/members", this::changeMembers)
                        .withBody(),
                Route.delete(Scope.CLUSTER, "/api/v1/members/{id}", this::removeMember)
                        .withParameters("withoutQuorum"),
                Route.post(Scope.GROUP, "/api/v1/leader/transfer", this::transfer)
                        .withBody(),
                Route.post(Scope.SET, "/api/v1/snapshot", this::snapshot).withParameters("node"));
        return Stream.concat(own, new ReplicaRoutes(gateway).routes())
                .map(Route::forAdministrators)
                .toList();
    }

    private CompletionStage<HttpResponse> changeMembers(RoutedRequest routed) {
        return JsonBody.of(routed, "add", "promote", "demote", "remove", "renew", "withoutQuorum")
                .thenCompose(body -> change(HttpProblem.checked(() -> new Members(
                        addresses(body),
                        body.texts("promote"),
                        body.texts("demote"),
                        body.texts("remove"),
                        body.texts("renew"),
                        body.flag("withoutQuorum")))));
    }

    private static Map<String, String> addresses(JsonBody body) {
        Map<String, String> addresses = new LinkedHashMap<>(body.textsByName("add"));
        addresses.replaceAll((id, address) -> PeerAddress.expand(address));
        addresses.values().stream()
                .filter(address -> !PeerAddress.isFull(address))
                .findFirst()
                .ifPresent(address -> {
                    throw HttpProblem.badRequest(address + " is not an address of the form " + PeerAddress.FORM);
                });
        PeerList list = new PeerList();
        addresses.forEach((id, address) -> list.add(id, address).ifPresent(why -> {
            throw HttpProblem.badRequest(id + " at " + address + " cannot be a member: it " + why);
        }));
        return addresses;
    }

    private CompletionStage<HttpResponse> removeMember(RoutedRequest routed) {
        Members removal = HttpProblem.checked(() -> Members.removing(routed.word("id")));
        return change(routed.flag("withoutQuorum") ? removal.forced() : removal);
    }

    private CompletionStage<HttpResponse> change(Members members) {
        return gateway.administer(admin -> admin.members()
                        .change(members)
                        .thenCompose(committed -> admin.members().afterChange()))
                .thenApply(after ->
                        Responses.json(MemberList.of(ClusterView.from(after)).json()));
    }

    private CompletionStage<HttpResponse> transfer(RoutedRequest routed) {
        return JsonBody.ofOptional(routed, "to")
                .thenCompose(body -> gateway.administer(admin -> admin.transfer(body.optionalText("to"))))
                .thenApply(after -> Responses.json(
                        ClusterView.from(after).leaderAnswer().orElseThrow().json()));
    }

    private CompletionStage<HttpResponse> snapshot(RoutedRequest routed) {
        return gateway.administer(admin -> admin.snapshot(routed.query("node")))
                .thenApply(taken -> taken.entrySet().stream()
                        .map(one -> fields(one.getKey(), one.getValue()))
                        .toList())
                .thenApply(list -> Responses.json(Map.of("snapshots", list)));
    }

    private static Record fields(String node, SnapshotTaken taken) {
        record Taken(String node, long index, long term) {}
        record Refused(String node, String refusal) {}
        return taken.refusal().isEmpty()
                ? new Taken(node, taken.last().index(), taken.last().term())
                : new Refused(node, taken.refusal().get());
    }
}
