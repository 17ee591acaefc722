/**
 * The way of a query to its answer. It waits for its read index in {@code QueriesAwaitingApply}, and perhaps for a
 * change of the state in {@code QueriesAwaitingChange}. {@code BackgroundQueries} reads the state on disk on other
 * threads, and {@code AnswersInFlight} limits the large answers that are on their way to clients.
 */
package io.balsa.machine.query;
