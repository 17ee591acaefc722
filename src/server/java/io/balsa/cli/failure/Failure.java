package io.balsa.cli.failure;

import com.typesafe.config.ConfigException;
import io.balsa.InternalApi;
import io.balsa.client.AdminFailure;
import io.balsa.client.LogGapException;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.UnavailableException;
import io.balsa.client.delivery.Outcome;
import io.balsa.config.BadConfigException;
import io.balsa.model.Advice;
import io.balsa.show.Output;
import io.balsa.show.machine.MachineRefusal;
import java.util.Objects;
import java.util.stream.Collectors;

/** Why a verb failed, in one line, and what to try next. */
@InternalApi
public final class Failure extends RuntimeException {
    private final ClientExitCode exitCode;
    private final Advice hint;

    /**
     * @param message one line, without a full stop
     * @param hint the next command to try, or the next thing to look at
     */
    public Failure(ClientExitCode exitCode, String message, String hint) {
        this(exitCode, message, Advice.of(hint));
    }

    /** Creates a failure whose hint has commands for the group that the verb has asked. */
    public Failure(ClientExitCode exitCode, String message, Advice hint) {
        super(Objects.requireNonNull(message), null, false, false);
        this.exitCode = exitCode;
        this.hint = Objects.requireNonNull(hint);
    }

    public static Failure usage(String message, String hint) {
        return new Failure(ClientExitCode.USAGE, message, hint);
    }

    public static Failure usage(String message, Advice hint) {
        return new Failure(ClientExitCode.USAGE, message, hint);
    }

    /** Returns the failure for a node that was named and is not a member. */
    public static Failure notAMember(String id) {
        return usage(id + " is not a member", Advice.run("member list shows the members"));
    }

    public static Failure unavailable(String message) {
        return new Failure(
                ClientExitCode.UNAVAILABLE,
                message,
                Advice.run("status shows which nodes answer; bin/node.sh starts a node; --timeout 30s waits longer"));
    }

    /** Turns an exception of the client into an exit code, a message and a hint. */
    public static Failure of(Throwable cause) {
        if (cause instanceof Failure failure) {
            return failure;
        }
        if (cause instanceof RefusedException refused) {
            return of(refused);
        }
        if (cause instanceof LogGapException gap) {
            return of(new RefusedException(Outcome.Refusal.OUT_OF_RANGE, gap.getMessage()));
        }
        if (cause instanceof AdminFailure failure) {
            return of(failure);
        }
        if (cause instanceof MachineRefusal refusal) {
            return of(refusal);
        }
        if (cause instanceof UnavailableException) {
            return unavailable(cause.getMessage());
        }
        if (cause instanceof OutcomeUnknownException) {
            return new Failure(
                    ClientExitCode.OUTCOME_UNKNOWN,
                    cause.getMessage(),
                    Advice.run("log show tells whether it was applied; repeating is safe with the same --session and"
                            + " --seq"));
        }
        return ofThisProcess(cause);
    }

    private static Failure ofThisProcess(Throwable cause) {
        if (cause instanceof Output.NotWritten full) {
            return notWritten(full);
        }
        if (cause instanceof BadConfigException bad) {
            return badConfig(bad);
        }
        return cause instanceof ConfigException wrong ? badConfig(wrong.getMessage()) : internal(cause);
    }

    private static Failure internal(Throwable cause) {
        return new Failure(
                ClientExitCode.INTERNAL, "internal error: " + cause, "please report it, with the verb you used");
    }

    private static Failure badConfig(BadConfigException bad) {
        return badConfig(bad.problems().stream()
                .map(problem -> problem.place() + " " + problem.text())
                .collect(Collectors.joining("; ")));
    }

    private static Failure badConfig(String message) {
        return new Failure(
                ClientExitCode.CONFIGURATION,
                message,
                "correct it, or name the members with --endpoints HOST:PORT,… instead");
    }

