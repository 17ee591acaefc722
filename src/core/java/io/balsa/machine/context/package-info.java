/**
 * What all parts of the applier share: its dependencies, its mailbox and timers, and the figures that it publishes to
 * other threads. A part that needs a timer or another thread sends itself a {@code Task}, which the applier runs.
 */
package io.balsa.machine.context;
