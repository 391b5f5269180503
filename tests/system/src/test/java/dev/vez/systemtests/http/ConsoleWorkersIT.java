package dev.vez.systemtests.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.SubscribeRequest;
import dev.vez.protos.vez.v1.SubscribeResponse;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy.IgnoreFailures;

/**
 * One tenant's jobs cause trouble in the workers: the console and {@code vez explain} name them,
 * and offer the repair. {@code -Dvez.pictures=FOLDER} saves pictures of the pages.
 */
@Timeout(240)
@Tag("extended")
final class ConsoleWorkersIT {

  @RegisterExtension static final Brokers BROKERS = new Brokers();

  /** Processes of Chromium may still write here when the browser has ended. */
  @TempDir(deletionStrategy = IgnoreFailures.class)
  private static Path profile;

  private static Browser browser;
  private static Broker broker;
  private static ApiClient api;

  /** Starts two jobs, and then restarts the broker as if 11 minutes had passed. */
  @BeforeAll
  static void stageLongJobs() throws IOException, InterruptedException {
    broker = BROKERS.create().withHttp().start("console.actions=true");
    api = BROKERS.closeLater(new ApiClient(broker));
    browser = BROKERS.closeLater(new Browser(profile));
    declare("held", "'visibilityTimeoutMs': 36000000");
    publish("held", 2, "acme", "export");
    api.receive("held");
    api.receive("held");
    publish("held", 1, "zenith", "mail");
    broker.stop();
    Files.writeString(
        broker.dataFolder().resolve("clock-offset"), "-" + Duration.ofMinutes(11).toMillis());
    broker.start();
  }

  @Test
  void shouldStopTheJobsOfTheTenantThatHoldsTheSlots() throws IOException {
    var _ = new Worker("held", 0);

    open("held", "acme holds 2 of 2 slots, and no slot has become free for 1\\d minutes");
    assertThat(browser.count("h1 .severe")).isEqualTo(1);
    assertThat(browser.text()).doesNotContain("Add workers");
    assertThat(explain("held"))
        .contains("vez stop held --tenant acme --all")
        .doesNotContain("wanted");

    browser.click("Stop jobs of acme");
    browser.await("Stop 2 running jobs of acme in held");
    denyNextStop();
    browser.click("Stop jobs of acme");
    browser.await("The key was revoked");
    browser.click("Stop jobs of acme");
    browser.await("Stop requested for 2 jobs of acme");
    browser.clickFirst(".title p a");
    browser.await("2 running jobs[\\s\\S]+Stop jobs of acme");
  }

  private static void denyNextStop() {
    browser.evaluate(
        """
        {
          const real = fetch;
          window.fetch = async (path, options) => {
            if (!path.endsWith('StopJob')) return real(path, options);
            window.fetch = real;
            return Response.json({ code: 'permission_denied', message: 'The key was revoked' }, { status: 403 });
          };
        }
        """);
  }

  @Test
  void shouldOfferToSkipADeclinedJobThatBlocksItsLane() throws IOException, InterruptedException {
    declare("ordered", "'keepOrder': true");
    api.call(
        ApiClient.PUBLISH, "{'queue': 'ordered', 'messages': [{'tenant': 'acme', 'lane': 'a'}]}");
    // This many declines delay the next offer by more than 20 seconds.
    for (int i = 0; i < 45; i++) {
      api.call("vez.v1.VezAdmin/RetryMessages", "{'queue': 'ordered'}");
      api.nackNext("ordered", "'decline': {'unknownType': true}");
    }

    browser.open(
        "http://localhost:" + broker.httpPort() + "/#/queues/ordered/tenants/acme/lanes/a");
    browser.await("is blocked by a message that was declined[\\s\\S]+Move to dead letters");
    assertThat(browser.text()).doesNotContain("Resume");
  }

  @Test
  void shouldShowDeclinedTypesAsText() throws IOException, InterruptedException {
    declare("declined", "");
    publish("declined", 1, "acme", "<b>report</b>");
    publish("declined", 1, "zenith", "mail");
    api.nackNext("declined", "'jobType': '<b>report</b>', 'decline': {'unknownType': true}");
    api.nackNext("declined", "'jobType': 'mail', 'error': 'unknown format: <i>pdf', 'decline': {}");
    var _ = new Worker("declined", 0);

    open("declined", "lack a handler have declined jobs of type <b>report</b> once");
    assertThat(browser.text()).contains("Vez does not route by type", "unknown format: <i>pdf");
    assertThat(explain("declined"))
        .contains("Vez does not route by type", "unknown format: <i>pdf");

    browser.click("<b>report</b>");
    browser.await("This message is (pending|retrying)");
  }

