package io.balsa.typed;

import io.balsa.machine.DateUse;
import io.balsa.machine.Encoding;
import io.balsa.machine.SessionMachine.Origin;
import io.balsa.model.AllShardsQuery;
import io.balsa.model.OwnKeys;
import io.balsa.store.SortedPairs;
import io.balsa.typed.effect.Action;
import io.balsa.typed.effect.BoundHandlers;
import io.balsa.typed.effect.EffectState;
import io.balsa.typed.json.NameLookup;
import io.balsa.typed.protocol.EffectRequest;
import io.balsa.typed.protocol.Explanation;
import io.balsa.typed.protocol.JsonQuestion;
import io.balsa.typed.protocol.RoutingQuestion;
import io.balsa.typed.protocol.WaitingQuery;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * All handlers of one version of a typed machine, on the heap or on disk.
 *
 * @param <S> what a handler gets: a state, or a store
 */
record HandlerTables<S>(RequestTable<S> requests, EffectTable<S> effects) {

    HandlerTables(Codecs codecs) {
        this(new RequestTable<>(codecs), new EffectTable<>(codecs));
    }

    HandlerTables<S> with(RequestTable<S> more) {
        return new HandlerTables<>(more, effects);
    }

    HandlerTables<S> with(EffectTable<S> more) {
        return new HandlerTables<>(requests, more);
    }

    /** Adds all of the version before that this one does not declare itself. */
    <P> HandlerTables<S> inheriting(HandlerTables<P> old, StatePart<S, P> part) {
        EffectTable<S> own = effects.after(old.effects);
        HandlerTables<S> all = new HandlerTables<>(
                requests.inheriting(old.requests, part, own),
                own.inheriting(old.effects, old.requests, part)
                        .withoutConditionsOf(requests.replacedIn(old.requests).toList()));
        all.effects.requireWatched(all.requests, old.effects.watched(old.requests));
        return all;
    }

    HandlerTables<S> readingDate() {
        return with(effects.readingDate());
    }

    /**
     * Returns these tables as those of a version that may run.
     *
     * @throws IllegalArgumentException when a handler is missing
     */
    HandlerTables<S> completed(Optional<HandlerTables<?>> before) {
        requests.requireComplete();
        return with(effects.completed(requests, before.map(HandlerTables::effects)));
    }

    DateUse dateUse() {
        if (effects.readsDate()) {
            return DateUse.READS;
        }
        return effects.declaresAny() ? DateUse.KEEPS : DateUse.NONE;
    }

    Stream<String> schemas() {
        return Stream.concat(requests.schemas(), effects.schemas(requests));
    }

    Encoding encoding(Stream<Codec<?>> ofState) {
        return requests.encoding(Stream.concat(ofState.map(CodecTrials::verdictOn), effects.verdicts()));
    }

    boolean watchesSenderOf(byte[] command) {
        return effects.watchesSessions()
                && requests.typeOf(command).filter(effects::isWatched).isPresent();
    }

    /** Answers a query of the machine, or one of Balsa's own from the pairs of the effects. */
    byte[] query(S state, byte[] query, Supplier<? extends SortedPairs> pairs, Optional<OwnKeys> own) {
        byte[] content = AllShardsQuery.content(query);
        return EffectRequest.isIn(content)
                ? answerOwn(state, content, pairs, own)
                : requests.query(state, content, AllShardsQuery.isIn(query) ? Optional.empty() : own);
    }

