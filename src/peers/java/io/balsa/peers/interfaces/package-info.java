/**
 * The suite that times each feature through each interface. This package starts the nodes, takes the turns and prints
 * the table. The operations and the clients are in {@code io.balsa.peers.drivers} of {@code src/peers/application}.
 */
package io.balsa.peers.interfaces;
