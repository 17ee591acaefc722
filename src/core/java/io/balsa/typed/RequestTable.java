package io.balsa.typed;

import io.balsa.machine.Encoding;
import io.balsa.machine.Routing;
import io.balsa.machine.SessionMachine.Origin;
import io.balsa.model.FormatLevel.Rules;
import io.balsa.model.OwnKeys;
import io.balsa.typed.effect.EffectState;
import io.balsa.typed.json.NameLookup;
import io.balsa.typed.json.UnreadableRequest;
import io.balsa.typed.json.Verdict;
import io.balsa.typed.protocol.Explanation;
import io.balsa.typed.protocol.JsonQuestion;
import io.balsa.typed.protocol.RoutingQuestion;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The commands and queries of one version of a typed machine, on the heap or on disk, by their names in the log. It is
 * immutable.
 *
 * @param <S> what a handler gets: a state, or a store
 */
final class RequestTable<S> {
    private static final Origin OF_A_QUERY = new Origin(0, 0, 0);

    private static final int LONGEST_REASON = 400;

    private final UnknownNameReport unknownNames = new UnknownNameReport();
    private final Codecs codecs;
    private final Map<String, Case<S, ?, ?>> cases;
    private final int version;

    /** One kind of request with its handler. */
    private record Case<S, Q, R>(
            Class<? extends Q> type, RequestFormat<Q, R> format, Handler<S, Q, R> handler, LossReport losses) {
        /** Returns the effect with its reply encoded; empty when the request cannot be read, or is another shard's. */
        Optional<Effect<? extends S, byte[]>> handle(
                S state, byte[] request, Origin origin, long date, NameLookup lookup, Optional<OwnKeys> own) {
            Optional<Q> readable = decode(request, lookup);
            if (readable.isPresent() && !ShardCheck.accepts(own, readable.get())) {
                return Optional.empty();
            }
            return readable.map(decoded -> {
                Effect<? extends S, ? extends R> effect = handler.apply(state, decoded, origin, date);
                return effect.thenReply(losses.encodeReply(format, effect.replied()));
            });
        }

        <N> Case<N, Q, R> inherited(StatePart<N, S> part, EffectTable<N> heir, Codecs codecs) {
            return new Case<>(type, RequestFormat.of(type, codecs), part.inherit(handler, heir), losses);
        }

        Optional<Q> decode(byte[] request, NameLookup lookup) {
            try {
                return Optional.of(format.decode(request, lookup));
            } catch (IOException unreadable) {
                return Optional.empty();
            }
        }
    }

    /** Creates a table of version 1 that knows no request. */
    RequestTable(Codecs codecs) {
        this(codecs, Map.of(), 1);
    }

    private RequestTable(Codecs codecs, Map<String, Case<S, ?, ?>> cases, int version) {
        this.codecs = codecs;
        this.cases = cases;
        this.version = version;
    }

    /** @throws IllegalArgumentException when two records have one name, or the codecs cannot handle a type */
    <Q, R> RequestTable<S> with(Class<Q> type, Handler<S, Q, R> handler) {
        Map<String, Case<S, ?, ?>> more = new HashMap<>(cases);
        RecordFormats.recordsOf(type).forEach(record -> {
            Case<S, Q, R> next = new Case<>(
                    record.asSubclass(type),
                    RequestFormat.of(record, codecs),
                    handler,
                    new LossReport("A reply to " + record.getSimpleName()));
            Case<S, ?, ?> before = more.put(record.getSimpleName(), next);
            if (before != null && before.type() != record) {
                throw new IllegalArgumentException(
                        record.getName() + " and " + before.type().getName()
                                + " have the same simple name, by which the log tells them apart: rename one");
            }
        });
        return new RequestTable<>(codecs, more, version);
    }

    <Q, R> RequestTable<S> withQuery(Class<Q> type, BiFunction<S, Q, ? extends R> handler) {
        return this.<Q, R>with(type, (state, query, origin, date) -> Effect.reply(handler.apply(state, query)));
    }

    /** Adds the requests of the version before whose names this one lacks. */
    <P> RequestTable<S> inheriting(RequestTable<P> old, StatePart<S, P> part, EffectTable<S> heir) {
        if (version != 1) {
            throw new IllegalArgumentException(
                    "a version that inherits gets its predecessor from its constructor: remove after and"
                            + " version from its handlers");
        }
        Map<String, Case<S, ?, ?>> more = new HashMap<>(cases);
        old.cases.forEach((name, known) -> more.putIfAbsent(name, known.inherited(part, heir, codecs)));
        return new RequestTable<>(codecs, more, version);
    }

    /** Returns the records of the version before for which this one has other records of the same name. */
    Stream<Class<?>> replacedIn(RequestTable<?> old) {
        return old.types()
                .filter(type -> cases.containsKey(type.getSimpleName())
                        && cases.get(type.getSimpleName()).type() != type);
    }

