package dev.vez.domain.codec;

/** The data is corrupt or from a newer version. The error text never includes stored data. */
public final class RecordFormatException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  RecordFormatException(String problem) {
    super(problem);
  }

  RecordFormatException(String problem, Throwable cause) {
    super(problem, cause);
  }
}
