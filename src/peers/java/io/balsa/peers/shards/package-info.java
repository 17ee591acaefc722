/** The suites that measure sets of shards: idle ones, busy ones, and those on more nodes. */
package io.balsa.peers.shards;
