/**
 * RocksDB as the {@link io.balsa.store.Engine} for state on disk. A program only has to have this module on its class
 * path. No other module has native code.
 *
 * <p>RocksDB runs without its write-ahead log, in a folder that every start replaces by a checkpoint; {@link
 * io.balsa.store} says why. Begin with {@code RocksEngine}.
 */
@InternalApi
package io.balsa.rocksdb;

import io.balsa.InternalApi;
