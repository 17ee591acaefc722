/**
 * The command line {@code bin/client.sh}.
 *
 * <p>Begin with {@link io.balsa.cli.ClientMain}, which has the options of all verbs, and {@code Verbs}, which lists the
 * verbs and turns a line into an exit code. A {@code Verb} sends requests to its {@code Cluster} and prints one
 * {@link io.balsa.show.Answer}, or throws a {@code Failure}: a message, a hint and a
 * {@link io.balsa.cli.failure.ClientExitCode}.
 *
 * <p>To add a verb:
 *
 * <ol>
 *   <li>Write a subclass of {@code Verb} with picocli's {@code @Command} beside the verbs of its subject, for example
 *       in {@code ClusterVerbs}. A verb for the data folder of a stopped node extends {@code OfflineVerb} instead.
 *   <li>Add the class to {@code Verbs.VERBS}, or to the {@code subcommands} of its group. Declare its scope with
 *       {@code @Covers}.
 *   <li>A new request to a node is an {@code AdminQuestion}, which {@code client.Administration} sends; the verb only
 *       parses and prints. Add any other request to {@code Cluster},
 *       {@code RemoteCluster} and the tests' {@code InMemoryCluster}.
 *   <li>Run {@code CliPageTest}: it prints the commands that update the page {@code cli.md} and the list of words that
 *       scripts may use.
 * </ol>
 *
 * <p>This package has the verbs and their parser. The packages below: {@code cluster} (the way to the nodes),
 * {@code failure} (messages and exit codes), {@code offline} (verbs for data folders and backups), {@code bulk}
 * (export, import, and deleting a prefix), {@code program} (the processes under a lock), {@code pod} (Kubernetes),
 * {@code script} (the words of a line), {@code bench}, {@code prompt}, and {@code local} (clusters of processes on this
 * machine, and {@code bin/demo.sh}).
 */
package io.balsa.cli;
