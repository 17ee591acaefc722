/**
 * The lock provider for ShedLock. Only programs that have {@code net.javacrumbs.shedlock:shedlock-core} on their class
 * path can load it.
 */
package io.balsa.coordination.shedlock;
