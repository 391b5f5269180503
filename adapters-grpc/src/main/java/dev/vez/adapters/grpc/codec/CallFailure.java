package dev.vez.adapters.grpc.codec;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;

/**
 * Status and trailers with which a call ends.
 *
 * @param status code and text
 * @param trailers error details. They belong to one call, because the transport modifies them.
 */
public record CallFailure(Status status, Metadata trailers) {

  /** No failure: the call ends with OK. */
  public static CallFailure none() {
    return new CallFailure(Status.OK, new Metadata());
  }

  /**
   * An unexpected exception. The client gets no details, because they could contain confidential
   * data.
   */
  public static CallFailure unexpected() {
    return of(Status.INTERNAL, "internal error; see the server's log");
  }

  public static CallFailure noRequest() {
    return of(Status.INTERNAL, "the client sent no request");
  }

  /** A request that the transport has rejected because of its size. */
  static CallFailure tooLarge(Status transport) {
    return of(Status.RESOURCE_EXHAUSTED, StatusText.of(String.valueOf(transport.getDescription())));
  }

  public static CallFailure requestTooLate(long timeoutMillis) {
    return of(
        Status.DEADLINE_EXCEEDED, "no request received within " + timeoutMillis + " milliseconds");
  }

  /** Ends the call with this failure. */
  public void close(ServerCall<?, ?> call) {
    call.close(status, trailers);
  }

  private static CallFailure of(Status status, String description) {
    return new CallFailure(status.withDescription(description), new Metadata());
  }
}
