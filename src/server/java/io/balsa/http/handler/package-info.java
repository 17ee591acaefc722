/**
 * What the handler of a {@code Route} works with. It reads a {@code RoutedRequest}, and reaches the cluster through
 * {@code Gateway}, so any node serves any request. It answers with one of {@code Responses}, or throws an
 * {@code HttpProblem}.
 */
package io.balsa.http.handler;
