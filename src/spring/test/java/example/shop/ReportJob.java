package example.shop;

import io.balsa.coordination.Coordination;
import java.time.Duration;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

// begin claim
@Component
class ReportJob {
    private final Coordination shared;

    ReportJob(Coordination shared) {
        this.shared = shared;
    }

    @Scheduled(cron = "*/5 * * * * *")
    void run() {
        long tick = Math.round(System.currentTimeMillis() / 5000.0);
        String key = "ticks/report-" + tick;
        if (shared.transaction().ifAbsent(key).put(key, "", Duration.ofHours(1)).commit()) {
            Work.report(tick);
        }
    }
}
// end claim
