/**
 * The servers that a client knows: how to reach them, which of them answer, and which one is the leader. Start with
 * {@link io.balsa.client.link.Endpoints}.
 */
package io.balsa.client.link;
