package example.aot;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;

/** Prints the type of Balsa's bean, and ends. */
@EnableAutoConfiguration
public class Prebuilt {
    public static void main(String[] arguments) {
        try (var context = SpringApplication.run(Prebuilt.class, arguments)) {
            System.out.println("runs with " + context.getType("balsa").getSimpleName());
        }
    }
}
