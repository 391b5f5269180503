package dev.vez.adapters.http.sqs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.protos.vez.v1.QueueDescription;
import org.junit.jupiter.api.Test;

class QueueAttributeCacheTest {

  private long nowNanos;
  private int reads;
  private final QueueAttributeCache recent = new QueueAttributeCache(() -> nowNanos);

  private SqsQueue read() {
    reads++;
    return new SqsQueue(QueueDescription.getDefaultInstance());
  }

  private int readsAfterGet(String apiKey, String queue) {
    var _ = recent.get(apiKey, queue, this::read);
    return reads;
  }

  @Test
  void shouldReadAQueueOnceASecond() {
    assertThat(readsAfterGet("key", "jobs")).isEqualTo(1);
    nowNanos += 999_999_999;
    assertThat(readsAfterGet("key", "jobs")).isEqualTo(1);
    nowNanos++;
    assertThat(readsAfterGet("key", "jobs")).isEqualTo(2);
  }

  @Test
  void shouldReadForEachApiKeyAndQueue() {
    assertThat(readsAfterGet("key", "jobs")).isEqualTo(1);
    assertThat(readsAfterGet("other", "jobs")).isEqualTo(2);
    assertThat(readsAfterGet("key", "other")).isEqualTo(3);
  }

  @Test
  void shouldNotKeepAQueueThatWasChangedWhileItWasRead() {
    var _ =
        recent.get(
            "key",
            "jobs",
            () -> {
              recent.clear();
              return read();
            });

    assertThat(readsAfterGet("key", "jobs")).isEqualTo(2);
  }
}
