/** Keeps requests in flight for the verb {@code bench}, and records how long they take. */
package io.balsa.cli.bench;