    /** Returns these requests as the version that follows the newest of another machine. */
    RequestTable<S> after(Typed previous) {
        return new RequestTable<>(codecs, cases, previous.newestVersion() + 1);
    }

    /** @throws IllegalArgumentException when the number is less than 1, or a predecessor has given the version */
    RequestTable<S> withVersion(int number, boolean hasPredecessor) {
        if (number < 1 || hasPredecessor) {
            throw new IllegalArgumentException(
                    "the version cannot be set to " + number + ": count from 1, and use either version or after");
        }
        return new RequestTable<>(codecs, cases, number);
    }

    /** @throws IllegalArgumentException when a request of a sealed interface has no handler */
    void requireComplete() {
        cases.values().stream()
                .flatMap(handled -> sealedAbove(handled.type()))
                .flatMap(RecordFormats::recordsOf)
                .filter(type -> Command.class.isAssignableFrom(type) || Query.class.isAssignableFrom(type))
                .filter(type -> !cases.containsKey(type.getSimpleName()))
                .findFirst()
                .ifPresent(type -> {
                    throw new IllegalArgumentException(
                            type.getName() + " has no handler: add one with onCommand or onQuery");
                });
    }

    private static Stream<Class<?>> sealedAbove(Class<?> type) {
        return Stream.of(type.getInterfaces())
                .filter(Class::isSealed)
                .flatMap(above -> Stream.concat(Stream.of(above), sealedAbove(above)));
    }

    /** Returns the effect of a command with its reply encoded. An unreadable or foreign one is refused. */
    Effect<? extends S, byte[]> apply(
            S state, byte[] command, Origin origin, long date, NameLookup lookup, Optional<OwnKeys> own) {
        Optional<Case<S, ?, ?>> found = find(command, Command.class);
        Optional<Effect<? extends S, byte[]>> effect =
                found.flatMap(known -> known.handle(state, command, origin, date, lookup, own));
        if (effect.isEmpty() && found.isPresent() && lookup != NameLookup.LISTED) {
            unknownNames.refused(found.get().format(), command, origin.index());
        }
        return orRefusal(effect);
    }

    /** Returns the encoded answer to a query, or its refusal. */
    byte[] query(S state, byte[] query, Optional<OwnKeys> own) {
        return orRefusal(find(query, Query.class)
                        .flatMap(known -> known.handle(state, query, OF_A_QUERY, 0, NameLookup.HOST, own)))
                .replied();
    }

    private Effect<? extends S, byte[]> orRefusal(Optional<Effect<? extends S, byte[]>> effect) {
        return effect.orElseGet(() -> Effect.reply(RequestFormat.refusal(version)));
    }

    /** Returns the case for the name in a request, if that is a command or a query as {@code kind} says. */
    private Optional<Case<S, ?, ?>> find(byte[] request, Class<?> kind) {
        Case<S, ?, ?> found = cases.get(RequestFormat.nameIn(request));
        return found != null && kind.isAssignableFrom(found.type()) ? Optional.of(found) : Optional.empty();
    }

    /** Returns the format of a command or query, which need not have a handler here. */
    <R> RequestFormat<Object, R> formatOf(Object request) {
        return RequestFormat.of(request.getClass(), codecs);
    }

    /** Returns a command as this version reads it at some format level; empty when it cannot. */
    Optional<Command<?>> decode(byte[] command) {
        return decode(command, NameLookup.HOST).or(() -> decode(command, NameLookup.LISTED));
    }

    Optional<Command<?>> decode(byte[] command, NameLookup lookup) {
        return find(command, Command.class)
                .flatMap(known -> known.decode(command, lookup))
                .map(decoded -> (Command<?>) decoded);
    }

    /** Returns a query as this version reads it; empty when it cannot. */
    Optional<Object> decodeQuery(byte[] query) {
        return find(query, Query.class).flatMap(known -> known.decode(query, NameLookup.HOST));
    }

    /** Returns the record of the name in a request. */
    Optional<Class<?>> typeOf(byte[] request) {
        return find(request, Object.class).map(Case::type);
    }

    Stream<Class<?>> types() {
        return cases.values().stream().map(Case::type);
    }

    Stream<String> schemas() {
        return cases.values().stream().map(known -> RequestFormat.schemaOf(known.type()));
    }

    /** Returns what the codecs do with these requests, their replies, and the machine's other records. */
    Encoding encoding(Stream<Verdict> ofOthers) {
        List<Verdict> verdicts = Stream.concat(
                        ofOthers,
                        cases.values().stream().flatMap(known -> known.format().verdicts()))
                .toList();
        return new Encoding(
                verdicts.stream().flatMap(one -> one.forms().stream()).collect(Collectors.toCollection(TreeSet::new)),
                verdicts.stream()
                        .flatMap(one -> one.flaws().stream())
                        .distinct()
                        .sorted()
                        .toList(),
                this::whyUnreadable,
                this::decodes,
                routing());
    }

