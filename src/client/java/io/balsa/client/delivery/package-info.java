/**
 * The requests of a client: batches calls, numbers commands in a session, and repeats each request until it is
 * answered. Start with {@link io.balsa.client.delivery.RequestDispatcher}.
 */
package io.balsa.client.delivery;
