package io.balsa.show;

import io.balsa.InternalApi;
import io.balsa.model.Configuration;
import io.balsa.model.Decisions;
import io.balsa.model.DiskQuota;
import io.balsa.model.Entries;
import io.balsa.model.LogEntry;
import io.balsa.model.Payload;
import io.balsa.model.Sharding;
import io.balsa.model.UnknownEntryException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * An entry of the log, prepared for output.
 *
 * @param kind no-op, command, session-open, session-close, configuration, verify or unknown
 * @param operation the operation of a command for keys or locks; null for other entries, and for commands of other
 *     state machines
 * @param command the content of the entry: an appended text as it is, otherwise words
 * @param binary whether parts of it are not text and are shown in base64
 * @param committed whether the entry is known to be committed
 */
@InternalApi
public record EntryLine(
        LogEntry entry, String kind, String operation, String command, boolean binary, boolean committed) {

    private static final String[] COLUMNS = {"INDEX", "TERM", "TIME", "KIND", "COMMAND"};
    private static final String DUMP_ROW = "%10s  %6s  %12s  %-13s  %s";

    /** The headings for entries that were {@link #dumped}; ends with a line feed. */
    public static final String DUMP_HEADINGS = String.format(Locale.ROOT, DUMP_ROW, (Object[]) COLUMNS) + "\n";

    /**
     * Returns the lines for a block of entries. An entry of a kind that only a newer version knows is shown with its
     * position only.
     */
    public static List<EntryLine> of(Entries block, long commitIndex) {
        if (block.isEmpty()) {
            return List.of();
        }
        return LongStream.rangeClosed(block.first().index(), block.last().index())
                .mapToObj(index -> of(block, index, index <= commitIndex))
                .toList();
    }

    private static EntryLine of(Entries block, long index, boolean committed) {
        try {
            return of(block.entry(index), committed);
        } catch (UnknownEntryException newer) {
            LogEntry place = new LogEntry(block.id(index), block.timeAt(index), new Payload.NoOp());
            return new EntryLine(place, "unknown", null, "a newer version wrote it", false, committed);
        }
    }

    public static EntryLine of(LogEntry entry, boolean committed) {
        Payload payload = entry.payload();
        if (payload instanceof Payload.Command command) {
            return command(entry, command.command(), committed);
        } else if (payload instanceof Payload.OpenSession open) {
            return new EntryLine(
                    entry, "session-open", null, "session " + name(open.idAt(entry.index())), false, committed);
        } else if (payload instanceof Payload.CloseSession closed) {
            return new EntryLine(entry, "session-close", null, "session " + name(closed.session()), false, committed);
        } else if (payload instanceof Payload.Reconfigure change) {
            return new EntryLine(entry, "configuration", null, words(change.configuration()), false, committed);
        }
        String date = payload instanceof Payload.NoOp empty
                ? empty.date()
                        .map(stamp -> "date " + Instant.ofEpochMilli(stamp.earliest()))
                        .orElse("")
                : "";
        return new EntryLine(
                entry, payload instanceof Payload.Verify ? "verify" : "no-op", null, date, false, committed);
    }

    private static String words(Configuration configuration) {
        int level = configuration.formatLevel();
        Decisions decisions = configuration.decisions();
        String skipped = decisions.skipped().stream().map(String::valueOf).collect(Collectors.joining(" "));
        return "voters " + configuration.voters()
                + (configuration.rules().namesLevel() ? ", format level " + level : "")
                + (decisions.quotaBytes() > 0 ? ", quota " + decisions.quotaBytes() + " bytes" : "")
                + words(decisions.diskQuota())
                + (decisions.generation() > 0 ? ", generation " + decisions.generation() : "")
                + (decisions.restored() ? ", restored" : "")
                + (skipped.isEmpty() ? "" : ", skips " + skipped)
                + (decisions.versions().isEmpty() ? "" : ", versions " + decisions.versions())
                + shards(decisions.sharding());
    }

    private static String words(DiskQuota quota) {
        return (quota.bytes() > 0 ? ", quota on disk " + quota.bytes() + " bytes" : "")
                + (quota.keyValues() ? ", key-values on disk" : "");
    }

    /** Adds this entry to a table with the columns of a {@link LogListing}. */
    void addTo(TextTable table, Answer.Format format) {
        Object shown = format == Answer.Format.TEXT ? exact() : forPeople();
        table.row(entry.index(), entry.term(), kind, committed ? "yes" : "no", shown);
    }

    /** Returns the content for a table, where base64 would hide the name of a typed command. */
    private String forPeople() {
        return binary && operation == null && entry.payload() instanceof Payload.Command own
                ? CommandText.nameAndSize(own.command()).orElse(command)
                : command;
    }

    /** Returns the content for scripts, which loses no byte and no end of a word. */
    private Object exact() {
        return text().<Object>map(text -> text.exact().get()).orElse(command);
    }

    private Optional<CommandText> text() {
        return entry.payload() instanceof Payload.Command own
                ? Optional.of(CommandText.of(own.command()))
                : Optional.empty();
    }

    /** Returns this entry as an answer of its own, without headings, because more may follow. */
    public Answer toAnswer() {
        return Answer.lazy(
                this::fieldsWithQuotes,
                () -> command.isEmpty()
                        ? TextTable.exactLine(entry.index(), entry.term(), kind)
                        : TextTable.exactLine(entry.index(), entry.term(), kind, exact()),
                () -> TextTable.visibleLine(entry.index(), entry.term(), kind, forPeople())
                        .stripTrailing());
    }

    /**
     * Returns an entry from the data folder of a stopped node. It shows when the entry was written, and not whether it
     * is committed, which the folder does not say. For people it fits below {@link #DUMP_HEADINGS}.
     */
    public static Answer dumped(LogEntry entry) {
        EntryLine line = of(entry, false);
        return Answer.lazy(
                line::dumpedFields,
                () -> TextTable.exactLine(entry.index(), entry.term(), entry.time(), line.kind, line.exact()),
                line::dumpedRow);
    }

    private Map<String, Object> dumpedFields() {
        Map<String, Object> json = fieldsWithQuotes();
        json.remove("committed");
        return json;
    }

    private String dumpedRow() {
        String cells = TextTable.visibleLine(entry.index(), entry.term(), entry.time(), kind, forPeople());
        return String.format(Locale.ROOT, DUMP_ROW, (Object[]) cells.split("\t", -1))
                .stripTrailing();
    }

    /** Returns the JSON object of the command line, which also has the words with quotes if they need any. */
    Map<String, Object> fieldsWithQuotes() {
        Map<String, Object> fields = fields();
        text().flatMap(CommandText::quoted).ifPresent(words -> fields.put("quoted", words));
        return fields;
    }

    /** Returns this entry as a JSON object, as HTTP serves it. */
    public Map<String, Object> fields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("index", entry.index());
        fields.put("term", entry.term());
        fields.put("kind", kind);
        fields.put("command", command);
        if (binary) {
            fields.put("encoding", "base64");
        }
        if (operation != null) {
            fields.put("operation", operation);
        }
        if (entry.payload() instanceof Payload.Command command && command.session() != 0) {
            fields.put("session", name(command.session()));
            fields.put("sequence", command.sequence());
        }
        fields.put("time", entry.time());
        fields.put("committed", committed);
        return fields;
    }

    /**
     * Returns a short name that tells the sessions of a log apart. Session ids are secret: only the client that opened
     * a session may use it. So the name has only 16 bits of a hash, which reveal nothing useful about the id.
     */
    private static String name(long session) {
        return String.format(Locale.ROOT, "%04x", Long.hashCode(session) & 0xffff);
    }

    /** Returns a negative number that has the same short name as a session, and says no more about its id. */
    public static long maskedSession(long session) {
        return Long.MIN_VALUE | (Long.hashCode(session) & 0xffff);
    }

    private static EntryLine command(LogEntry entry, byte[] bytes, boolean committed) {
        CommandText text = CommandText.of(bytes);
        return new EntryLine(entry, "command", text.operation(), text.text(), text.binary(), committed);
    }

    private static String shards(Sharding sharding) {
        return (sharding.layouts().isEmpty() ? "" : ", shards " + sharding.layouts())
                + sharding.order().map(order -> ", to be on " + order.nodes()).orElse("")
                + sharding.ownKeys()
                        .map(keys -> ", only the keys of " + keys.group())
                        .orElse("");
    }
}
