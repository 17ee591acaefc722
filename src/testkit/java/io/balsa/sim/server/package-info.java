/**
 * A {@link SimServer} is a production server in a {@link SimEnvironment}. Its processes reach their peers through
 * {@link SimLinks} and their disk through a {@link ProcessDisk}, where syncs take time. Production clients reach it
 * through a {@link SimDialer}, and a {@link SimConnection} is the process of a program with such a client.
 */
package io.balsa.sim.server;
