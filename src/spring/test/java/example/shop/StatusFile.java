package example.shop;

import io.balsa.Raft;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Writes what a probe would learn into the file {@code NODE.status}. A web server would double the time of a start. */
@Component
class StatusFile {
    private final ApplicationAvailability availability;
    private final Raft raft;

    StatusFile(ApplicationAvailability availability, Raft raft) {
        this.availability = availability;
        this.raft = raft;
    }

    @Scheduled(fixedDelay = 200)
    void write() throws IOException {
        String node = System.getenv("RAFT_NODE_ID");
        Path draft = Files.writeString(
                Path.of(node + ".draft"), availability.getReadinessState() + (raft.isLeader() ? " leader" : ""));
        Files.move(draft, Path.of(node + ".status"), StandardCopyOption.ATOMIC_MOVE);
    }
}
