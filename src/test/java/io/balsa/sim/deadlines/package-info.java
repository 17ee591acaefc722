/**
 * Seeds of the effects with all that a user's simulation leaves out: a wrong clock, competing readers, a full quota,
 * skips and restores. They judge only what programs see, and share no model with {@code sim.effects}.
 */
package io.balsa.sim.deadlines;
