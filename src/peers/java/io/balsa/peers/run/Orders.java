package io.balsa.peers.run;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import org.slf4j.LoggerFactory;

/** The main loop of a {@link Child} that takes orders. */
public final class Orders {
    private Orders() {}

    /** Carries out the words of one line. */
    public interface Taker {
        Object answer(String... order) throws Exception;
    }

    /** Answers each line of standard input. The first failure ends the process. */
    public static void serve(Callable<Taker> start) {
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            Taker taker = start.call();
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                System.out.println("= " + taker.answer(line.split(" ", -1)));
            }
        } catch (Exception | Error failure) {
            fail("this process has failed", failure);
        }
        Runtime.getRuntime().halt(1);
    }

    /** Ends this process, from any thread. */
    public static void fail(String what, Throwable cause) {
        LoggerFactory.getLogger(Orders.class).error(what, cause);
        Runtime.getRuntime().halt(1);
    }
}
