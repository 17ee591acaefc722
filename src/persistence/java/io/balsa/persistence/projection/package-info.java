/**
 * Projections of Pekko Projection whose offsets are in Balsa's key-value store. {@link
 * io.balsa.persistence.projection.BalsaProjection} creates them.
 *
 * <p>Pekko has no public interface for a store of offsets. So this package extends the class that Pekko's own modules
 * for JDBC and R2DBC extend, and gets their strategies of recovery, status observers and telemetry. The build compiles
 * it against Pekko Projection 1.0 for Scala 2.13, and 1.1 for Scala 3.
 *
 * <p>One key has the offset and the owner of a projection. Every write of an instance requires that this key is
 * unchanged, so an instance that another one has replaced writes nothing.
 */
package io.balsa.persistence.projection;
