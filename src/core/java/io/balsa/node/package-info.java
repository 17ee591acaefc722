/**
 * The actors of one node, put together. {@code Guardian} spawns and watches them, for {@code io.balsa.Raft} and for
 * {@code bin/node.sh} alike. What differs between the two is in their {@code Guardian.Owner}.
 */
package io.balsa.node;
