/**
 * Output that the command line and HTTP share, so that both show the same.
 *
 * <ul>
 *   <li>{@link io.balsa.show.Answer} is one answer as a table, as JSON and as plain text. {@code TextTable}, {@code
 * Json}       and {@code LogListing} write these formats.
 *   <li>{@link io.balsa.client.Survey} asks all members for their status, and {@link io.balsa.show.ClusterView}
 *       combines the answers. Begin here to see what {@code client.sh status} and {@code /api/v1/status} report.
 *   <li>{@code MemberList}, {@code FollowerTable}, {@code EntryLine} and {@code EffectiveConfig} each turn one subject
 *       into an answer.
 *   <li>{@code diagnosis} finds problems of a cluster, for {@code client.sh diagnose}.
 *   <li>{@code Output} and {@code Console} print answers, for the verbs of both {@code cli} and {@code cli.offline}.
 * </ul>
 *
 * <p>Field names in JSON are part of the API: programs read them.
 */
package io.balsa.show;
