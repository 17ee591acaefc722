package io.balsa.sim.replay;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class StackTextTest {
    @Test
    void anExceptionWithoutAStackSaysHowToGetOne() {
        ArithmeticException bare = new ArithmeticException();
        bare.setStackTrace(new StackTraceElement[0]);
        IllegalStateException outer = new IllegalStateException("no receipt", bare);
        outer.setStackTrace(new StackTraceElement[] {new StackTraceElement("shop.Shop", "apply", "Shop.java", 7)});

        assertThat(StackText.of(outer).lines())
                .containsExactly(
                        "java.lang.IllegalStateException: no receipt",
                        "  at shop.Shop.apply(Shop.java:7)",
                        "caused by java.lang.ArithmeticException",
                        "  (no stack; the JVM option -XX:-OmitStackTraceInFastThrow keeps it)");
    }
}
