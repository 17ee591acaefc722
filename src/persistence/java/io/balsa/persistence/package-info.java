/**
 * Pekko Persistence on Balsa: a journal, a snapshot store, a durable state store, and their queries. An application
 * selects them by including {@code balsa-persistence.conf}, and uses Pekko's API. {@link
 * io.balsa.persistence.BalsaReadJournal} has the queries for Java, {@link io.balsa.persistence.BalsaScalaReadJournal}
 * those for Scala, and {@link io.balsa.persistence.JournalImport} moves another journal in.
 *
 * <p>The module uses only Balsa's public API, and has three layers:
 *
 * <pre>
 * Pekko's interfaces   JournalPlugin   SnapshotPlugin   StatePlugin   QueryPlugin    convert types, and nothing else
 * what they do         Events          Snapshots        States        EventQueries   serialize, batch and page
 * the cluster          JournalClient, which EarlyStart may start; the package machine on the nodes
 * </pre>
 *
 * <p>A read may overtake a command that is in flight, so {@code Turns} sends one request at a time for each entity.
 */
package io.balsa.persistence;
