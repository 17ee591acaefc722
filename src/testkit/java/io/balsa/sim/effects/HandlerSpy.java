package io.balsa.sim.effects;

import static io.balsa.sim.effects.HandlerCall.text;

import io.balsa.InternalApi;
import io.balsa.machine.SessionMachine.Origin;
import io.balsa.sim.effects.HandlerCall.Kind;
import io.balsa.store.SortedPairs;
import io.balsa.typed.effect.Action;
import io.balsa.typed.effect.BoundHandlers;
import java.util.ArrayList;
import java.util.List;

/** Notes the calls of the handlers of one replica. */
@InternalApi
public final class HandlerSpy {
    private final List<HandlerCall> calls = new ArrayList<>();

    /** Returns handlers that do the same as these. */
    public BoundHandlers around(BoundHandlers handlers) {
        return new Noting(handlers);
    }

    List<HandlerCall> takeCalls() {
        List<HandlerCall> taken = List.copyOf(calls);
        calls.clear();
        return taken;
    }

    private final class Noting implements BoundHandlers {
        private final BoundHandlers handlers;

        Noting(BoundHandlers handlers) {
            this.handlers = handlers;
        }

        @Override
        public Handled onCommand(Origin origin, long date, byte[] command) {
            Handled handled = handlers.onCommand(origin, date, command);
            String reply = handled.isRefused() ? "" : text(handled.reply());
            boolean watches = watchesSenderOf(command);
            List<Action> actions = encoded(handled.actions());
            calls.add(new HandlerCall(Kind.COMMAND, origin, date, version(), text(command), reply, watches, actions));
            return handled;
        }

        @Override
        public List<Action> onTimer(Origin origin, long date, byte[] timer) {
            return noted(Kind.TIMER, origin, date, text(timer), handlers.onTimer(origin, date, timer));
        }

        @Override
        public List<Action> onSessionEnded(Origin origin, long date) {
            return noted(Kind.END_OF_SESSION, origin, date, "", handlers.onSessionEnded(origin, date));
        }

        private List<Action> noted(Kind kind, Origin origin, long date, String input, List<Action> actions) {
            calls.add(new HandlerCall(kind, origin, date, version(), input, "", false, encoded(actions)));
            return actions;
        }

        private List<Action> encoded(List<Action> actions) {
            return actions.isEmpty()
                    ? actions
                    : actions.stream().map(this::encoded).toList();
        }

        private Action encoded(Action action) {
            if (action instanceof Action.StartTimer start) {
                return new Action.StartTimer(start.key(), text(encodeTimer(start.timer())), start.delay());
            } else if (action instanceof Action.StartTimerAt start) {
                return new Action.StartTimerAt(start.key(), text(encodeTimer(start.timer())), start.date());
            }
            return action instanceof Action.Emit emit ? new Action.Emit(text(encodeEvent(emit.event()))) : action;
        }

        @Override
        public String machine() {
            return handlers.machine();
        }

        @Override
        public int version() {
            return handlers.version();
        }

        @Override
        public SortedPairs.Mutable pairs() {
            return handlers.pairs();
        }

        @Override
        public boolean watchesSenderOf(byte[] command) {
            return handlers.watchesSenderOf(command);
        }

        @Override
        public boolean emits() {
            return handlers.emits();
        }

        @Override
        public boolean readsDate() {
            return handlers.readsDate();
        }

        @Override
        public boolean declaresEffects() {
            return handlers.declaresEffects();
        }

        @Override
        public byte[] encodeTimer(Object timer) {
            return handlers.encodeTimer(timer);
        }

        @Override
        public byte[] encodeEvent(Object event) {
            return handlers.encodeEvent(event);
        }
    }
}
