package dev.vez.adapters.http.broker;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.Any;
import com.google.rpc.ErrorInfo;
import dev.vez.domain.hash.Sha256;
import dev.vez.ports.limit.FairQuota;
import dev.vez.protos.vez.v1.ErrorReason;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.Callback;

/**
 * Reads request bodies, up to a maximum size. Bodies and large responses are charged to a memory
 * quota until the response is sent, so a slow client only exhausts its own share.
 */
public final class RequestReader {

  private static final int PART_BYTES = 8 << 10;

  /** A request or an answer is in memory about this many times: as text, JSON and protobuf. */
  private static final int COPIES = 4;

  /**
   * Maximum number of names, values and ends of values in a JSON document. Each may need a hundred
   * times as much memory as its two characters.
   */
  private static final int TOKENS_MAX = 100_000;

  private static final String CLIENT = "dev.vez.client";

  private final int bytesMax;
  private final FairQuota<String> memory;

  /**
   * @param bytesMax maximum size of a body
   * @param memoryBytesMax memory for all requests
   * @param clientsMax each client is guaranteed 1/clientsMax of the memory
   */
  public RequestReader(int bytesMax, long memoryBytesMax, int clientsMax) {
    this.bytesMax = bytesMax;
    this.memory =
        new FairQuota<>("memory.request_bytes", "bytes for requests", memoryBytesMax, clientsMax);
  }

  /** Splits an IP address's memory quota by API key, for clients behind a shared proxy. */
  static void identify(Request request, String apiKey) {
    if (!apiKey.isEmpty()) {
      String key = HexFormat.of().formatHex(Sha256.of(apiKey));
      request.setAttribute(CLIENT, FairQuota.partOf(Request.getRemoteAddr(request), key));
    }
  }

  private static String clientOf(Request request) {
    return request.getAttribute(CLIENT) instanceof String client
        ? client
        : Request.getRemoteAddr(request);
  }

  /**
   * Reads a body.
   *
   * @throws io.grpc.StatusRuntimeException with INVALID_ARGUMENT if it is too large or not UTF-8,
   *     with RESOURCE_EXHAUSTED if the client has used up its share of the memory
   * @throws IOException if the client disconnects
   * @throws HttpException.RuntimeException if it sends nothing for too long
   */
  public String read(Request request) throws IOException {
    String client = clientOf(request);
    AtomicLong charged = new AtomicLong();
    Request.addCompletionListener(request, _ -> memory.release(client, charged.get()));
    InputStream input = Content.Source.asInputStream(request);
    try {
      return read(input, client, charged);
    } catch (StatusRuntimeException rejected) {
      memory.release(client, charged.getAndSet(0));
      byte[] ignored = new byte[PART_BYTES];
      while (readPart(input, ignored) >= 0) {
        // Discards the rest: most clients read the response only after they have sent everything.
      }
      throw rejected;
    }
  }

  private String read(InputStream input, String client, AtomicLong charged) throws IOException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    byte[] part = new byte[PART_BYTES];
    for (int count = readPart(input, part); count >= 0; count = readPart(input, part)) {
      if (body.size() + count > bytesMax) {
        throw invalid("the request body is larger than " + bytesMax + " bytes");
      }
      long bytes = (long) COPIES * count;
      take(client, bytes);
      charged.addAndGet(bytes);
      body.write(part, 0, count);
    }
    String text = body.toString(StandardCharsets.UTF_8);
    // The decoder replaces invalid bytes with this character, which valid text can contain too.
    if (text.indexOf('\uFFFD') >= 0
        && !Arrays.equals(text.getBytes(StandardCharsets.UTF_8), body.toByteArray())) {
      throw invalid("the request body is not valid UTF-8");
    }
    return text;
  }

  /**
   * Completes a request that has been answered, after discarding what is left of its body. Most
   * clients read the response only after they have sent everything, and would miss it if the
   * connection were closed earlier.
   */
  public static void complete(Request request, Callback callback) {
    Content.Source.consumeAll(request, Callback.from(callback::succeeded));
  }

  /**
   * Charges a client for an answer until it has been sent, because the client may read it slowly.
   *
   * @param bytes size of the answer
   * @throws io.grpc.StatusRuntimeException with RESOURCE_EXHAUSTED if the client has used up its
   *     share of the memory
   */
  public void charge(Request request, int bytes) {
    charge(request, clientOf(request), bytes);
  }

  /**
   * Like {@link #charge(Request, int)}, but charges the memory quota named {@code client} instead
   * of the quota of the request's client.
   */
  public void charge(Request request, String client, int bytes) {
    long copies = (long) COPIES * bytes;
    take(client, copies);
    Request.addCompletionListener(request, _ -> memory.release(client, copies));
  }

  private void take(String client, long bytes) {
    if (!memory.take(client, bytes)) {
      ErrorInfo reason =
          ErrorInfo.newBuilder()
              .setReason(ErrorReason.LIMIT_REACHED.name())
              .setDomain("vez.dev")
              .putMetadata("retryable", "true")
              .build();
      throw StatusProto.toStatusRuntimeException(
          com.google.rpc.Status.newBuilder()
              .setCode(Status.Code.RESOURCE_EXHAUSTED.value())
              .setMessage(memory.exceeded().problem() + " (limit: memory.request_bytes)")
              .addDetails(Any.pack(reason))
              .build());
    }
  }

  private static int readPart(InputStream input, byte[] part) throws IOException {
    try {
      return input.read(part);
    } catch (IOException e) {
      if (e.getCause() instanceof TimeoutException) {
        // Jetty would answer 500, and log a stack trace.
        throw new HttpException.RuntimeException(
            HttpStatus.REQUEST_TIMEOUT_408, "Timed out waiting for the rest of the request", e);
      }
      throw e;
    }
  }

  /**
   * Reads a JSON body.
   *
   * @throws io.grpc.StatusRuntimeException as above, also with INVALID_ARGUMENT if it is malformed
   */
  public String readJson(Request request) throws IOException {
    String json = read(request);
    if (!json.isBlank()) {
      checkValues(json);
    }
    return json;
  }

  /** Checks the syntax and size of a JSON document. Parsers would ignore a duplicate name. */
  private static void checkValues(String json) {
    JsonReader reader = new JsonReader(new StringReader(json));
    // Other parsers are lenient, and could read different values from invalid JSON.
    reader.setStrictness(Strictness.STRICT);
    try {
      Deque<Set<String>> names = new ArrayDeque<>();
      JsonToken next = reader.peek();
      for (int tokens = 0; next != JsonToken.END_DOCUMENT; tokens++) {
        if (tokens > TOKENS_MAX) {
          throw invalid("the request has more than " + TOKENS_MAX + " names and values");
        }
        switch (next) {
          case BEGIN_ARRAY -> reader.beginArray();
          case END_ARRAY -> reader.endArray();
          case BEGIN_OBJECT -> {
            reader.beginObject();
            names.push(new HashSet<>());
          }
          case END_OBJECT -> {
            reader.endObject();
            names.removeFirst();
          }
          case NAME -> {
            String name = reader.nextName();
            if (!names.getFirst().add(name)) {
              throw invalid("duplicate name \"%.80s\" in a JSON object".formatted(name));
            }
          }
          default -> reader.skipValue();
        }
        next = reader.peek();
      }
    } catch (IOException malformed) {
      throw invalid("invalid JSON: " + malformed.getMessage());
    }
  }

  private static RuntimeException invalid(String problem) {
    return Status.INVALID_ARGUMENT.withDescription(problem).asRuntimeException();
  }
}
