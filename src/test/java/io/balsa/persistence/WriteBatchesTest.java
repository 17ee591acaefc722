package io.balsa.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.persistence.machine.Entry;
import io.balsa.persistence.machine.Entry.Payload;
import io.balsa.persistence.machine.HistoryRequests.Write;
import io.balsa.persistence.machine.HistoryRequests.Written;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class WriteBatchesTest {
    private final List<String> commands = new ArrayList<>();
    private final List<CompletableFuture<List<Written>>> replies = new ArrayList<>();
    private final WriteBatches batches = new WriteBatches(this::send, 100);

    private CompletionStage<List<Written>> send(List<Write> writes) {
        commands.add(writes.stream().map(Write::persistenceId).collect(Collectors.joining()));
        replies.add(new CompletableFuture<>());
        return replies.getLast();
    }

    private CompletionStage<Written> add(String id, int bytes) {
        Optional<Payload> value = Optional.of(new Payload(1, "", new byte[0]));
        return batches.add(
                new Write(0, List.of(new Entry(id, 1, 0, "", "", List.of(), value, Optional.empty()))), bytes);
    }

    @Test
    void writesWaitOnlyBehindTwoCommandsAndEachGetsItsOwnReply() {
        CompletionStage<Written> failing = add("a", 1);
        add("b", 1);
        add("c", 1);
        CompletionStage<Written> last = add("d", 1);
        assertThat(commands).containsExactly("a", "b");

        replies.getFirst().completeExceptionally(new IllegalStateException());
        assertThat(commands).containsExactly("a", "b", "cd");
        replies.getLast().complete(List.of(new Written(true, 0), new Written(false, 7)));

        assertThat(failing).isCompletedExceptionally();
        assertThat(last).isCompletedWithValue(new Written(false, 7));
    }

    @Test
    void aFullCommandDoesNotWaitAndALargeWriteSharesNone() {
        List.of("a", "b", "c", "d", "e").forEach(id -> add(id, 40));
        add("L", 5000);

        assertThat(commands).containsExactly("a", "b", "cd", "e", "L");
    }
}
