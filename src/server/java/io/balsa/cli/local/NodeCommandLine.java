package io.balsa.cli.local;

import io.balsa.InternalApi;
import java.nio.file.Path;
import java.util.List;

/**
 * The command that starts the process of a node.
 *
 * @param command the words of the command, without the node's configuration file, which comes last
 * @param javaOpts flags for the JVM in {@code JAVA_OPTS}; flags that the variable has already take precedence
 */
@InternalApi
public record NodeCommandLine(List<String> command, String javaOpts) {
    /**
     * Returns the command {@code bin/node.sh}.
     *
     * @param home holds {@code bin/node.sh}
     */
    public static NodeCommandLine script(Path home, String javaOpts) {
        return new NodeCommandLine(List.of(home.resolve("bin/node.sh").toString()), javaOpts);
    }
}
