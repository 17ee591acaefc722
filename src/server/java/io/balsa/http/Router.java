package io.balsa.http;

import io.balsa.http.access.AuditLog;
import io.balsa.http.access.Authenticator;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.ProblemType;
import io.balsa.http.handler.Responses;
import io.balsa.http.handler.Route;
import io.balsa.http.handler.RoutedRequest;
import io.balsa.http.monitoring.EventRoutes;
import io.balsa.http.waiting.WaitingRequests;
import io.balsa.threads.QueuedLogger;
import io.balsa.tls.CredentialFiles;
import io.balsa.tls.keys.CertificateIdentity;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.slf4j.Logger;

/** Finds the route for each request, authenticates the client, and turns every failure into a problem document. */
final class Router {
    private static final Logger LOG = QueuedLogger.of(Router.class);

    /**
     * The name in metrics for all unknown paths: with their own names, clients could create any number of time series.
     */
    private static final String UNKNOWN_PATH = "none";

    private static final String KEYS = "/api/v1/kv";

    /** The target {@code *} of an OPTIONS request about the whole server (RFC 9112 §3.2.4). */
    private static final List<String> WHOLE_SERVER = List.of("*");

    private final ActorSystem<?> system;
    private final HttpServer.Setup setup;
    private final GroupRoutes groups;
    private final Authenticator authenticator;
    private final AuditLog audit = new AuditLog();
    private final Predicate<String> isOwnHost;
    private final BooleanSupplier overrun;

    /**
     * @param isOwnHost returns true if a request with this {@code Host} header is meant for this node
     * @param overrun returns true while the requests under way have taken all slots
     */
    Router(
            ActorSystem<?> system,
            HttpServer.Setup setup,
            GroupRoutes groups,
            Predicate<String> isOwnHost,
            BooleanSupplier overrun) {
        this.system = system;
        this.setup = setup;
        this.groups = groups;
        this.authenticator =
                new Authenticator(setup.config().http().access(), CredentialFiles.of(system.classicSystem()));
        this.isOwnHost = isOwnHost;
        this.overrun = overrun;
    }

    CompletionStage<HttpResponse> handle(HttpRequest request) {
        long begin = System.nanoTime();
        GroupRoutes.Found target = groups.find(request);
        GroupRoutes.Group group = target.group();
        List<Route> ofPath = group.table().find(target.path());
        String template = ofPath.isEmpty() ? UNKNOWN_PATH : inMetrics(ofPath.get(0), request);
        List<Route> offered = target.path().equals(WHOLE_SERVER) ? group.table().all() : ofPath;
        return answer(request, target, ofPath).handle((response, failure) -> {
            Optional<HttpProblem> problem =
                    Optional.ofNullable(failure).map(HttpProblem::of).map(group::naming);
            String outcome = problem.map(known -> known.type().code()).orElse("ok");
            Duration took = Duration.ofNanos(System.nanoTime() - begin);
            setup.listener().meters().answered(group.name(), request.method().value(), template, outcome, took);
            HttpResponse answer = problem.map(
                            known -> problemResponse(request, known, failure, allowed(offered), group))
                    .orElseGet(
                            () -> isOptions(request) ? Responses.with(response, "Allow", allowed(offered)) : response);
            return template.startsWith(KEYS) ? withGeneration(answer, group) : answer;
        });
    }

    /**
     * Names the generation of the indexes in an answer. This node may lag behind the leader that has answered. A
     * watcher that sends the older generation back is told of a gap, which is safe.
     */
    private static HttpResponse withGeneration(HttpResponse answer, GroupRoutes.Group group) {
        return Responses.with(
                answer, "Raft-Generation", Long.toString(group.generation().getAsLong()));
    }

    /** Returns the name of a route in metrics. Requests that wait have another one, because their answers take long. */
    private static String inMetrics(Route route, HttpRequest request) {
        return WaitingRequests.mayWait(request) ? route.template() + "?wait" : route.template();
    }

