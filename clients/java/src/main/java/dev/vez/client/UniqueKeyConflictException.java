package dev.vez.client;

import io.grpc.Status;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A message was not published because its unique key is held; see {@link OnConflict}. */
public final class UniqueKeyConflictException extends VezException {

  static final String REASON = "UNIQUE_KEY_CONFLICT";

  private static final long serialVersionUID = 1L;

  UniqueKeyConflictException(String text, @Nullable Throwable cause) {
    super(Status.Code.ALREADY_EXISTS, text, REASON, Optional.empty(), cause);
  }
}
