/**
 * HTTP on every node: the API under {@code /api/v1}, health checks, metrics and the dashboard.
 *
 * <p>Begin with {@link io.balsa.http.HttpServer}, the actor that listens, whose {@code routes} puts all routes
 * together. {@code Router} finds the {@code Route} for a request; each {@code *Routes} class has the handlers for one
 * subject. They reach the cluster through {@code Gateway}, so any node serves any request. A handler that throws
 * {@code HttpProblem} answers with a problem document.
 *
 * <p>{@code HttpPort} makes a stream of each connection that {@code Acceptor} takes, and {@code ConnectionTable} limits
 * them. {@code Authenticator} and {@code AuditLog} control access. {@code Page} serves the dashboard, and
 * {@code CrossOriginPolicy} decides which pages may read a response.
 * {@link io.balsa.http.EventListener} passes the events of the node to {@code EventRing} (the event
 * stream), {@code monitor.Health} (readiness) and {@code NodeMeters} (metrics).
 *
 * <p>{@code TunnelRoutes} opens a {@code Tunnel} for a Java client; {@link io.balsa.client.tunnel} explains it.
 *
 * <p>To add a route: write a handler in the {@code *Routes} class of its subject, name it in {@code routes()} there
 * with the parameters, headers and body that it reads, and describe it in {@code openapi.json}. {@code RouteInputs}
 * refuses everything else. {@code OpenApiTest} and {@code HttpInputsIT} compare the routes with their description.
 */
@InternalApi
package io.balsa.http;

import io.balsa.InternalApi;
