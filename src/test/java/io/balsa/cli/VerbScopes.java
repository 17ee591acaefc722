package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.Scope;
import io.balsa.show.Covers;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine;

/** The verbs that the help lists, with their declared scopes. */
public final class VerbScopes {
    private VerbScopes() {}

    public static Map<String, Scope> all() {
        Map<String, Scope> scopes = new TreeMap<>();
        collect(Verbs.of(ClientMain.of(TerminalContext.ofProcess())), scopes);
        return scopes;
    }

    private static void collect(CommandLine parent, Map<String, Scope> scopes) {
        for (CommandLine verb : parent.getSubcommands().values()) {
            Object command = verb.getCommand();
            String name = verb.getCommandSpec().qualifiedName().replace("client.sh ", "");
            Covers covers = command.getClass().getAnnotation(Covers.class);
            assertThat(covers != null)
                    .as("%s declares its scope with @Covers, if it can run", name)
                    .isEqualTo(command instanceof Callable);
            if (covers != null && !verb.getCommandSpec().usageMessage().hidden()) {
                scopes.put(name, covers.value());
            }
            collect(verb, scopes);
        }
    }
}
