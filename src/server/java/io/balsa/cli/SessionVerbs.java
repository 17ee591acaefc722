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
import io.balsa.show.machine.SetSession;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** The verbs for sessions. A command in a session is applied once, however often it is sent. */
@Command(
        name = "session",
        description = "Manages sessions for exactly-once commands.",
        subcommands = {SessionVerbs.Open.class, SessionVerbs.ShowList.class, SessionVerbs.Close.class})
final class SessionVerbs {

    @Command(name = "open", description = "Opens a session and prints its id.")
    @Covers(value = Scope.GROUP, sets = true)
    static final class Open extends Verb {
        @Override
        void run(ClientMain client) {
            SetSession session =
                    new SetSession(await(client.groups().openAll(Cluster::openSession, Cluster::closeSession)));
            Object json = client.namedSet().isPresent()
                    ? session.toString()
                    : session.ids().get(0);
            client.print(Answer.of(Map.of("session", json), session.toString()));
        }
    }

    @Command(
            name = "list",
            description = {
                "Lists the open sessions, with the locks that each holds or waits for, and the keys that end with it.",
                "Each row shows one moment; in a long list, these moments may differ."
            })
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
            SessionList page = SessionList.decode(answer);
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

    @Command(
            name = "close",
            description = "Closes sessions, releases what they hold, and discards their stored replies.")
    @Covers(value = Scope.GROUP, sets = true)
    static final class Close extends Verb {
        @Parameters(
                index = "0",
                paramLabel = "SESSION",
                converter = SessionTexts.class,
                description = "An id from session open or session list.")
        private String first;

        @Parameters(
                index = "1..*",
                paramLabel = "MORE",
                converter = SessionTexts.class,
                description = "Additional session ids.")
        private List<String> more = new ArrayList<>();

        @Override
        void run(ClientMain client) {
            List<List<Long>> sessions = Stream.concat(Stream.of(first), more.stream())
                    .map(text -> ids(client, text))
                    .toList();
            if (sessions.stream().anyMatch(ids -> ids.get(0) < 1)) {
                throw Failure.usage("the session must be 1 or more", Advice.run("session open gives one"));
            }
            if (client.namedSet().isEmpty()) {
                close(client, sessions.stream().map(ids -> ids.get(0)).toList());
            } else {
                sessions.forEach(ids ->
                        await(client.groups().changeEach((number, shard) -> shard.closeSession(ids.get(number)))));
            }
            client.print(Answer.of(Map.of("ok", true), "OK"));
        }
    }

    /** Accepts a number, or the numbers of a {@link SetSession}. */
    static final class SessionTexts implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            if (!text.matches("[-+]?[0-9][0-9.]*")) {
                throw new TypeConversionException("'" + text + "' is not a whole number");
            }
            return text;
        }
    }

    /** Returns the id of a session in each group that the command line names. */
    private static List<Long> ids(ClientMain client, String session) {
        if (client.namedSet().isPresent()) {
            return SetSession.parse(session, client.groups().count()).ids();
        }
        try {
            return List.of(Long.parseLong(session));
        } catch (NumberFormatException other) {
            throw Failure.usage(
                    "'" + session + "' is not a whole number",
                    "give the id from session open; that of a set needs --set");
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
                    converter = SessionTexts.class,
                    description = "A session id from session open.")
            private String session;

            @Option(
                    names = "--seq",
                    required = true,
                    paramLabel = "N",
                    description = "The sequence number, from 1. Commands with the same session and N are applied once.")
            private long sequence;
        }

        boolean isGiven() {
            return pair != null;
        }

        /** @throws Failure when the options name no command of a session */
        void check(ClientMain client) {
            if (pair != null && (ids(client, pair.session).get(0) < 1 || pair.sequence < 1)) {
                throw Failure.usage(
                        "--session and --seq must be 1 or more", Advice.run("session open gives a session"));
            }
        }

        /** Submits the command, under the session and sequence if they are given. */
        CompletionStage<Applied> send(ClientMain client, byte[] command) {
            check(client);
            Cluster cluster = client.cluster();
            return pair == null
                    ? cluster.submit(command)
                    : cluster.submit(ids(client, pair.session).get(client.shard()), pair.sequence, command);
        }
    }
}
