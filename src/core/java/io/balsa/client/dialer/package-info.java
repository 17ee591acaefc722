/** How the actor client reaches a server: over Artery, or directly in its own node. Start with {@code Dialer}. */
package io.balsa.client.dialer;
