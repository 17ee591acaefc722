/** Decides when a snapshot is due (§7), and writes it while commands are applied. */
@InternalApi
package io.balsa.machine.snapshot;

import io.balsa.InternalApi;
