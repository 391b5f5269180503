package example;

import dev.vez.client.CancelResult;
import dev.vez.client.Job;
import dev.vez.client.JobStatus;
import dev.vez.client.JobType;
import dev.vez.client.Message;
import dev.vez.client.OnConflict;
import dev.vez.spring.VezListener;
import dev.vez.spring.VezTemplate;
import java.time.ZoneId;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Renders a tenant's monthly reports as a batch, on request or once a year. */
@RestController
@RequestMapping("/yearbooks/{tenant}")
class Yearbooks {

  /** The reports inherit this lane, so they take turns with the tenant's single reports. */
  @JobType(name = "start-yearbook", queue = "yearbooks", lane = "yearbook")
  record Start(int months) {}

  @JobType(name = "finish-yearbook", queue = "yearbooks", keepSeconds = 3600)
  record Finish(int months) {}

  record Status(JobStatus.State state, long rendered, String result) {}

  private static final String KEY = "yearbook";

  private final VezTemplate vez;

  Yearbooks(VezTemplate vez) {
    this.vez = vez;
  }

  @PostMapping
  void order(@PathVariable String tenant) {
    vez.publish(Message.of(new Start(12)).tenant(tenant));
  }

  @PutMapping("/subscription")
  void subscribe(@PathVariable String tenant) {
    Message start = Message.of(new Start(12)).tenant(tenant);
    vez.publish(start.uniqueKey("subscription").cron("0 2 1 1 *", ZoneId.of("UTC")));
  }

  @DeleteMapping("/subscription")
  CancelResult unsubscribe(@PathVariable String tenant) {
    return vez.client().cancel("yearbooks", tenant, "subscription");
  }

  @GetMapping
  Status status(@PathVariable String tenant) {
    JobStatus status = vez.client().lookup("yearbooks", tenant, KEY);
    long rendered = status.counts().map(counts -> counts.succeeded()).orElse(0L);
    return new Status(status.state(), rendered, status.result(String.class).orElse(""));
  }

  @VezListener
  void start(Start start, Job job) {
    job.batch(
        Message.of(new Finish(start.months())).uniqueKey(KEY).onConflict(OnConflict.SKIP),
        batch -> {
          for (int month = 1; month <= start.months(); month++) {
            batch.publish(Message.of(new Reports.Report(month)));
          }
        });
  }

  @VezListener
  String finish(Finish finish, Job job) {
    return job.counts().orElseThrow().succeeded() + " of " + finish.months() + " reports";
  }
}
