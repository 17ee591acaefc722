package io.balsa.cli;

import static io.balsa.cli.failure.Blocking.await;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.cli.cluster.Cluster;
import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.client.delivery.Freshness;
import io.balsa.model.Advice;
import io.balsa.model.Scope;
import io.balsa.protocol.SessionList;
import io.balsa.show.Answer;
import io.balsa.show.Covers;
import io.balsa.show.SessionTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs for sessions. A command in a session is applied once, however often it is sent. */
@Command(
        name = "session",
        description = "Sessions for exactly-once commands.",
        subcommands = {SessionVerbs.Open.class, SessionVerbs.ShowList.class, SessionVerbs.Close.class})
final class SessionVerbs {

    @Command(name = "open", description = "Opens a session and prints its id.")
    @Covers(Scope.GROUP)
    static final class Open extends Verb {
        @Override
        void run(ClientMain client) {
            long session = await(client.cluster().openSession());
            client.print(Answer.of(Map.of("session", session), Long.toString(session)));
        }
    }

    @Command(
            name = "list",
            description = "Lists the open sessions, with the locks that each holds or waits for, and the keys that end"
                    + " with it.")
    @Covers(Scope.SET)
    static final class ShowList extends Verb {
        @Override
        void run(ClientMain client) {
            client.print(SessionTable.of(find(client, new byte[0])));
        }
    }

    /** Returns the sessions that hold a lock; all sessions if its name is empty. */
    static List<SessionList.Row> find(ClientMain client, byte[] lock) {
        List<SessionList.Row> rows = new ArrayList<>();
        Optional<SessionList.Query> next = Optional.of(new SessionList.Query(0, lock));
        while (next.isPresent()) {
            byte[] answer = await(client.cluster().query(next.get().encode(), Freshness.of(Consistency.LINEARIZABLE)));
            SessionList page = SessionList.decode(answer)
                    .orElseThrow(() -> Failure.usage("the leader cannot list sessions", "upgrade all nodes"));
            rows.addAll(page.sessions());
            next = page.next(next.get());
        }
        return rows;
    }

    /** Closes sessions one by one. After the first, a failure no longer means that nothing was done. */
    static void close(ClientMain client, List<Long> sessions) {
        List<Long> closed = new ArrayList<>();
        for (long session : sessions) {
            Verb.afterChange(
                    () -> await(client.cluster().closeSession(session)),
                    failure -> closed.isEmpty() ? failure : closedInPart(closed, failure));
            closed.add(session);
        }
    }

    private static Failure closedInPart(List<Long> closed, Failure failure) {
        return new Failure(
                ClientExitCode.OUTCOME_UNKNOWN,
                "only the sessions " + closed + " are certainly closed: " + failure.getMessage(),
                Advice.run("session list shows the open sessions; closing one again is safe"));
    }

    @Command(name = "close", description = "Ends sessions, releases what they hold, and discards their stored replies.")
    @Covers(Scope.GROUP)
    static final class Close extends Verb {
        @Parameters(index = "0", paramLabel = "SESSION", description = "An id from session open or session list.")
        private long first;

        @Parameters(index = "1..*", paramLabel = "MORE", description = "Further ids.")
        private List<Long> more = new ArrayList<>();

        @Override
        void run(ClientMain client) {
            List<Long> sessions = new ArrayList<>(more);
            sessions.add(0, first);
            if (sessions.stream().anyMatch(session -> session < 1)) {
                throw Failure.usage("the session must be 1 or more", Advice.run("session open gives one"));
            }
            close(client, sessions);
            client.print(Answer.of(Map.of("ok", true), "OK"));
        }
    }

    /** The options {@code --session} and {@code --seq} of every verb that submits a command. */
    static final class SessionOptions {
        @ArgGroup(exclusive = false)
        private Pair pair;

        /** The two options, which are given together or not at all. */
        private static final class Pair {
            @Option(
                    names = "--session",
                    required = true,
                    paramLabel = "ID",
                    description = "A session that session open has opened.")
            private long session;

            @Option(
                    names = "--seq",
                    required = true,
                    paramLabel = "N",
                    description = "1 and up: a command with the same session and N is applied once.")
            private long sequence;
        }

        boolean isGiven() {
            return pair != null;
        }

        /** @throws Failure when the options name no command of a session */
        void check() {
            if (pair != null && (pair.session < 1 || pair.sequence < 1)) {
                throw Failure.usage(
                        "--session and --seq must be 1 or more", Advice.run("session open gives a session"));
            }
        }

        /** Submits the command, under the session and sequence if they are given. */
        CompletionStage<Applied> send(Cluster cluster, byte[] command) {
            check();
            return pair == null ? cluster.submit(command) : cluster.submit(pair.session, pair.sequence, command);
        }
    }
}
