package dev.vez.client;

import dev.vez.client.internal.Jackson;

/**
 * Converts payloads to and from JSON. Must be thread-safe. Set one with {@link
 * ClientOptions#withJson} to use a library other than Jackson, or a custom mapper.
 */
public interface JsonCodec {

  /**
   * Uses Jackson 3 or 2, whichever the program has, and ignores unknown properties. Times and
   * decimals are written as strings; Jackson 2 needs {@code jackson-datatype-jsr310} for times.
   * Without Jackson, its methods throw an {@link UnsupportedOperationException}.
   */
  JsonCodec DEFAULT =
      new JsonCodec() {
        private final Jackson jackson = new Jackson();

        @Override
        public byte[] encode(Object value) throws Exception {
          return jackson.encode(value);
        }

        @Override
        public <T> T decode(byte[] json, Class<T> type) throws Exception {
          return jackson.decode(json, type);
        }
      };

  /** Returns the value as JSON in UTF-8. If it throws, the message is not published. */
  byte[] encode(Object value) throws Exception;

  /** Returns the value of JSON in UTF-8. If it throws, the job is {@linkplain Decline declined}. */
  <T> T decode(byte[] json, Class<T> type) throws Exception;
}
