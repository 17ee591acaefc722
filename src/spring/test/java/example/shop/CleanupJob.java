package example.shop;

import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

// begin shedlock
@Component
class CleanupJob {
    @Scheduled(cron = "*/5 * * * * *")
    @SchedulerLock(name = "cleanup", lockAtLeastFor = "3s", lockAtMostFor = "4s")
    public void run() {
        Work.cleanUp();
    }
}
// end shedlock
