package example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;

import dev.vez.client.CancelResult;
import dev.vez.spring.AutoConfigureTemporaryBroker;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

@SpringBootTest
@AutoConfigureTemporaryBroker
class ReportsTest {

  @Autowired Reports reports;
  @Autowired Yearbooks yearbooks;
  @MockitoBean Renderer renderer;

  @Test
  void rendersAnOrderedReport() {
    reports.order("acme", 7);

    verify(renderer, timeout(30_000)).render("acme", 7);
  }

  @Test
  void finishesAYearbookAfterItsReports() {
    yearbooks.order("zenith");

    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> yearbooks.status("zenith").result().equals("12 of 12 reports"));
  }

  @Test
  void cancelsASubscription() {
    yearbooks.subscribe("acme");

    assertThat(yearbooks.unsubscribe("acme")).isEqualTo(CancelResult.CANCELLED);
  }
}
