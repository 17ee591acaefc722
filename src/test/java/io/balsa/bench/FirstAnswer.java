package io.balsa.bench;

import com.typesafe.config.ConfigFactory;
import io.balsa.client.Connection;
import io.balsa.coordination.Coordination;

/** The client program of {@link Starts}. It prints a line at its first answer, and ends when its input ends. */
final class FirstAnswer {
    private FirstAnswer() {}

    public static void main(String... args) throws Exception {
        Coordination.of(Connection.open(ConfigFactory.load())).counter("starts").increment();
        System.out.println("answered");
        Runtime.getRuntime().halt(System.in.read() < 0 ? 0 : 1);
    }
}
