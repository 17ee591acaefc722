package io.balsa.schedule;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.typesafe.config.ConfigFactory;
import io.balsa.Applied;
import io.balsa.client.Connection;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.UnavailableException;
import io.balsa.protocol.Target;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/**
 * Two threads submit through the real client on HTTP, while its tunnel breaks and it is closed or aborted. Each command
 * gets a true outcome, is applied at most once and in its thread's order, and nothing else is applied.
 */
final class TunnelScenario {
    private final Run run;
    private final FakeNode node;
    private final Connection connection;
    private final Map<String, CompletionStage<Applied>> commands = new TreeMap<>();

    TunnelScenario(Run run) {
        this.run = run;
        this.node = new FakeNode(run, run.oneIn(3) ? run.choose(4) : Integer.MAX_VALUE);
        this.connection = Connection.open(List.of("http://127.0.0.1:8051"), new Target("", ""), ConfigFactory.empty());
    }

    void play() throws Exception {
        if (!run.oneIn(4)) {
            check("first", run.outcomeOf(submit("first")), false);
        }
        Thread one = run.start("a", () -> submitSome("a"));
        Thread other = run.start("b", () -> submitSome("b"));
        boolean endsEarly = !run.oneIn(4);
        if (endsEarly) {
            run.pause(4);
            run.promptly("the end", run.oneIn(2) ? connection::close : this::abort);
        }
        one.join();
        other.join();
        Map<String, Object> outcomes = new TreeMap<>();
        for (Map.Entry<String, CompletionStage<Applied>> command : commands.entrySet()) {
            run.promptly("a command", () -> outcomes.put(command.getKey(), run.outcomeOf(command.getValue())));
        }
        run.promptly("close", connection::close);
        run.joinAll();
        outcomes.forEach((command, outcome) -> check(command, outcome, endsEarly));
        checkOrder(node.applied());
    }

    private void abort() {
        connection.runtime().abort("the program ends");
    }

    private void submitSome(String thread) {
        for (int i = 0; i < 3; i++) {
            submit(thread + i);
            run.pause(2);
        }
    }

    private CompletionStage<Applied> submit(String command) {
        CompletionStage<Applied> stage = connection.submit(command.getBytes(ISO_8859_1));
        commands.put(command, stage);
        return stage;
    }

    private void check(String command, Object outcome, boolean endsEarly) {
        int times = Collections.frequency(node.applied(), command);
        run.saw(outcome.getClass().getSimpleName());
        if (outcome instanceof Applied applied) {
            run.check(times == 1, "a confirmed command is applied once");
            run.check(new String(applied.reply(), ISO_8859_1).equals(command), "a command gets its own reply");
        } else if (outcome instanceof UnavailableException) {
            run.check(endsEarly && times == 0, "it is truly unavailable: " + outcome);
        } else {
            run.check(endsEarly && outcome instanceof OutcomeUnknownException && times <= 1, "no " + outcome);
        }
    }

    private void checkOrder(List<String> applied) {
        run.check(commands.keySet().containsAll(applied), "only submitted commands are applied: " + applied);
        for (String thread : List.of("a", "b")) {
            List<String> own =
                    applied.stream().filter(name -> name.startsWith(thread)).toList();
            run.check(own.equals(own.stream().sorted().toList()), "commands keep their order: " + applied);
        }
    }
}
