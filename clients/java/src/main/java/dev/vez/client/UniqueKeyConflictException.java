package dev.vez.client;

import dev.vez.client.internal.connection.CallException;

/** A message was not published because its unique key is held; see {@link OnConflict}. */
public final class UniqueKeyConflictException extends VezException {

  private static final long serialVersionUID = 1L;

  UniqueKeyConflictException(CallException failure) {
    super(failure);
  }
}
