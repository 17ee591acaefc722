package io.balsa.machine.context;

import io.balsa.InternalApi;

/**
 * Runs an action on the applier's thread, between two commands. What it throws ends the applier. A task is also the key
 * of its timer, so keep it in a field to restart or cancel that.
 */
@InternalApi
public record Task(Runnable action) implements ApplierMessage {}
