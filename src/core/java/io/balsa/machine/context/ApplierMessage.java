package io.balsa.machine.context;

import io.balsa.InternalApi;

/** A message for the applier, which has the table of them. */
@InternalApi
public interface ApplierMessage {}
