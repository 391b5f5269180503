package example;

import dev.vez.client.Job;
import dev.vez.client.JobType;
import dev.vez.client.Message;
import dev.vez.spring.VezListener;
import dev.vez.spring.VezTemplate;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Accepts orders for reports, and renders them in the background. Tenants take turns. */
@RestController
@SpringBootApplication
public class Reports {

  @JobType(name = "render-report", queue = "reports")
  public record Report(int number) {}

  private final VezTemplate vez;
  private final Renderer renderer;

  Reports(VezTemplate vez, Renderer renderer) {
    this.vez = vez;
    this.renderer = renderer;
  }

  @PostMapping("/reports/{tenant}/{number}")
  void order(@PathVariable String tenant, @PathVariable int number) {
    vez.publish(Message.of(new Report(number)).tenant(tenant));
  }

  @VezListener
  void render(Report report, Job job) {
    renderer.render(job.tenant(), report.number()); // An exception is retried with a backoff.
  }

  public static void main(String[] arguments) {
    SpringApplication.run(Reports.class, arguments);
  }
}
