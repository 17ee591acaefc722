import io.balsa.coordination.Coordination;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;

/** Runs the starter's node for development. */
@EnableAutoConfiguration
class Main {
    public static void main(String[] args) {
        try (var context = SpringApplication.run(Main.class, args)) {
            System.out.println("visit " + context.getBean(Coordination.class).counter("visits").increment());
        }
    }
}
