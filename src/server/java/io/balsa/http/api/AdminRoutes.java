package io.balsa.http.api;

import io.balsa.InternalApi;
import io.balsa.config.PeerList;
import io.balsa.http.handler.Gateway;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.ProblemType;
import io.balsa.http.handler.Responses;
import io.balsa.http.handler.Route;
import io.balsa.http.handler.RoutedRequest;
import io.balsa.model.PeerAddress;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.AdminRequest.Members;
import io.balsa.protocol.reply.AdminReply.MembersChanged;
import io.balsa.protocol.reply.AdminReply.SnapshotTaken;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.protocol.reply.AdminReply.Transferred;
import io.balsa.show.ClusterView;
import io.balsa.show.MemberList;
import io.balsa.threads.TimerThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Routes that change the cluster itself: its members, its leader, its snapshots, its replicas.
 *
 * @param timeout how long to wait for the next leader
 */
@InternalApi
public record AdminRoutes(Gateway gateway, Duration timeout) {
    private static final Duration SHORT_DELAY = Duration.ofMillis(50);

    public List<Route> routes() {
        Stream<Route> own = Stream.of(
                Route.post("/api/v1/members", this::changeMembers).withBody(),
                Route.delete("/api/v1/members/{id}", this::removeMember).withParameters("withoutQuorum"),
                Route.post("/api/v1/leader/transfer", this::transfer).withBody(),
                Route.post("/api/v1/snapshot", this::snapshot).withParameters("node"));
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
        return gateway.view()
                .thenCompose(view -> unavailableIsUnknown(gateway.ask(nodes ->
                        nodes.changeMembers(view.leaderAddress().orElseThrow(ClusterRoutes.noLeader(view)), members))))
                .thenCompose(answer -> {
                    answer.refusal().ifPresent(why -> {
                        boolean inPart = new AdminQuestion.ChangeMembers(members).mayBeMadeInPart(why);
                        throw answer.reason()
                                .map(reason -> refusedUnless(inPart, reason))
                                .orElseGet(() -> problem(why, inPart));
                    });
                    return viewAfterChange();
                })
                .thenApply(view -> Responses.json(MemberList.of(view).json()));
    }

    /**
     * Reports an unavailable member as an unknown outcome: it may have started the change before it stopped answering.
     */
    private static <T> CompletionStage<T> unavailableIsUnknown(CompletionStage<T> answer) {
        return answer.exceptionally(failure -> {
            HttpProblem problem = HttpProblem.of(failure);
            boolean silent = problem.type() == ProblemType.UNAVAILABLE || problem.type() == ProblemType.OUTCOME_UNKNOWN;
            throw silent ? unknown(problem.getMessage()) : problem;
        });
    }

    /** The leader has accepted the change, so no failure may say that nothing was done. */
    private CompletionStage<ClusterView> viewAfterChange() {
        return gateway.view().exceptionally(failure -> {
            throw unknown(HttpProblem.of(failure).getMessage());
        });
    }

    private static HttpProblem unknown(String reason) {
        String detail = reason + "; it may still be done, in full or in part; repeating the request is safe";
        return HttpProblem.of(ProblemType.OUTCOME_UNKNOWN, detail).repeatable();
    }

    private static HttpProblem problem(MembersChanged.Refusal refusal, boolean inPart) {
        return switch (refusal) {
            case NOT_LEADER, LEADERSHIP_LOST -> unknown("the leader stepped down");
            case NOT_READY -> HttpProblem.unavailable("the leader was just elected and has committed nothing yet");
            case UNDER_WAY ->
                HttpProblem.unavailable("a change is under way, perhaps from an earlier attempt of this request")
                        .repeatable();
            case NO_ROOM -> HttpProblem.unavailable("the leader's disk has no room");
            case NOT_A_MEMBER -> HttpProblem.of(ProblemType.NO_SUCH_MEMBER, "a node is named that is not a member");
            case TAKEN -> HttpProblem.of(ProblemType.CONFLICT, "that name or address belongs to a member already");
            case SENSELESS ->
                HttpProblem.of(ProblemType.CONFLICT, "no voter would be left, or a name or an address is invalid");
            case NO_QUORUM ->
                refusedUnless(
                        inPart,
                        "no majority of the new voters answers, so the cluster could stop working; start their nodes"
                                + " first; withoutQuorum makes the change anyway");
            case NOT_CAUGHT_UP ->
                unknown("the member to promote does not answer or does not keep up, and still has no vote");
        };
    }

    /** @param inPart whether the leader may have made the first step of the change */
    private static HttpProblem refusedUnless(boolean inPart, String reason) {
        return inPart ? unknown(reason) : HttpProblem.of(ProblemType.CONFLICT, reason);
    }

