/**
 * Runs rarely used code once after the start, so that a node's first election is fast. Start with {@link
 * io.balsa.warmup.JvmWarmup}.
 */
package io.balsa.warmup;
