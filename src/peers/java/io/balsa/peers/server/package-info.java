/** Servers under the load of their clients. */
package io.balsa.peers.server;
