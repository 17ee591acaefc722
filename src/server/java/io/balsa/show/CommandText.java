package io.balsa.show;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.kv.KvCommand;
import io.balsa.kv.MalformedException;
import io.balsa.lock.LockCommand;
import io.balsa.lock.LockFormatException;
import io.balsa.lock.LockProtocol;
import io.balsa.model.MachineAddress;
import java.lang.reflect.RecordComponent;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Stream;

/**
 * A command as text, in the words of {@code client.sh} where it has a verb for it.
 *
 * @param operation the first word; null for commands of unknown state machines
 * @param text an appended text as it is, otherwise words
 * @param binary whether parts of it are not text and are shown in base64
 */
record CommandText(String operation, String text, boolean binary) {
    /** The names that {@code io.balsa.coordination.CoordinationMachines} gives to its machines. */
    static final String LOCKS = LockProtocol.MACHINE;

    static final String KEYS = "balsa.keys";

    private static final byte[] ABSENT = {};

    /** The name in a command that only keeps a session alive. */
    private static final String NO_MACHINE = "-";

    /** Words that are separated by spaces. */
    private static final class Words {
        private final StringJoiner text = new StringJoiner(" ");
        private boolean binary;

        Words add(String word) {
            text.add(word);
            return this;
        }

        Words add(byte[] word) {
            binary |= Answer.isBinary(word);
            return add(Answer.readable(word));
        }

        /** Adds an option with a key and its value, as in {@code --put key=value}. */
        Words add(String option, byte[] key, byte[] value) {
            binary |= Answer.isBinary(key) || Answer.isBinary(value);
            return add(option).add(Answer.readable(key) + "=" + Answer.readable(value));
        }

        CommandText of(String operation) {
            return new CommandText(operation, text.toString(), binary);
        }
    }

    static CommandText of(byte[] command) {
        if (!MachineAddress.isIn(command)) {
            return of(KEYS, command).orElseGet(() -> new Words().add(command).of(null));
        }
        String machine = MachineAddress.name(command);
        byte[] content = MachineAddress.content(command);
        return of(machine, content)
                .orElseGet(() -> new Words().add(machine).add(content).of(null));
    }

    private static Optional<CommandText> of(String machine, byte[] command) {
        try {
            return switch (machine) {
                case KEYS -> Optional.of(of(KvCommand.decode(command)));
                case LOCKS -> of(LockCommand.decode(command));
                case NO_MACHINE -> Optional.of(words("renew"));
                default -> Optional.empty();
            };
        } catch (MalformedException | LockFormatException ofAnotherMachineOrVersion) {
            return Optional.empty();
        }
    }

    /** Most commands are shown as their verb, and then the components of their record in their order. */
    private static CommandText of(KvCommand command) {
        String verb = KvCommand.Kind.of(command).verb();
        if (command instanceof KvCommand.Append append) {
            return new Words().add(append.text()).of(verb);
        } else if (command instanceof KvCommand.PutExpiring put) {
            String expiry = put.ttlMillis() == 0 ? "until its session ends" : "--ttl " + put.ttlMillis() + "ms";
            return words(verb, put.key(), put.value(), expiry.getBytes(UTF_8));
        } else if (command instanceof KvCommand.Transaction transaction) {
            return withParts(new Words().add(verb), transaction).of(verb);
        }
        try {
            Words words = new Words().add(verb);
            for (RecordComponent component : command.getClass().getRecordComponents()) {
                words.add(word(component.getAccessor().invoke(command)));
            }
            return words.of(verb);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the accessors of a public record are public", e);
        }
    }

    private static byte[] word(Object component) {
        if (component instanceof Optional<?> optional) {
            return optional.map(CommandText::word).orElse(ABSENT);
        }
        return component instanceof byte[] bytes ? bytes : component.toString().getBytes(UTF_8);
    }

    private static CommandText words(String operation, byte[]... more) {
        Words words = new Words().add(operation);
        Stream.of(more).forEach(words::add);
        return words.of(operation);
    }

    private static Words withParts(Words words, KvCommand.Transaction transaction) {
        transaction.conditions().forEach(condition -> condition
                .expected()
                .ifPresentOrElse(value -> words.add("--if", condition.key(), value), () -> words.add("--if-absent")
                        .add(condition.key())));
        for (KvCommand write : transaction.writes()) {
            if (write instanceof KvCommand.Put put) {
                words.add("--put", put.key(), put.value());
            } else if (write instanceof KvCommand.PutExpiring put) {
                words.add("--put", put.key(), put.value());
            } else if (write instanceof KvCommand.Delete delete) {
                words.add("--delete").add(delete.key());
            } else {
                throw new IllegalStateException("a transaction cannot do a " + KvCommand.Kind.of(write));
            }
        }
        return words;
    }

    private static Optional<CommandText> of(LockCommand command) {
        if (command instanceof LockCommand.Acquire acquire) {
            String permits = acquire.name() + " " + acquire.permits() + "/" + acquire.limit();
            return Optional.of(words("acquire", permits.getBytes(UTF_8), acquire.value()));
        } else if (command instanceof LockCommand.Release release) {
            return Optional.of(words("release", release.name().getBytes(UTF_8)));
        } else if (command instanceof LockCommand.ReleaseFor release) {
            return Optional.of(words("release", release.name().getBytes(UTF_8)));
        } else if (command instanceof LockCommand.Announce announce) {
            return Optional.of(words("announce", announce.name().getBytes(UTF_8), announce.value()));
        }
        return command instanceof LockCommand.Renew ? Optional.of(words("renew")) : Optional.empty();
    }
}