    private Routing routing() {
        SortedMap<String, Routing.Key> keys = new TreeMap<>();
        cases.forEach((name, known) -> keys.put(name, ShardCheck.keyOf(known.type())));
        return new Routing(keys, (command, own) -> decode(command).flatMap(read -> ShardCheck.objection(own, read)));
    }

    private Optional<Boolean> decodes(byte[] command, Rules rules, boolean wasRefused) {
        NameLookup lookup = EffectState.nameLookup(rules, wasRefused);
        return find(command, Command.class)
                .map(known -> known.decode(command, lookup).isPresent());
    }

    private String whyUnreadable(byte[] command) {
        Optional<Case<S, ?, ?>> known = find(command, Command.class);
        if (known.isEmpty()) {
            return "it: no handler has its name";
        }
        try {
            known.get().format().decode(command);
            return "this " + known.get().format().name() + " at each attempt";
        } catch (IOException e) {
            return "this " + known.get().format().name() + " (" + CodecTrials.reason(e) + ")";
        }
    }

    /** Says why this version refuses a request; nothing when it does not. */
    String explain(Explanation question, Optional<OwnKeys> own) {
        String unreadable = explainUnreadable(question);
        Optional<?> decoded = decode(question);
        if (!unreadable.isEmpty() || decoded.isEmpty()) {
            return unreadable;
        }
        return own.flatMap(keys -> ShardCheck.objection(keys, decoded.get())
                        .map(objection ->
                                Explanation.ofWrongShard(objection, keys.set().name())))
                .orElse("");
    }

    private Optional<?> decode(Explanation question) {
        return question.ofCommand() ? decode(question.request()) : decodeQuery(question.request());
    }

    private String explainUnreadable(Explanation question) {
        Class<?> kind = question.ofCommand() ? Command.class : Query.class;
        String noun = question.ofCommand() ? "command" : "query";
        Optional<Case<S, ?, ?>> known = find(question.request(), kind);
        if (known.isEmpty()) {
            List<String> names = types().filter(kind::isAssignableFrom)
                    .map(Class::getSimpleName)
                    .sorted()
                    .toList();
            return "version " + version + " of the machine has no " + noun + " "
                    + RequestFormat.nameIn(question.request()) + "; it has "
                    + (names.isEmpty() ? "none" : String.join(", ", names));
        }
        try {
            known.get().format().clarify(question.request(), lookupFor(question));
            known.get().format().decode(question.request(), lookupFor(question));
            return "";
        } catch (IOException e) {
            String fields = Stream.of(known.get().type().getRecordComponents())
                    .map(field -> field.getType().getSimpleName() + " " + field.getName())
                    .collect(Collectors.joining(", "));
            return "version " + version + " of the machine cannot read this as "
                    + known.get().format().name() + "(" + fields + "): " + firstLine(e);
        }
    }

    /** Returns what a request in JSON means; empty when this version cannot read it, and {@link #explain} says why. */
    Optional<JsonQuestion.Meaning> meaningOf(Explanation json) {
        return find(json.request(), json.ofCommand() ? Command.class : Query.class)
                .flatMap(known -> {
                    try {
                        byte[] clear = known.format().clarify(json.request(), lookupFor(json));
                        return Optional.of(
                                new JsonQuestion.Meaning(clear, known.format().hasDates()));
                    } catch (IOException unclear) {
                        return Optional.empty();
                    }
                });
    }

    /** A command is held to the listed names at every format level, so that replicas agree at the older ones too. */
    private static NameLookup lookupFor(Explanation json) {
        return json.ofCommand() ? NameLookup.LISTED : NameLookup.HOST;
    }

    /** Returns the reply to a client that must choose the shard of a request. */
    byte[] route(RoutingQuestion question) {
        Optional<?> decoded = decode(question.about());
        if (decoded.isEmpty()) {
            return Explanation.reply(explainUnreadable(question.about()));
        }
        return RoutingKeys.hasOne(decoded.get().getClass())
                ? RoutingQuestion.reply(RoutingKeys.of(decoded.get()))
                : Explanation.reply(RoutingKeys.missingIn(decoded.get().getClass(), "--all, or all=true in HTTP"));
    }

    /** A codec may quote the whole request. */
    private static String firstLine(IOException failure) {
        String reason = UnreadableRequest.reason(failure).orElseGet(() -> String.valueOf(failure.getMessage()));
        String line = reason.lines().findFirst().orElse("");
        return line.substring(0, Math.min(line.length(), LONGEST_REASON));
    }

    /** Returns the version that has given this reply to a request that it cannot read. */
    static OptionalInt versionThatRefused(byte[] reply) {
        Optional<String> version = RequestFormat.refusedBy(reply);
        return version.isPresent() ? OptionalInt.of(Integer.parseInt(version.get())) : OptionalInt.empty();
    }

    int version() {
        return version;
    }
}
