package io.balsa.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.protocol.Edition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class SentTableTest {

    private record Row(String group, int value) {}

    private record Message(Edition.Changes changes, List<Row> rows) {}

    private final SplittableRandom random = new SplittableRandom(1);
    private final Map<String, Row> truth = new TreeMap<>();
    private final Map<Edition, Map<String, Row>> editions = new HashMap<>(Map.of(Edition.NONE, Map.of()));
    private final List<Message> messages = new ArrayList<>();
    private final List<Edition> confirmations = new ArrayList<>(List.of(Edition.NONE));
    private final ReceivedTable<Row> received = new ReceivedTable<>(Row::group);
    private SentTable<Row> sent = new SentTable<>(1);

    @Test
    void theCopyIsAlwaysAnEditionOfTheSenderWhateverIsLostOrLate() {
        for (int step = 0; step < 5000; step++) {
            change("g" + random.nextInt(6));
            send(recent(confirmations));
            receive(recent(messages));
        }
        receive(send(received.edition()));

        assertThat(received.rows()).isEqualTo(truth);
        assertThat(send(received.edition()).rows()).isEmpty();
    }

    private void change(String group) {
        switch (random.nextInt(30)) {
            case 0 -> {
                truth.clear();
                sent = new SentTable<>(random.nextLong());
            }
            case 1, 2, 3 -> {
                truth.remove(group);
                sent.removeIf(group::equals);
            }
            default -> {
                truth.put(group, new Row(group, random.nextInt(3)));
                sent.put(group, truth.get(group));
            }
        }
    }

    private Message send(Edition confirmed) {
        Edition.Changes changes = sent.changesAfter(confirmed, Edition.NONE);
        editions.put(changes.edition(), Map.copyOf(truth));
        messages.add(new Message(changes, sent.rowsOf(changes)));
        return messages.get(messages.size() - 1);
    }

    private void receive(Message message) {
        Map<String, Row> told = new TreeMap<>(received.rows());
        received.merge(message.changes(), message.rows())
                .forEach(group ->
                        told.compute(group, (same, old) -> received.rows().get(group)));
        confirmations.add(received.edition());
        assertThat(received.rows()).isEqualTo(editions.get(received.edition())).isEqualTo(told);
    }

    private <T> T recent(List<T> all) {
        return all.get(Math.max(0, all.size() - 1 - random.nextInt(4)));
    }
}
