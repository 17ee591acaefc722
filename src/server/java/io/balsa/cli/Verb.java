package io.balsa.cli;

import io.balsa.cli.failure.Blocking.Interrupted;
import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.kv.KvCommand;
import io.balsa.model.Advice;
import io.balsa.model.Scope;
import io.balsa.show.Covers;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** A verb of {@code client.sh} that asks a cluster. {@code io.balsa.cli.offline} has the verbs for data folders. */
abstract class Verb implements Callable<Integer> {
    /** Pause before a request is sent again, ns. */
    private static final long PAUSE = Duration.ofMillis(100).toNanos();

    @Spec
    private CommandSpec spec;

    /**
     * Does the work of this verb, and prints its answer.
     *
     * @throws Failure when the verb cannot do it
     */
    abstract void run(ClientMain client);

    @Override
    public final Integer call() {
        ClientMain client = (ClientMain) spec.root().userObject();
        client.requireSameCluster();
        client.checkSet(getClass().getAnnotation(Covers.class));
        client.findShard();
        Scope scope = scope();
        if (scope == Scope.SET && isEndless()) {
            new ShardsLeftOut(client).remark();
        }
        run(client);
        if (scope == Scope.SET && !isEndless()) {
            new ShardsLeftOut(client).remark();
        }
        return exitCode();
    }

    Scope scope() {
        return getClass().getAnnotation(Covers.class).value();
    }

    /** Whether the verb runs until it is interrupted, so that a remark after its answer would never be seen. */
    boolean isEndless() {
        return false;
    }

    /** Returns the exit code after {@link #run} has returned. */
    int exitCode() {
        return ClientExitCode.OK.code();
    }

    /**
     * Runs a step after a part of the verb's work was done, so that no exit code for "not done" would be true.
     *
     * @param unknown returns what is thrown instead of the step's failure
     */
    static <T> T afterChange(Supplier<T> step, UnaryOperator<Failure> unknown) {
        try {
            return step.get();
        } catch (Failure failure) {
            throw failure.exitCode() == ClientExitCode.INTERNAL ? failure : unknown.apply(failure);
        }
    }

    /** Runs a verb that has no end of its own, until the user interrupts it. */
    static void untilInterrupted(Runnable body) {
        try {
            body.run();
        } catch (Interrupted enough) {
            return;
        }
    }

    /**
     * Sends a request again as long as the cluster does not answer. The first time that it does not, this prints a line
     * to standard error.
     *
     * @throws Failure when the cluster refuses the request
     */
    static <T> T throughOutages(ClientMain client, Supplier<T> request) {
        boolean isReported = false;
        while (true) {
            try {
                return request.get();
            } catch (Failure failure) {
                reportOutage(client, failure, isReported, "it does");
                isReported = true;
                pause();
            }
        }
    }

    /**
     * Pauses before a request is sent again: after an outage, or when it was answered before anything had changed. A
     * leader with too many waiting queries answers at once.
     */
    static void pause() {
        LockSupport.parkNanos(PAUSE);
    }

    /**
     * Says that the cluster does not answer, unless that is reported already.
     *
     * @param until what ends the attempts
     * @throws Failure when the failure is another one
     */
    static void reportOutage(ClientMain client, Failure failure, boolean isReported, String until) {
        if (failure.exitCode() != ClientExitCode.UNAVAILABLE) {
            throw failure;
        }
        if (!isReported) {
            client.output()
                    .remark("the cluster does not answer; this client asks again until " + until + ": "
                            + failure.getMessage());
        }
    }

    /**
     * Returns a key of the command line in UTF-8.
     *
     * @throws Failure when it is empty, or longer than {@link KvCommand#MAX_KEY_BYTES}
     */
    static byte[] key(String typed) {
        byte[] key = bytes(typed);
        if (key.length == 0) {
            throw Failure.usage("the key is empty", "give a key of 1 to " + KvCommand.MAX_KEY_BYTES + " bytes");
        }
        if (key.length > KvCommand.MAX_KEY_BYTES) {
            throw Failure.usage(
                    "the key has " + key.length + " bytes; at most " + KvCommand.MAX_KEY_BYTES + " (4 KiB) are allowed",
                    "use a shorter key; nothing was sent");
        }
        return key;
    }

    /**
     * Returns a value of the command line in UTF-8.
     *
     * @throws Failure when it is larger than {@code raft.max-command-size}
     */
    static byte[] value(ClientMain client, String typed) {
        return checked(client, bytes(typed));
    }

    /** A value that is given as an argument or on standard input. */
    static final class Value {
        @Option(names = "--stdin", description = "Reads the value from standard input instead, byte for byte.")
        private boolean stdin;

        /**
         * Returns the bytes to store.
         *
         * @param typed the argument; null when there was none
         * @throws Failure when the value is larger than {@code raft.max-command-size}, given twice, or not given
         */
        byte[] of(ClientMain client, String typed) {
            if (stdin == (typed != null)) {
                throw Failure.usage(
                        "one value is needed, and " + (stdin ? "two are" : "none is") + " given",
                        "give it as an argument, or with --stdin on standard input");
            }
            return stdin ? read(client) : value(client, typed);
        }

        /** Does {@link #of} for a value that may be left out. */
        byte[] orElse(ClientMain client, String typed, String otherwise) {
            return of(client, stdin || typed != null ? typed : otherwise);
        }

        private static byte[] read(ClientMain client) {
            InputStream input = client.input()
                    .orElseThrow(() -> Failure.usage(
                            client.hasOwnInput() ? "standard input is a terminal" : "standard input is this script",
                            Advice.run("put KEY --stdin < FILE")));
            try {
                return checked(client, input.readNBytes(client.cluster().maxCommandBytes() + 1));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /**
     * Returns the value.
     *
     * @throws Failure when it is larger than {@code raft.max-command-size}
     */
    static byte[] checked(ClientMain client, byte[] value) {
        int limit = client.cluster().maxCommandBytes();
        if (value.length > limit) {
            throw Failure.usage(
                    "the value has more than " + limit + " bytes, which raft.max-command-size allows",
                    "send less, or raise raft.max-command-size on all nodes; nothing was sent");
        }
        return value;
    }

    /**
     * Returns the UTF-8 bytes of an argument. Java has replaced bytes that are not valid UTF-8 with U+FFFD, so the
     * original is lost and the argument is refused.
     */
    static byte[] bytes(String typed) {
        if (typed.indexOf('\ufffd') >= 0) {
            throw Failure.usage(
                    "the argument is not valid UTF-8",
                    Advice.of("give the value on standard input: ", "put KEY --stdin < FILE"));
        }
        return typed.getBytes(StandardCharsets.UTF_8);
    }
}