    private byte[] answerOwn(S state, byte[] query, Supplier<? extends SortedPairs> pairs, Optional<OwnKeys> keys) {
        Optional<Explanation> question = Explanation.decode(query);
        if (question.isPresent()) {
            return Explanation.reply(requests.explain(question.get(), keys));
        }
        Optional<RoutingQuestion> routing = RoutingQuestion.decode(query);
        if (routing.isPresent()) {
            Explanation about = routing.get().about();
            return withMeaning(
                    about,
                    meaning ->
                            requests.route(new RoutingQuestion(new Explanation(about.ofCommand(), meaning.request()))));
        }
        Optional<JsonQuestion> json = JsonQuestion.decode(query);
        if (json.isPresent()) {
            return withMeaning(json.get().about(), JsonQuestion.Meaning::encode);
        }
        byte[] content = WaitingQuery.content(query);
        if (requests.typeOf(content)
                .filter(type -> effects.conditionOf(type).isEmpty())
                .isPresent()) {
            return WaitingQuery.noCondition();
        } else if (WaitingQuery.isOnlyIfReady(query)
                && !conditionOf(query, keys).test(state)) {
            return WaitingQuery.notReady();
        }
        return EffectRequest.decode(query)
                .flatMap(own -> EffectState.answer(own, pairs.get(), effects.emits()))
                .orElseGet(() -> requests.query(state, content, keys));
    }

    private byte[] withMeaning(Explanation json, Function<JsonQuestion.Meaning, byte[]> reply) {
        return requests.meaningOf(json)
                .map(reply)
                .orElseGet(() -> Explanation.reply(requests.explain(json, Optional.empty())));
    }

    /** Returns what a query of the machine waits for. One that has no condition, or is refused, does not wait. */
    Predicate<S> conditionOf(byte[] query, Optional<OwnKeys> own) {
        byte[] content = WaitingQuery.content(query);
        Optional<BiPredicate<S, Object>> condition = requests.typeOf(content).flatMap(effects::conditionOf);
        Optional<Object> decoded =
                condition.flatMap(any -> requests.decodeQuery(content)).filter(read -> ShardCheck.accepts(own, read));
        return state -> decoded.isEmpty() || condition.get().test(state, decoded.get());
    }

    /** These handlers with a state. A subclass says where that is. */
    abstract static class Bound<S> implements BoundHandlers {
        private final HandlerTables<S> tables;
        private final Class<?> machine;
        private final NameLookup lookup;
        private final Optional<OwnKeys> ownKeys;

        Bound(HandlerTables<S> tables, Class<?> machine, EffectState effects) {
            this.tables = tables;
            this.machine = machine;
            this.lookup = effects.nameLookup();
            this.ownKeys = effects.ownKeys();
        }

        abstract S state();

        abstract void persist(S next);

        @Override
        public final String machine() {
            return machine.getName();
        }

        @Override
        public final int version() {
            return tables.requests().version();
        }

        @Override
        public final Handled onCommand(Origin origin, long date, byte[] command) {
            Effect<? extends S, byte[]> effect =
                    tables.requests().apply(state(), command, origin, date, lookup, ownKeys);
            return new Handled(effect.replied(), persisted(effect), RequestFormat.isRefusal(effect.replied()));
        }

        @Override
        public final List<Action> onTimer(Origin origin, long date, byte[] timer) {
            return persisted(tables.effects().onTimer(state(), timer, origin, date));
        }

        @Override
        public final List<Action> onSessionEnded(Origin origin, long date) {
            return persisted(tables.effects().onSessionEnded(state(), origin, date));
        }

        private List<Action> persisted(Effect<? extends S, ?> effect) {
            if (effect.nextState().isPresent()) {
                persist(effect.nextState().get());
            }
            return effect.actions();
        }

        @Override
        public final boolean watchesSenderOf(byte[] command) {
            return tables.watchesSenderOf(command);
        }

        @Override
        public final boolean emits() {
            return tables.effects().emits();
        }

        @Override
        public final boolean readsDate() {
            return tables.effects().readsDate();
        }

        @Override
        public final boolean declaresEffects() {
            return tables.effects().declaresAny();
        }

        @Override
        public final byte[] encodeTimer(Object timer) {
            return tables.effects().encodeTimer(timer);
        }

        @Override
        public final byte[] encodeEvent(Object event) {
            return tables.effects().encodeEvent(event);
        }
    }
}
