package io.balsa.trace;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.kv.KvCommand;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.model.Sender;
import io.balsa.protocol.AppendEntries;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

final class AppendEntriesLogTest {
    private static final Sender LEADER = new Sender("c", "main", NodeId.of("n1"), NodeId.of("n2"), 1, 0);

    @Test
    void hasTheNamesOfThePaperAndEntriesThatCanBeRead() {
        KvCommand append = new KvCommand.Append("two words".getBytes(StandardCharsets.UTF_8));
        Entries entries =
                Entries.of(entry(8, new Payload.Command(0, 0, 0, append.encode())), entry(9, new Payload.NoOp()));
        AppendEntries.Request request =
                new AppendEntries.Request(LEADER, 3, new EntryId(7, 2), entries.toByteArray(), 6, 1, Optional.empty());

        assertThat(AppendEntriesLog.text(request))
                .isEqualTo("term=3 leaderId=n1 prevLogIndex=7 prevLogTerm=2"
                        + " entries=[8@3 two words, 9@3 NoOp] leaderCommit=6");
    }

    @ParameterizedTest
    @CsvSource({"DEBUG,,0", "TRACE,,0", "INFO,,0", "INFO,DEBUG,1", "INFO,TRACE,1", "DEBUG,TRACE,1", "DEBUG,INFO,0"})
    void contentsAreLoggedOnlyWhenThisLoggerIsAskedFor(String ofAll, String ofThis, int expected) {
        Logger all = (Logger) LoggerFactory.getLogger("io.balsa");
        Logger own = (Logger) LoggerFactory.getLogger("io.balsa.AppendEntries");
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        own.addAppender(lines);
        all.setLevel(Level.toLevel(ofAll));
        own.setLevel(Level.toLevel(ofThis, null));
        try {
            byte[] block = Entries.of(entry(8, new Payload.NoOp())).toByteArray();
            AppendEntriesLog.received(
                    new AppendEntries.Request(LEADER, 3, new EntryId(7, 2), block, 6, 1, Optional.empty()), () -> all);
        } finally {
            all.setLevel(null);
            own.setLevel(null);
            own.detachAppender(lines);
        }

        assertThat(lines.list).hasSize(expected);
    }

    private static LogEntry entry(long index, Payload payload) {
        return new LogEntry(new EntryId(index, 3), 0, payload);
    }
}
