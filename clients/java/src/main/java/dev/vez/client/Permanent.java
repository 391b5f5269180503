package dev.vez.client;

import dev.vez.protos.vez.v1.Nack;
import org.jspecify.annotations.Nullable;

/** Dead-letters the message immediately, because a retry cannot succeed. */
public final class Permanent extends Verdict {

  private static final long serialVersionUID = 1L;

  /** Creates the verdict. The dead letter keeps the first 1,000 characters of the error. */
  public Permanent(String error) {
    super(error, null);
  }

  /** Creates the verdict, with the exception that has caused it. */
  public Permanent(String error, @Nullable Throwable cause) {
    super(error, cause);
  }

  @Override
  void addTo(Nack.Builder nack) {
    nack.setPermanent(dev.vez.protos.vez.v1.Permanent.getDefaultInstance());
  }
}
