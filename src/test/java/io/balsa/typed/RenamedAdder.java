package io.balsa.typed;

import io.balsa.typed.TypedClusterTest.Sum;

/** The next release of a program that has forgotten to make a new version. */
final class RenamedAdder extends TypedMachine<Sum> {
    record Add(long amount) implements Command<Long> {}

    @Override
    protected Sum emptyState() {
        return new Sum(0);
    }

    @Override
    protected Handlers<Sum> handlers() {
        return newHandlers().onCommand(Add.class, (sum, add) -> Effect.reply(add.amount()));
    }
}
