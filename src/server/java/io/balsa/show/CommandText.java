package io.balsa.show;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.kv.KvCommand;
import io.balsa.kv.MalformedException;
import io.balsa.lock.protocol.LockCommand;
import io.balsa.lock.protocol.LockFormatException;
import io.balsa.lock.protocol.LockProtocol;
import io.balsa.model.MachineAddress;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A command as text, in the words of {@code client.sh} where it has a verb for it.
 *
 * @param operation the first word; null for commands of unknown state machines
 * @param text an appended text as it is, otherwise words
 * @param binary whether parts of it are not text and are shown in base64
 * @param exact the same without loss: the bytes of a text, or the words with the quotes of a shell. It is
 *     computed on demand, because escaping a binary value costs much more than base64.
 */
record CommandText(String operation, String text, boolean binary, Supplier<byte[]> exact) {
    /** The names that {@code io.balsa.coordination.CoordinationMachines} gives to its machines. */
    static final String LOCKS = LockProtocol.MACHINE;

    static final String KEYS = "balsa.keys";

    /** The name in a command that only keeps a session alive. */
    private static final String NO_MACHINE = "-";

    /** A typed command begins with the name of its record. */
    private static final Pattern RECORD_NAME = Pattern.compile("[A-Z]\\w* ");

    /** Words that are separated by spaces. */
    private static final class Words {
        private final StringJoiner text = new StringJoiner(" ");
        private final List<Supplier<String>> quoted = new ArrayList<>();
        private boolean binary;

        Words add(String word) {
            return add(word, () -> word);
        }

        private Words add(String word, Supplier<String> exact) {
            text.add(word);
            quoted.add(exact);
            return this;
        }

        Words add(byte[] word) {
            binary |= Answer.isBinary(word);
            return add(Answer.readable(word), () -> Escapes.quoted(word));
        }

        Words addComponent(Object component) {
            if (component instanceof Optional<?> optional) {
                return optional.isPresent() ? addComponent(optional.get()) : add("", () -> "(absent)");
            }
            return add(
                    component instanceof byte[] bytes
                            ? bytes
                            : component.toString().getBytes(UTF_8));
        }

        /** Adds an option with a key and its value, as in {@code --put key=value}. */
        Words add(String option, byte[] key, byte[] value) {
            binary |= Answer.isBinary(key) || Answer.isBinary(value);
            return add(option).add(Answer.readable(key) + "=" + Answer.readable(value), () -> quoted(key, value));
        }

        /** An equals sign in the key is quoted, so that the first one without quotes ends the key. */
        private static String quoted(byte[] key, byte[] value) {
            String word = Escapes.quoted(key);
            return (word.contains("=") && !word.endsWith("'") ? "'" + word + "'" : word) + "=" + Escapes.quoted(value);
        }

        CommandText of(String operation) {
            return of(
                    operation,
                    () -> quoted.stream()
                            .map(Supplier::get)
                            .collect(Collectors.joining(" "))
                            .getBytes(UTF_8));
        }

        CommandText of(String operation, Supplier<byte[]> exact) {
            return new CommandText(operation, text.toString(), binary, exact);
        }
    }

    static CommandText of(byte[] command) {
        if (!MachineAddress.isIn(command)) {
            return of(KEYS, command).orElseGet(() -> new Words().add(command).of(null, () -> command));
        }
        String machine = MachineAddress.name(command);
        byte[] content = MachineAddress.content(command);
        return of(machine, content).orElseGet(() -> ofOtherMachine(machine, content));
    }

    private static CommandText ofOtherMachine(String machine, byte[] content) {
        ByteArrayOutputStream exact = new ByteArrayOutputStream();
        exact.writeBytes((machine + " ").getBytes(UTF_8));
        exact.writeBytes(content);
        return new Words().add(machine).add(content).of(null, exact::toByteArray);
    }

    /** Describes a typed command without its fields; empty for other commands. */
    static Optional<String> nameAndSize(byte[] command) {
        boolean named = MachineAddress.isIn(command);
        byte[] content = named ? MachineAddress.content(command) : command;
        String machine = named ? MachineAddress.name(command) + " " : "";
        Matcher name = RECORD_NAME.matcher(new String(content, ISO_8859_1));
        return name.lookingAt()
                ? Optional.of(machine + name.group() + "(" + content.length + " bytes)")
                : Optional.empty();
    }

    /** Returns the words with quotes, if {@link #text} does not show where they end or what they are. */
    Optional<String> quoted() {
        boolean hasWords = operation != null && !operation.equals(KvCommand.Kind.APPEND.verb());
        return hasWords
                ? Optional.of(new String(exact.get(), UTF_8)).filter(words -> !words.equals(text))
                : Optional.empty();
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
            return new Words().add(append.text()).of(verb, append::text);
        } else if (command instanceof KvCommand.PutExpiring put) {
            return ofPut(verb, put.key(), put.value(), expiry(put));
        } else if (command instanceof KvCommand.PutKeepingExpiry put) {
            return ofPut(verb, put.key(), put.value(), "--keep-ttl");
        } else if (command instanceof KvCommand.Transaction transaction) {
            return withParts(new Words().add(verb), transaction).of(verb);
        }
        try {
            Words words = new Words().add(verb);
            for (RecordComponent component : command.getClass().getRecordComponents()) {
                words.addComponent(component.getAccessor().invoke(command));
            }
            return words.of(verb);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the accessors of a public record are public", e);
        }
    }

    private static CommandText words(String operation, byte[]... more) {
        Words words = new Words().add(operation);
        Stream.of(more).forEach(words::add);
        return words.of(operation);
    }

    private static CommandText ofPut(String verb, byte[] key, byte[] value, String expiry) {
        return new Words().add(verb).add(key).add(value).add(expiry).of(verb);
    }

    private static String expiry(KvCommand.PutExpiring put) {
        return put.ttlMillis() == 0 ? "until its session ends" : "--ttl " + put.ttlMillis() + "ms";
    }

    private static Words withParts(Words words, KvCommand.Transaction transaction) {
        transaction
                .conditions()
                .forEach(condition -> condition
                        .expected()
                        .ifPresentOrElse(
                                value -> words.add("--if", condition.key(), value),
                                () -> words.add("--if-absent").add(condition.key())));
        for (KvCommand write : transaction.writes()) {
            if (write instanceof KvCommand.Put put) {
                words.add("--put", put.key(), put.value());
            } else if (write instanceof KvCommand.PutExpiring put) {
                words.add("--put", put.key(), put.value()).add(expiry(put));
            } else if (write instanceof KvCommand.PutKeepingExpiry put) {
                words.add("--put-keep-ttl", put.key(), put.value());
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
            byte[] permits = (acquire.permits() + "/" + acquire.limit()).getBytes(UTF_8);
            return Optional.of(words("acquire", acquire.name().getBytes(UTF_8), permits, acquire.value()));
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