    private CompletionStage<HttpResponse> answer(HttpRequest request, GroupRoutes.Found target, List<Route> ofPath) {
        List<String> path = target.path();
        String method = method(request);
        Optional<Route> found =
                ofPath.stream().filter(route -> route.method().equals(method)).findFirst();
        if (found.isEmpty() && !request.entity().isStrict()) {
            request.discardEntityBytes(system);
        }
        try {
            requireOwnOrigin(request);
            if (found.isEmpty() && isOptions(request) && (!ofPath.isEmpty() || path.equals(WHOLE_SERVER))) {
                return CompletableFuture.completedFuture(Responses.empty(Responses.NO_CONTENT));
            }
            Route route = found.orElseThrow(() ->
                    target.problem().orElseGet(() -> unanswered("/" + String.join("/", path), ofPath)));
            Optional<CertificateIdentity> sender = admit(request, route);
            requireRoomForBody(request);
            Map<String, String> words = target.group().table().words(route, path);
            RoutedRequest routed = new RoutedRequest(
                    request, words, system, setup.config().http().limits());
            return route.isForAdministrators()
                    ? answerAudited(routed, route, sender, target.group())
                    : answer(routed, route);
        } catch (RuntimeException failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    /** Returns the method by which to find a route. HEAD uses the routes of GET (RFC 9110 §9.3.2). */
    private static String method(HttpRequest request) {
        String method = request.method().value();
        return method.equals("HEAD") ? "GET" : method;
    }

    private static boolean isOptions(HttpRequest request) {
        return request.method().value().equals("OPTIONS");
    }

    /** Authenticates the client. Returns its identity, if the route needs one. */
    private Optional<CertificateIdentity> admit(HttpRequest request, Route route) {
        Authenticator.Decision decision = authenticator.authenticate(request, route.least());
        if (decision.refusal().isEmpty()) {
            return decision.who();
        }
        HttpProblem refusal = decision.refusal().get();
        request.discardEntityBytes(system);
        audit.refused(decision.who(), target(request), refusal.type().code());
        throw refusal;
    }

    /**
     * Some bodies are read before a route checks its limit. Without this check, each of thousands of connections could
     * keep a large head in memory by holding back its body.
     */
    private void requireRoomForBody(HttpRequest request) {
        if (!request.entity().isStrict() && overrun.getAsBoolean()) {
            request.discardEntityBytes(system);
            throw Route.crowded();
        }
    }

    /**
     * Answers a request of an administrator and records it in the audit log. Reads the body first, because it is part
     * of the record.
     */
    private CompletionStage<HttpResponse> answerAudited(
            RoutedRequest routed, Route route, Optional<CertificateIdentity> who, GroupRoutes.Group group) {
        HttpRequest request = routed.request();
        audit.obstacle().ifPresent(obstacle -> {
            routed.discardBody();
            throw HttpProblem.unavailable(obstacle);
        });
        boolean hasNoBody = request.entity().isKnownEmpty();
        CompletionStage<byte[]> body = hasNoBody ? CompletableFuture.completedFuture(new byte[0]) : routed.body();
        return body.thenCompose(bytes -> answerWhole(routed, bytes, route).handle((response, failure) -> {
            String outcome =
                    failure == null ? "ok" : HttpProblem.of(failure).type().code();
            audit.done(
                    who,
                    target(request)
                            + (group.name().equals(setup.config().settings().group()) ? "" : " in " + group.name()),
                    bytes,
                    outcome);
            if (failure != null) {
                throw new CompletionException(failure);
            }
            return response;
        }));
    }

    /** Refuses a body that is too long for the audit log. */
    private static CompletionStage<HttpResponse> answerWhole(RoutedRequest routed, byte[] body, Route route) {
        return body.length > AuditLog.MAX_BODY
                ? CompletableFuture.failedFuture(HttpProblem.of(
                        ProblemType.TOO_LARGE,
                        body.length + " bytes, more than " + AuditLog.MAX_BODY + " for an administrative request"))
                : answer(routed.with(body), route);
    }

    private static CompletionStage<HttpResponse> answer(RoutedRequest routed, Route route) {
        try {
            return route.inputs().check(routed, route.handler()::answer);
        } catch (RuntimeException failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    private static String target(HttpRequest request) {
        return request.method().value() + " " + request.getUri().getPathString() + query(request);
    }

    private static String query(HttpRequest request) {
        return request.getUri().rawQueryString().map(query -> "?" + query).orElse("");
    }

    /**
     * Refuses writes from pages of other servers, and all requests with the name of another host. A browser that
     * reaches this port may have any page open; such a page may read, but not write.
     */
    private void requireOwnOrigin(HttpRequest request) {
        Optional<String> origin = request.getHeader("Origin").map(HttpHeader::value);
        String host = request.getHeader("Host").map(HttpHeader::value).orElse("");
        if (!isOwnHost.test(host)) {
            String hint = "; add it to raft.http.peers if it is one, or let the proxy send Host: localhost";
            throw HttpProblem.of(ProblemType.FOREIGN_ORIGIN, "the host " + host + " is not the name of a node" + hint);
        }
        boolean own = origin.isEmpty() || origin.get().endsWith("://" + host);
        if (!own && !method(request).equals("GET")) {
            throw HttpProblem.of(ProblemType.FOREIGN_ORIGIN, "the origin " + origin.get() + " is not " + host);
        }
    }

    private static HttpProblem unanswered(String path, List<Route> ofPath) {
        return ofPath.isEmpty()
                ? HttpProblem.of(
                        ProblemType.NO_SUCH_RESOURCE,
                        "there is nothing under " + path
                                + "; /api/v1/openapi.json lists all paths, and a slash within a key is written %2F")
                : HttpProblem.of(ProblemType.METHOD_NOT_ALLOWED, path + " takes " + allowed(ofPath));
    }

    private static String allowed(List<Route> ofPath) {
        Stream<String> methods = ofPath.stream()
                .map(Route::method)
                .flatMap(method -> method.equals("GET") ? Stream.of("GET", "HEAD") : Stream.of(method));
        return Stream.concat(methods, Stream.of("OPTIONS")).distinct().collect(Collectors.joining(", "));
    }

    private static HttpResponse problemResponse(
            HttpRequest request, HttpProblem problem, Throwable failure, String allowed, GroupRoutes.Group group) {
        if (problem.type() == ProblemType.INTERNAL) {
            LOG.error("{} {} was not answered", request.method().value(), request.getUri(), failure);
        }
        if (problem.type().isPassing() && EventRoutes.isStreamWanted(request)) {
            return EventRoutes.later(problem);
        }
        HttpResponse response = problem.toResponse(group.leader().get().map(id -> id.name()));
        return switch (problem.type()) {
            case METHOD_NOT_ALLOWED -> Responses.with(response, "Allow", allowed);
            case UNSUPPORTED_ENCODING -> Responses.with(response, "Accept-Encoding", "identity");
            case UNAUTHENTICATED -> Responses.with(response, "WWW-Authenticate", "Bearer realm=\"balsa\"");
            default -> response;
        };
    }
}
