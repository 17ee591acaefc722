/**
 * Repeats the steps that a user's state machine took in a simulated cluster, without the cluster. A cluster shows a
 * mistake only when a fault meets it at the right moment. A replay makes that moment happen at every step, and is fast
 * enough to shrink a failure.
 *
 * <p>A {@link MachineCopy} runs each {@link Step} and returns an {@link Observation}. The plain replay is the model.
 * {@link LocalReplays} and {@link SecondJvmReplays} each change one circumstance, so a difference from the model names
 * its {@link Cause}. {@link ReplayChecks} makes sure of the cause and shrinks the {@link Counterexample}. {@link
 * CounterexampleReport} writes it down, with the {@link FieldValues} that differ and the {@link SuspectLines} of the
 * user's code.
 *
 * <p><b>The second JVM</b> ({@link SecondJvm}, {@link SecondJvmMain}) takes its {@link Conditions} with each request.
 * The JDK has no option for the clock or for the salt of {@code Set.of}, and a salt that is drawn often gives a small
 * set the same order again. So {@link SecondJvmAgent} redirects both to {@link ClockAndSalt}. Enums get other hash
 * codes because {@link ReloadingClassLoader} loads the user's classes again. No class of the first JVM is changed.
 *
 * <p><b>Reads</b> of a {@link Source} are found without an effect. {@link SignalInserter} lets each {@link
 * WatchedMethod} of the JDK send a {@link ReadSignal}, and {@link ReadWatcher} keeps a {@link Read} if the stack shows
 * that the user is its {@link Author}. The clocks are native, and have no code to change; that is why {@link
 * ClockRedirection} redirects their callers.
 */
package io.balsa.sim.replay;
