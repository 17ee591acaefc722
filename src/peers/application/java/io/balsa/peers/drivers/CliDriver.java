package io.balsa.peers.drivers;

import com.fasterxml.jackson.databind.JsonNode;
import io.balsa.peers.interfaces.EchoMachine;
import io.balsa.peers.interfaces.EchoMachine.Fired;
import io.balsa.peers.interfaces.EchoMachine.Reply;
import io.balsa.peers.interfaces.Target;
import io.balsa.peers.run.Subject;
import io.balsa.typed.Command;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** One running {@code bin/client.sh}, which answers each verb with a line of JSON. It exits when a verb fails. */
final class CliDriver implements Driver {
    private static final String MACHINE = " --machine " + EchoMachine.NAME;
    private static final String WAITING = " --wait " + WAIT.toSeconds();

    private final Target target;
    private final Process script;

    CliDriver(Target target) throws IOException {
        this.target = target;
        this.script = start();
    }

    private Process start(String... words) throws IOException {
        return target.client(Subject.of(Subject.BALSA), words)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private JsonNode run(String verb) throws IOException {
        BufferedWriter input = script.outputWriter(StandardCharsets.UTF_8);
        input.write(verb + "\n");
        input.flush();
        return read(script);
    }

    private static JsonNode read(Process client) throws IOException {
        BufferedReader output = client.inputReader(StandardCharsets.UTF_8);
        String line = output.readLine();
        if (line == null) {
            throw new IOException("client.sh has exited");
        }
        return Json.MAPPER.readTree(line);
    }

    /** A verb that runs until it is interrupted needs a process of its own. The feed has one field of its lines. */
    private Feed follow(String field, String... words) throws IOException {
        Process client = start(words);
        return Inbox.polling(() -> List.of(read(client).path(field).asText()), client::destroyForcibly);
    }

    private static String quoted(Object json) throws IOException {
        return " '" + Json.MAPPER.writeValueAsString(json) + "'";
    }

    @Override
    public void put(String map, String key, String value) throws IOException {
        run("put " + map + "/" + key + " " + value).required("index");
    }

    @Override
    public String get(String map, String key) throws IOException {
        return run("get " + map + "/" + key).required("value").asText();
    }

    /**
     * The verb runs a program, whose line arrives before the release. But the next verb waits for that release, so the
     * time of an operation includes the release of the one before.
     */
    @Override
    public boolean lock(String name) throws IOException {
        return run("lock " + name + " -- echo true").asBoolean();
    }

    @Override
    public Reply send(Command<Reply> command, boolean toSet) throws IOException {
        String where = toSet ? " --set " + EchoMachine.SET : MACHINE;
        return Json.reply(run("send " + command.getClass().getSimpleName() + quoted(command) + where));
    }

    @Override
    public Reply await(Fired query) throws IOException {
        return Json.reply(run("query Fired" + quoted(query) + MACHINE + WAITING));
    }

    /** The script reads and confirms between its other verbs. */
    @Override
    public Feed events() throws IOException {
        run("readers add " + READER + MACHINE);
        Deque<String> texts = new ArrayDeque<>();
        return () -> {
            if (texts.isEmpty()) {
                JsonNode events = run("readers read " + READER + MACHINE + WAITING);
                texts.addAll(Json.texts(events));
                run("readers confirm " + READER + " " + Json.lastPosition(events) + MACHINE);
            }
            return texts.remove();
        };
    }

    @Override
    public boolean transact(String key, String expected, Map<String, String> writes) throws IOException {
        String puts = writes.entrySet().stream()
                .map(write -> " --put " + write.getKey() + "=" + write.getValue())
                .collect(Collectors.joining());
        return run("txn --if " + key + "=" + expected + puts).required("ok").asBoolean();
    }

    @Override
    public int scan(String map) throws IOException {
        return Json.lengths(run("scan " + map + "/"));
    }

    @Override
    public Feed watch(String map, String key) throws IOException {
        return follow("value", "watch", map + "/" + key);
    }

    @Override
    public Feed commands(long after) throws IOException {
        return follow("command", "subscribe", "--from", Long.toString(after + 1));
    }

    @Override
    public void backup(Path file) throws IOException {
        run("backup save '" + file + "'");
    }

    /** Fails unless the backup is intact. */
    void inspect(Path backup) throws IOException {
        run("backup inspect '" + backup + "'");
    }

    void restore(Path backup, Path folder) throws IOException {
        run("backup restore '" + backup + "' --data '" + folder + "' --node n1 --new-cluster-id restored");
    }

    /** Returns how many keys it has written. */
    int importKeys(Path file) throws IOException {
        JsonNode counts = run("import --overwrite '" + file + "'");
        return counts.required("created").asInt()
                + counts.required("overwritten").asInt();
    }
}
