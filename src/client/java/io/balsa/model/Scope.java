package io.balsa.model;

import io.balsa.InternalApi;

/** What a verb, a route or a finding is about in a cluster with shards. Each must declare it. */
@InternalApi
public enum Scope {
    /** One process or its files, whichever groups it has. */
    NODE,
    /** The group that the user names, or else the main group. */
    GROUP,
    /**
     * Many keys, locks or the like, which a set spreads over its shards. It must tell a user who has named neither a
     * group nor a set that the shards are left out.
     */
    SET,
    /** All groups. */
    CLUSTER
}
