/** The event-sourced application of the suite {@code persistence}. Only its configuration differs between journals. */
package io.balsa.peers.application;