  @Test
  void shouldShowHungHandlersWithTheirWorkers() throws IOException, InterruptedException {
    declare("hung", "");
    publish("hung", 1, "acme", "export");
    api.nackNext("hung", "'jobType': 'export', 'error': 'timed out', 'abandoned': true");
    new Worker("hung", 1)
        .requests.onNext(SubscribeRequest.newBuilder().setAbandonedHandlers(2).build());

    open("hung", "acme's jobs of type export have hung once[\\s\\S]+Abandoned handlers\\s+web-1");
    assertThat(explain("hung")).contains("abandoned handlers 2");
  }

  @Test
  void shouldLeadFromASuspectToItsDeadLetter() throws IOException, InterruptedException {
    declare("lost", "'visibilityTimeoutMs': 1000, 'maxAttempts': 3");
    publish("lost", 1, "acme", "resize");
    var _ = new Worker("lost", 0);
    for (int losses = 1; losses <= 10; losses++) {
      loseWorker("lost");
      if (losses == 3) {
        open("lost", "A job of acme may be killing workers: its worker was lost 3 times");
        assertThat(explain("lost")).contains("vez message dead-letter lost");
      }
    }

    open("lost", "A job of acme is a dead letter: its worker was lost 10 times");
    browser.clickFirst("td a.id");
    browser.await("This message is a dead letter[\\s\\S]+its worker was lost 10 times");
  }

  /** Starts the queue's only job without its delay, and lets its lease expire. */
  private static void loseWorker(String queue) throws IOException, InterruptedException {
    String request = "{'queue': '%s'}".formatted(queue);
    Worker worker = new Worker(queue, 1);
    api.call("vez.v1.VezAdmin/RetryMessages", request);
    var lease = worker.deliveries.take().getLeaseId();
    worker.requests.onNext(SubscribeRequest.newBuilder().setStarted(lease).build());
    Conditions.await(
        "the lease expires",
        () -> broker.client().queueStats(queue).toCompletableFuture().join().getInFlight() == 0);
    worker.requests.onCompleted();
  }

  /** A subscription that does only what a test tells it to. */
  private static final class Worker implements StreamObserver<SubscribeResponse> {
    final BlockingQueue<Delivery> deliveries = new LinkedBlockingQueue<>();
    final StreamObserver<SubscribeRequest> requests;

    Worker(String queue, int credit) {
      requests =
          VezServiceGrpc.newStub(broker.client().vez().unwrap(Channel.class)).subscribe(this);
      SubscribeRequest.Builder first = SubscribeRequest.newBuilder().setCredit(credit);
      first.getOpenBuilder().setQueue(queue).getWorkerBuilder().setName("web-1");
      requests.onNext(first.build());
    }

    @Override
    public void onNext(SubscribeResponse response) {
      deliveries.addAll(response.getDeliveriesList());
    }

    @Override
    public void onError(Throwable failure) {}

    @Override
    public void onCompleted() {}
  }

  /** Opens the page of a queue, waits for a text, and checks the page's appearance. */
  private static void open(String queue, String text) throws IOException {
    browser.open("http://localhost:" + broker.httpPort() + "/#/queues/" + queue);
    browser.await(text);
    browser.checkAppearance(queue);
  }

  private static String explain(String queue) {
    return broker.vez("explain " + queue);
  }

  private static void declare(String queue, String settings)
      throws IOException, InterruptedException {
    api.call(
        "vez.v1.VezAdmin/Declare",
        "{'target': {'queue': '%s'}, 'settings': {%s}}".formatted(queue, settings));
  }

  private static void publish(String queue, int count, String tenant, String type)
      throws IOException, InterruptedException {
    String message = "{'tenant': '%s', 'type': '%s'}".formatted(tenant, type);
    api.call(
        ApiClient.PUBLISH,
        "{'queue': '%s', 'messages': %s}".formatted(queue, Collections.nCopies(count, message)));
  }
}
