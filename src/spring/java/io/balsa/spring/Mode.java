package io.balsa.spring;

/** What an application is to its cluster. {@code balsa.mode} names it; without that, the other settings decide. */
enum Mode {
    /** A member of the cluster. */
    NODE,

    /** A client of nodes that run elsewhere. */
    CLIENT,

    /** A cluster of one, with a free port and temporary data. */
    DEVELOPMENT,

    /** The starter creates no bean. */
    OFF
}
