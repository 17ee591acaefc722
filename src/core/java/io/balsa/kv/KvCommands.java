package io.balsa.kv;

import io.balsa.kv.Expiries.Expiry;
import io.balsa.kv.KvCommand.Kind;
import io.balsa.kv.KvReply.Status;
import io.balsa.machine.SessionMachine.Origin;
import io.balsa.model.FormatLevel.Rules;
import io.balsa.model.OwnKeys;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/** Applies commands to the state of the key-value machine. */
final class KvCommands {
    /** Length of the smallest long as text, with its sign. */
    private static final int LONGEST_NUMBER = 20;

    private final KvState state;
    private final Rules rules;
    private final Optional<OwnKeys> ownKeys;

    KvCommands(KvState state, Rules rules, Optional<OwnKeys> ownKeys) {
        this.ownKeys = ownKeys;
        this.state = state;
        this.rules = rules;
    }

    /**
     * Applies a command.
     *
     * @param encoded the command as it was received
     * @return the encoded reply
     */
    byte[] apply(Origin origin, KvCommand command, byte[] encoded) {
        Status fault = Kind.isKnown(command, rules) ? faultOf(command, origin.session()) : Status.MALFORMED;
        if (fault != Status.OK) {
            return KvReply.bytes(fault);
        } else if (ownKeys.isPresent() && createsForeignKey(command)) {
            return KvReply.ofForeignTag().encode();
        }
        return switch (Kind.of(command)) {
            case PUT, PUT_EXPIRING -> written(write(origin, command), encoded);
            case PUT_KEEPING_EXPIRY ->
                isPossible(command) ? written(write(origin, command), encoded) : KvReply.bytes(Status.NOT_FOUND);
            case DELETE ->
                state.remove(origin.index(), command.key()) ? written(false, encoded) : KvReply.bytes(Status.NOT_FOUND);
            case COMPARE_AND_SET -> compareAndSet(origin, (KvCommand.CompareAndSet) command, encoded);
            case INCREMENT -> increment(origin, (KvCommand.Increment) command);
            case APPEND -> KvReply.ofNumber(origin.index()).encode();
            case TRANSACTION -> transaction(origin, (KvCommand.Transaction) command, encoded);
        };
    }

    /** A key that an older version has stored in the wrong shard can still be changed and deleted there. */
    private boolean createsForeignKey(KvCommand command) {
        if (command instanceof KvCommand.Transaction transaction) {
            return transaction.writes().stream().anyMatch(this::createsForeignKey);
        }
        return !(command instanceof KvCommand.Delete)
                && ownKeys.orElseThrow().excludes(command.key())
                && state.get(command.key()).isEmpty();
    }

    private byte[] transaction(Origin origin, KvCommand.Transaction transaction, byte[] encoded) {
        if (!transaction.conditions().stream().allMatch(this::holds)
                || !transaction.writes().stream().allMatch(this::isPossible)) {
            return KvReply.bytes(Status.MISMATCH);
        }
        boolean created = false;
        for (KvCommand write : transaction.writes()) {
            created |= write(origin, write);
        }
        return written(created, encoded);
    }

    private boolean holds(KvCommand.Condition condition) {
        byte[] present = state.get(condition.key()).orElse(null);
        return Arrays.equals(present, condition.expected().orElse(null));
    }

    /** Only a key that has a value has an expiry to keep. */
    private boolean isPossible(KvCommand write) {
        return !(write instanceof KvCommand.PutKeepingExpiry)
                || state.get(write.key()).isPresent();
    }

    /** Does a write that may be part of a transaction. Returns whether its key is new. */
    private boolean write(Origin origin, KvCommand command) {
        if (command instanceof KvCommand.Put put) {
            return state.put(origin.index(), put.key(), put.value());
        }
        if (command instanceof KvCommand.PutExpiring put) {
            Expiry expiry = put.ttlMillis() == 0
                    ? Expiry.with(origin.session(), put.key())
                    : Expiry.after(put.ttlMillis(), origin.time(), put.key());
            return state.put(origin.index(), expiry, put.value());
        }
        if (command instanceof KvCommand.PutKeepingExpiry put) {
            // An earlier write of the same transaction may have removed the key.
            return isPossible(put) && state.replace(origin.index(), put.key(), put.value());
        }
        if (command instanceof KvCommand.Delete delete) {
            state.remove(origin.index(), delete.key());
            return false;
        }
        throw new IllegalStateException("a transaction cannot do a " + Kind.of(command));
    }

    /**
     * Returns the reply to a command that has stored or removed a value.
     */
    private byte[] written(boolean created, byte[] command) {
        return rules.tellsNewKeys() ? KvReply.ofWrite(created, command).encode() : KvReply.bytes(Status.OK);
    }

    private byte[] compareAndSet(Origin origin, KvCommand.CompareAndSet compare, byte[] encoded) {
        Optional<byte[]> present = state.get(compare.key());
        if (compare.expected().isPresent() && present.isEmpty()) {
            return KvReply.bytes(Status.NOT_FOUND);
        }
        boolean asExpected = present.isEmpty()
                || Arrays.equals(present.get(), compare.expected().orElse(null));
        return asExpected
                ? written(state.put(origin.index(), compare.key(), compare.value()), encoded)
                : KvReply.bytes(Status.MISMATCH);
    }

    private byte[] increment(Origin origin, KvCommand.Increment increment) {
        try {
            long present = state.get(increment.key()).map(KvCommands::number).orElse(0L);
            long sum = Math.addExact(present, increment.by());
            byte[] value = Long.toString(sum).getBytes(StandardCharsets.US_ASCII);
            state.replace(origin.index(), increment.key(), value);
            return KvReply.ofNumber(sum).encode();
        } catch (ArithmeticException | NumberFormatException e) {
            return KvReply.bytes(Status.NOT_A_NUMBER);
        }
    }

    /** Returns the first fault of the parts of a transaction, or {@code OK}. */
    private static Status faultOfParts(KvCommand.Transaction transaction, long session) {
        for (KvCommand.Condition condition : transaction.conditions()) {
            Status fault = Status.ofKey(condition.key());
            if (fault != Status.OK) {
                return fault;
            }
        }
        for (KvCommand write : transaction.writes()) {
            Status fault = faultOf(write, session);
            if (fault != Status.OK) {
                return fault;
            }
        }
        return Status.OK;
    }

    /** Returns {@code OK}, or why the machine refuses a command whatever its state is. */
    private static Status faultOf(KvCommand command, long session) {
        if (command instanceof KvCommand.Transaction transaction) {
            return faultOfParts(transaction, session);
        }
        if (command instanceof KvCommand.PutExpiring put && put.ttlMillis() <= 0) {
            boolean endsWithSession = put.ttlMillis() == 0 && session != 0;
            return endsWithSession ? Status.ofKey(put.key()) : Status.MALFORMED;
        }
        return command instanceof KvCommand.Append ? Status.OK : Status.ofKey(command.key());
    }

    private static long number(byte[] value) {
        if (value.length > LONGEST_NUMBER) {
            throw new NumberFormatException();
        }
        return Long.parseLong(new String(value, StandardCharsets.US_ASCII));
    }
}
