/**
 * A {@link SimServer} is a production server in a {@link SimEnvironment}. Its processes reach their peers through
 * {@link SimLinks} and their disk through a {@link ProcessDisk}, where syncs take time. Production clients reach it
 * through a {@link SimDialer}.
 */
package io.balsa.sim.server;
