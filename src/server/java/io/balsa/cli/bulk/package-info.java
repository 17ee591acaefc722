/**
 * Moves many keys at once, for the verbs {@code export}, {@code import} and {@code del --prefix}. The cluster has no
 * commands of its own for them: they list pages and send transactions, so each entry of the log is a bounded amount of
 * work, and the roles apply as to any other read and write.
 *
 * <p>An {@link io.balsa.cli.bulk.Export} writes a {@link io.balsa.cli.bulk.KeyCopy}, which shows one moment.
 *
 * <p>An {@link io.balsa.cli.bulk.Import} has three steps, and only the last one changes the cluster:
 *
 * <ol>
 *   <li>{@code PairReader} reads the whole input, in any of the {@code Format}s, into {@code SortedFile}. So a mistake
 *       in the last line of a pipe is found before the first write, and a key that occurs twice has one value.
 *   <li>The sorted pairs are compared with the {@code PresentPairs}.
 *   <li>{@code Batches} writes those that differ. Equal ones are not written, so an import can be repeated.
 * </ol>
 */
package io.balsa.cli.bulk;
