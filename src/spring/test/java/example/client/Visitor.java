package example.client;

import io.balsa.coordination.Coordination;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Counts its starts in the cluster, and prints the number with the kind of its class loader. */
@SpringBootApplication
public class Visitor {
    public static void main(String[] arguments) {
        SpringApplication.run(Visitor.class, arguments);
    }

    @Bean
    ApplicationRunner visit(Coordination shared) {
        return arguments ->
                System.out.println("visit " + shared.counter("visits").increment() + " by "
                        + Visitor.class.getClassLoader().getClass().getSimpleName());
    }
}
