package io.balsa.lock;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.lock.protocol.LockCommand;
import io.balsa.lock.protocol.LockFormatException;
import io.balsa.lock.protocol.LockReply;
import io.balsa.lock.protocol.LockReply.Status;
import io.balsa.lock.protocol.LockState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Applies random commands of a few sessions to the machine and to a simple model, and compares them after each one. */
@Tag("long")
final class LockModelTest {
    private final LockHarness locks = new LockHarness();
    private final LockModel model = new LockModel();
    private final List<Long> sessions = new ArrayList<>(List.of(1L, 2L, 3L, 4L));
    private long lastSession = 4;
    private Set<Grant> grants = Set.of();
    private long largestFence;

    private record Grant(String name, String owner, long fence) {}

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void theMachineDoesWhatTheModelDoes(long seed) throws Exception {
        Random random = new Random(seed);
        for (int i = 0; i < 1500; i++) {
            int at = random.nextInt(sessions.size());
            int kind = random.nextInt(40);
            if (kind == 0) {
                endSession(at);
            } else if (kind == 1) {
                locks.restart();
            } else {
                apply(sessions.get(at), LockHarness.randomCommand(sessions.get(at), random));
            }
            checkNames();
        }
        assertThat(largestFence).isGreaterThan(200);
    }

    /** Ends a session, and opens another one in its place. */
    private void endSession(int at) {
        long ended = sessions.set(at, ++lastSession);
        locks.endSession(ended);
        model.endSession(ended);
        assertThat(locks.machine().isHolder(ended)).isFalse();
    }

    private void apply(long session, LockCommand command) throws LockFormatException {
        LockReply reply = locks.apply(session, command);
        LockReply expected = model.apply(session, command);
        assertThat(new LockReply(reply.status(), 0, reply.count())).isEqualTo(expected);
        assertThat(reply.fence() != 0).isEqualTo(reply.status() == Status.GRANTED);
        assertThat(locks.machine().isHolder(session)).isEqualTo(model.isHolder(session));
    }

    private void checkNames() throws Exception {
        String snapshot = new String(locks.snapshot(), ISO_8859_1);
        Set<Grant> present = new HashSet<>();
        for (String name : LockHarness.names()) {
            LockState state = locks.state(name);
            checkOwners(state);
            String withLength = (char) name.length() + name;
            assertThat(snapshot.contains(withLength)).as("in the snapshot").isEqualTo(!state.isFree());
            state.holders()
                    .forEach(holder ->
                            present.add(new Grant(name, new String(holder.value(), ISO_8859_1), holder.fence())));
        }
        checkFences(present);
    }

    /** The fence of a grant that was not there before the last command must be larger than all before. */
    private void checkFences(Set<Grant> present) {
        List<Long> fences = present.stream()
                .filter(grant -> !grants.contains(grant))
                .map(Grant::fence)
                .sorted()
                .toList();
        assertThat(fences).doesNotHaveDuplicates().allMatch(fence -> fence > largestFence);
        grants = present;
        largestFence = fences.isEmpty() ? largestFence : fences.get(fences.size() - 1);
    }

    private void checkOwners(LockState state) {
        List<LockModel.Entry> waiting = model.waiting(state.name());
        assertThat(LockHarness.holders(state))
                .containsExactlyInAnyOrderElementsOf(model.holders(state.name()).stream()
                        .map(LockModel.Entry::owner)
                        .toList());
        assertThat(LockHarness.texts(state.waiting()))
                .isEqualTo(waiting.stream().map(LockModel.Entry::owner).toList());
        int taken = state.holders().stream().mapToInt(LockState.Holder::permits).sum();
        assertThat(taken).isLessThanOrEqualTo(state.limit());
        if (!waiting.isEmpty()) {
            assertThat(waiting.get(0).permits())
                    .as("the first waits for a reason")
                    .isGreaterThan(state.limit() - taken);
        }
    }
}
