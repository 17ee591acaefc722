/**
 * The client of a cluster (§8).
 *
 * <ul>
 *   <li>{@link io.balsa.client.Connection} is the client for programs. Its {@code Transport} is the actor {@code
 *       RaftClient} of {@code src/core}, whose work is in {@code ClientActor}; or {@code HttpTransport}, which uses a
 *       {@code tunnel} and no Pekko.
 *   <li>A connection is a {@code ConnectionRuntime}, which sends the requests and is all that Balsa's own code needs,
 *       and the {@code Callbacks} that complete its stages.
 *   <li>{@code Timers} has its clock, its timers and its one way to retry. They end with the connection.
 *   <li>{@code RequestQueue} passes commands and queries from any thread to the transport, and {@code CallbackThread}
 *       passes the answers to the program.
 *   <li>{@link io.balsa.client.delivery} batches and repeats requests, and {@link io.balsa.client.link} finds the
 *       servers and the leader.
 * </ul>
 *
 * <p>The client numbers its commands in a session, so that the cluster applies a command once even if the client sends
 * it several times. Every request ends with exactly one {@link io.balsa.client.delivery.Outcome}: done, refused,
 * unavailable (not carried out), or unknown. It is unknown only for a command that was sent and not confirmed, or whose
 * reply can no longer be delivered.
 *
 * <p>Begin with {@link io.balsa.client.Connection}, then read {@link io.balsa.client.delivery.RequestDispatcher}.
 */
package io.balsa.client;
