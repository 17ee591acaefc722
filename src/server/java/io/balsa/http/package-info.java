/**
 * HTTP on every node: the API under {@code /api/v1}, health checks, metrics and the dashboard.
 *
 * <p>Begin with {@link io.balsa.http.HttpServer}, the actor that listens. {@code AllRoutes} lists the routes, and
 * {@code Router} finds the one for a request. Each package below uses only those that follow it here:
 *
 * <pre>
 *   api, monitoring, tunnel   the routes: for programs, for operators, and for the Java client
 *   waiting                   requests that wait for a lock or a change
 *   access, socket            who may send a request; connections and their limits
 *   handler                   what every handler works with: its request, its response, the cluster
 * </pre>
 *
 * <p>To add a route: write a handler in the {@code *Routes} class of its subject, name it in {@code routes()} there
 * with the parameters, headers and body that it reads, and describe it in {@code openapi.json}. {@code RouteInputs}
 * refuses everything else. {@code OpenApiTest} and {@code HttpInputsIT} compare the routes with their description.
 * {@code ApiDescription} says how to describe a route that a set has too.
 */
@InternalApi
package io.balsa.http;

import io.balsa.InternalApi;
