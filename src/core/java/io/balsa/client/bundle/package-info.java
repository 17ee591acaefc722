/**
 * Puts small requests of the clients in one actor system into common messages. A message between processes costs ten
 * times as much as a command in it, and a client can fill a message only with the commands of one session.
 *
 * <p>Each client keeps its own session, timeouts and repetitions, and receives the answers that it would have received
 * alone. A lost bundle is a lost message for each of its clients. A request never waits for others to come, only for a
 * server that has not answered earlier bundles. Begin with {@code Bundler}.
 */
@InternalApi
package io.balsa.client.bundle;

import org.apache.pekko.annotation.InternalApi;
