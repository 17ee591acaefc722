/**
 * Checks what Balsa makes of the effects of a typed machine: its timers, stashed commands, watched sessions and events.
 *
 * <p>{@link io.balsa.sim.effects.ObservedEffects} notes each {@code HandlerCall} in the cluster, with the actions that
 * the handler has returned. {@code EffectModel} follows these actions in plain collections, and so knows which handler
 * must be called next, and what each reader and waiter must be told. It shares no code with {@code typed.effect}, and
 * never looks at a snapshot. {@link io.balsa.sim.effects.SentEntries} gives it the time of every entry, also of those
 * that reach no machine.
 *
 * <p>A seed lasts a few seconds. {@code TimeLeaps} lets longer timers fire too.
 */
package io.balsa.sim.effects;