    private CompletionStage<HttpResponse> transfer(RoutedRequest routed) {
        return JsonBody.ofOptional(routed, "to").thenCompose(body -> {
            Optional<String> target = body.optionalText("to");
            return gateway.view().thenCompose(view -> transfer(view, target));
        });
    }

    private CompletionStage<HttpResponse> transfer(ClusterView view, Optional<String> target) {
        target.filter(id -> !view.nodes().containsKey(id)).ifPresent(id -> {
            throw HttpProblem.of(ProblemType.NO_SUCH_MEMBER, id + " is not a member");
        });
        Status leader = view.leading().orElseThrow(ClusterRoutes.noLeader(view));
        String address = view.leaderAddress().orElseThrow(ClusterRoutes.noLeader(view));
        boolean leadsAlready = target.equals(Optional.of(leader.node()));
        long end = System.nanoTime() + timeout.toNanos();
        return unavailableIsUnknown(gateway.ask(nodes -> nodes.transfer(address, target)))
                .thenCompose(answer -> {
                    answer.reason().ifPresent(reason -> {
                        throw HttpProblem.of(ProblemType.CONFLICT, reason);
                    });
                    // If the leader has stepped down before it got the request, the next leader shows the outcome.
                    answer.refusal()
                            .filter(why -> why != Transferred.Refusal.NOT_LEADER)
                            .ifPresent(why -> {
                                throw problem(why, target.orElse("the next leader"));
                            });
                    return leadsAlready ? CompletableFuture.completedFuture(view) : awaitNextLeader(leader.term(), end);
                })
                .thenApply(after -> leads(after, target));
    }

    private static HttpProblem problem(Transferred.Refusal refusal, String target) {
        return switch (refusal) {
            case NOT_A_VOTER -> HttpProblem.of(ProblemType.CONFLICT, target + " has no vote and cannot lead");
            case NOBODY_ELSE -> HttpProblem.of(ProblemType.CONFLICT, "the leader is the only voter");
            case IN_VAIN -> unknown("no member took over within an election timeout");
            case UNDER_WAY -> HttpProblem.unavailable("another transfer is under way");
            case NOT_LEADER -> HttpProblem.unavailable("the leader has just stepped down");
        };
    }

    /** Returns the view as soon as a member leads in a newer term. */
    private CompletionStage<ClusterView> awaitNextLeader(long term, long end) {
        return viewAfterChange().thenCompose(view -> {
            if (view.term() > term && view.isLed()) {
                return CompletableFuture.completedFuture(view);
            }
            if (System.nanoTime() - end > 0) {
                throw HttpProblem.of(ProblemType.OUTCOME_UNKNOWN, "no member has taken over in time");
            }
            return TimerThread.pause(SHORT_DELAY).thenCompose(later -> awaitNextLeader(term, end));
        });
    }

    private static HttpResponse leads(ClusterView view, Optional<String> target) {
        String leader = view.leader().orElseThrow(ClusterRoutes.noLeader(view));
        target.filter(id -> !id.equals(leader)).ifPresent(id -> {
            throw HttpProblem.of(
                            ProblemType.OUTCOME_UNKNOWN,
                            "the leadership has moved, but " + leader + " leads instead of " + id)
                    .repeatable();
        });
        return Responses.json(view.leaderAnswer().orElseThrow().json());
    }

    /** Takes a snapshot on one member, or on all that answer. */
    private CompletionStage<HttpResponse> snapshot(RoutedRequest routed) {
        return gateway.view().thenCompose(view -> {
            List<ClusterView.Node> members = routed.query("node")
                    .map(id -> List.of(ClusterRoutes.answering(view, id)))
                    .orElseGet(view::answering);
            CompletionStage<List<Record>> all = CompletableFuture.completedFuture(new ArrayList<>());
            for (ClusterView.Node member : members) {
                CompletionStage<SnapshotTaken> taken =
                        unavailableIsUnknown(gateway.ask(nodes -> nodes.snapshot(member.address())));
                all = all.thenCombine(taken, (list, one) -> {
                    list.add(fields(member.id(), one, members.size() > 1));
                    return list;
                });
            }
            return all.thenApply(list -> Responses.json(Map.of("snapshots", list)));
        });
    }

    /**
     * @param others whether further members were asked; then a refusal is part of the answer, so that their answers are
     *     not lost
     */
    private static Record fields(String node, SnapshotTaken taken, boolean others) {
        record Taken(String node, long index, long term) {}
        record Refused(String node, String refusal) {}
        if (taken.refusal().isEmpty()) {
            return new Taken(node, taken.last().index(), taken.last().term());
        } else if (others) {
            return new Refused(node, taken.refusal().get());
        }
        throw HttpProblem.unavailable(
                node + " took no snapshot: " + taken.refusal().get());
    }
}