    private static Failure of(RefusedException refused) {
        String message = refused.getMessage();
        return switch (refused.refusal()) {
            case SESSION_EXPIRED ->
                new Failure(ClientExitCode.REFUSED, message, Advice.run("session open gives a new one"));
            case SETTLED -> new Failure(ClientExitCode.REFUSED, message, "use a new --seq for a new command");
            case BEYOND_WINDOW ->
                new Failure(
                        ClientExitCode.REFUSED,
                        message,
                        Advice.run("session open gives a new one; --seq can be at most raft.session.window, 8192"));
            case TOO_LARGE -> usage(message, "raise raft.max-command-size on all nodes, or send less");
            case FAILED_QUERY ->
                new Failure(ClientExitCode.REFUSED, message, "the log of the node that answered says why");
            case UNSUPPORTED -> usage(message, "client.sh --help lists what this version offers");
            case OUT_OF_RANGE -> new Failure(ClientExitCode.REFUSED, message, Advice.run("log show lists the entries"));
            case FOREIGN ->
                new Failure(
                        ClientExitCode.UNSAFE,
                        message,
                        "name the right cluster with --cluster and --group, or other --endpoints; --set names a set");
            case QUOTA, SESSIONS_FULL ->
                new Failure(ClientExitCode.FULL, message, "send it again afterwards; with --session, use a new --seq");
            case DENIED ->
                new Failure(ClientExitCode.CONFIGURATION, message, "security.md says when a node refuses a request");
            case NO_READER -> new Failure(ClientExitCode.REFUSED, message, Advice.run("readers lists the readers"));
            case SET_REMOVED -> new Failure(ClientExitCode.REFUSED, message, "client.sh shard list shows the others");
            case SKIPPED -> new Failure(ClientExitCode.REFUSED, message, "the log of each node has the exception");
        };
    }

    private static Failure of(AdminFailure failure) {
        ClientExitCode code = switch (failure.kind()) {
            case UNAVAILABLE, BUSY -> ClientExitCode.UNAVAILABLE;
            case UNKNOWN -> ClientExitCode.OUTCOME_UNKNOWN;
            case REFUSED, REFUSED_FOR_NOW -> ClientExitCode.UNSAFE;
            case NO_SUCH_MEMBER -> ClientExitCode.USAGE;
        };
        return failure.nextStep().isEmpty()
                ? unavailable(failure.getMessage())
                : new Failure(code, failure.getMessage(), failure.nextStep());
    }

    private static Failure of(MachineRefusal refusal) {
        String message = refusal.getMessage();
        Advice naming = Advice.run("status lists the typed machines; --machine NAME names another than the main one,"
                + " and --set that of a set of shards");
        return switch (refusal.kind()) {
            case MALFORMED -> usage(message, "correct it; in a shell, put such a text between single quotation marks");
            case NO_MACHINE, NOT_TYPED -> usage(message, naming);
            case UNREADABLE ->
                new Failure(
                        ClientExitCode.REFUSED,
                        message,
                        "correct it, and use the verb send for a command; with --session, it needs a new --seq");
            case SEQUENCE_REUSED -> new Failure(ClientExitCode.REFUSED, message, "use a new --seq for a new command");
            case TOO_MANY_READERS ->
                new Failure(ClientExitCode.REFUSED, message, Advice.run("readers lists the readers"));
        };
    }

    /** Returns the failure of a verb for keys and values in a cluster that has another main machine. */
    public static Failure otherMachine(String message) {
        return new Failure(
                ClientExitCode.REFUSED,
                message,
                Advice.run(
                        "send and query speak to a typed machine; raft.machines runs one beside the key-value store"));
    }

    private static Failure notWritten(Output.NotWritten full) {
        return new Failure(
                ClientExitCode.STORAGE_FAILED,
                "standard output cannot be written: " + full.getCause().getMessage(),
                "free space on its disk; the verb was carried out, but its answer is not complete");
    }

    /** Returns the same failure with an addition to its hint. */
    public Failure alsoHinting(String more) {
        return new Failure(exitCode, getMessage(), hint.and(Advice.of(more)));
    }

    /** Returns the same failure with another hint. */
    public Failure withHint(String betterHint) {
        return new Failure(exitCode, getMessage(), betterHint);
    }

    public Failure withHint(Advice betterHint) {
        return new Failure(exitCode, getMessage(), betterHint);
    }

    /** Returns the same failure for a shard that the command line has not named. */
    public Failure in(String shard) {
        return new Failure(exitCode, shard + ": " + getMessage(), hint.in(shard));
    }

    public ClientExitCode exitCode() {
        return exitCode;
    }

    public Advice hint() {
        return hint;
    }
}
