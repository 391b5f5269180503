package dev.vez.cli.support;

import dev.vez.app.runtime.CurrentVersion;
import dev.vez.client.BrokerAddress;
import dev.vez.client.ClientOptions;
import dev.vez.client.Producer;
import dev.vez.client.ProducerOptions;
import dev.vez.client.VezClient;
import dev.vez.client.VezException;
import dev.vez.ports.peers.ProgramVersion;
import dev.vez.protos.vez.v1.GetVersionRequest;
import dev.vez.protos.vez.v1.ListGroupsRequest;
import dev.vez.protos.vez.v1.ListGroupsResponse;
import dev.vez.protos.vez.v1.ListQueuesRequest;
import dev.vez.protos.vez.v1.PeekMessagesRequest;
import dev.vez.protos.vez.v1.PeekMessagesResponse;
import dev.vez.protos.vez.v1.PeekedMessage;
import dev.vez.protos.vez.v1.Version;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A connection to the broker for the duration of one command. Converts errors to messages for
 * users.
 */
public final class BrokerSession implements AutoCloseable {

  private static final int PAGE_MAX = 100;
  private static final String WAIT_LONGER = "To wait longer, use --request-timeout";

  /** The address of the broker, or of several nodes, for error messages. */
  private final String place;

  /** The name of the context in use; empty if there is none. */
  private final String context;

  private final VezClient client;
  private final Duration timeout;
  private final Duration retryTimeout;

  private BrokerSession(String place, BrokerOptions options, VezClient client, Duration timeout) {
    this.retryTimeout = options.retryTimeout();
    this.timeout = timeout;
    this.context = options.context();
    this.place = place;
    this.client = client;
  }

  /**
   * Connects to the broker.
   *
   * @throws CommandFailure if no broker answers in time, the broker is incompatible, or a file
   *     cannot be read
   * @throws IllegalArgumentException if an option is invalid
   */
  static BrokerSession open(BrokerOptions options, ClientOptions client) {
    // Hide the log output of gRPC: this class reports the errors.
    Logger.getLogger("").setLevel(Level.OFF);
    List<BrokerAddress> addresses = options.addresses();
    BrokerSession session =
        new BrokerSession(
            addresses.stream().map(BrokerAddress::toString).collect(Collectors.joining(",")),
            options,
            client(addresses, client),
            client.timeout());
    try {
      session.connect();
      session.requireVersion(CurrentVersion.VERSION::isCompatibleWith);
      return session;
    } catch (CommandFailure failure) {
      session.close();
      throw failure;
    }
  }

  private static VezClient client(List<BrokerAddress> addresses, ClientOptions options) {
    try {
      return VezClient.of(addresses, options);
    } catch (IllegalArgumentException notUsable) {
      throw new CommandFailure(String.valueOf(notUsable.getMessage()), notUsable);
    }
  }

  /** Waits for a silent broker, which may only be overloaded. Other failures end the command. */
  private void connect() {
    long start = System.nanoTime();
    while (!tryToConnect()) {
      if (System.nanoTime() - start >= timeout.toNanos()) {
        throw new CommandFailure(
            "cannot connect to the broker at %s: no answer within %s. It may be overloaded, or the address may be wrong. %s"
                .formatted(place, DurationConverter.text(timeout), WAIT_LONGER),
            VezException.of(Status.DEADLINE_EXCEEDED.asRuntimeException()));
      }
      Polling.pause();
    }
  }

  /** After a failure, makes a call, because gRPC reports the cause only to calls. */
  private boolean tryToConnect() {
    try {
      client
          .connect()
          .exceptionallyComposeAsync(
              _ ->
                  start(
                          VezAdminGrpc.getListQueuesMethod(),
                          ListQueuesRequest.getDefaultInstance(),
                          Duration.ofSeconds(1))
                      .thenApply(_ -> null))
          .toCompletableFuture()
          .join();
      return true;
    } catch (CompletionException failure) {
      Throwable cause = failure.getCause() == null ? failure : failure.getCause();
      if (ConnectionAdvice.isSilence(cause)) {
        return false;
      }
      throw new CommandFailure(ConnectionAdvice.of(place, cause), cause);
    }
  }

  /**
   * Checks that this CLI knows all settings of the broker, for commands that would otherwise drop
   * some.
   *
   * @throws CommandFailure if the broker is newer
   */
  public void requireKnownSettings() {
    requireVersion(broker -> CurrentVersion.VERSION.supports(broker.newestMachineVersion()));
  }

  private void requireVersion(Predicate<ProgramVersion> isSupported) {
    String release;
    try {
      Version broker =
          callRepeatable(
              VezAdminGrpc.getGetVersionMethod(), GetVersionRequest.getDefaultInstance());
      ProgramVersion version =
          new ProgramVersion(
              broker.getRelease(),
              broker.getOldestMachineVersion(),
              broker.getNewestMachineVersion());
      if (isSupported.test(version)) {
        return;
      }
      release = version.describe();
    } catch (CommandFailure failure) {
      if (!(failure.getCause() instanceof VezException cause
          && cause.code() == VezException.Code.UNIMPLEMENTED)) {
        throw failure;
      }
      release = "an older version of Vez (release unknown) or another program";
    }
    throw new CommandFailure(
        ("incompatible versions: the broker at %s runs %s, but this CLI is %s. Use a CLI of"
                + " the same version as the broker")
            .formatted(place, TerminalText.of(release), CurrentVersion.VERSION.describe()));
  }

  /** Whether the same call may succeed later, because nodes may be restarting. */
  public static boolean isTemporary(CommandFailure failure) {
    return failure.getCause() instanceof VezException cause
        && (cause.code() == VezException.Code.UNAVAILABLE
            || cause.code() == VezException.Code.DEADLINE_EXCEEDED);
  }

  /** Creates a producer with a short timeout, because a user is waiting. */
  public Producer producer() {
    return client.producer(ProducerOptions.DEFAULT.withTimeout(retryTimeout));
  }

  /** For how long calls are repeated after temporary failures. */
  public Duration retryTimeout() {
    return retryTimeout;
  }

  /** The address of the broker, or the addresses of several nodes, for display. */
  public String place() {
    return place;
  }

  /**
   * Makes a call and waits for its response.
   *
   * @throws CommandFailure if the call failed
   */
  public <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
    return await(start(method, request, timeout));
  }

  /**
   * Makes a call that may be executed twice. After a temporary failure, repeats the call until
   * {@link #retryTimeout} has passed on the wall clock, which also advances while the machine is
   * suspended.
   */
  public <Q, R> R callRepeatable(MethodDescriptor<Q, R> method, Q request) {
    Instant end = Instant.now().plus(retryTimeout);
    while (true) {
      try {
        return call(method, request);
      } catch (CommandFailure failure) {
        if (!isTemporary(failure) || Instant.now().isAfter(end)) {
          throw failure;
        }
        Polling.pause();
      }
    }
  }

  /** Returns the Raft groups other than {@code default}. */
  public ListGroupsResponse groups() {
    return call(VezAdminGrpc.getListGroupsMethod(), ListGroupsRequest.getDefaultInstance());
  }

  /** Returns all matching messages. Reads each page when it is needed. */
  public Stream<PeekedMessage> peek(PeekMessagesRequest.Builder request) {
    Function<String, PeekMessagesResponse> read =
        token ->
            callRepeatable(
                VezAdminGrpc.getPeekMessagesMethod(),
                request.setLimit(PAGE_MAX).setPageToken(token).build());
    return Stream.iterate(
            Optional.of(read.apply("")),
            Optional::isPresent,
            page ->
                page.map(PeekMessagesResponse::getNextPageToken)
                    .filter(token -> !token.isEmpty())
                    .map(read))
        .flatMap(page -> page.orElseThrow().getMessagesList().stream());
  }

  /** Makes a call that may take long, such as a purge of many messages. */
  public <Q, R> R callForLong(MethodDescriptor<Q, R> method, Q request) {
    return await(start(method, request, Duration.ofDays(1)));
  }

  private <Q, R> CompletionStage<R> start(
      MethodDescriptor<Q, R> method, Q request, Duration limit) {
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(limit);
    try {
      return CompletableFuture.completedStage(
          ClientCalls.blockingUnaryCall(client.unwrap(Channel.class), method, options, request));
    } catch (StatusRuntimeException failure) {
      return CompletableFuture.failedStage(VezException.of(failure));
    }
  }

  /**
   * Waits for the response of a call.
   *
   * @throws CommandFailure if the call failed
   */
  public <T> T await(CompletionStage<T> answer) {
    try {
      return answer.toCompletableFuture().join();
    } catch (CompletionException failure) {
      throw switch (failure.getCause()) {
        case CommandFailure told -> told;
        case VezException told -> new CommandFailure(textOf(told), told);
        case null, default -> failure;
      };
    }
  }

  @Override
  public void close() {
    client.close();
  }

  private String textOf(VezException failure) {
    String text = String.valueOf(failure.getMessage());
    if (failure.isUnreachable()) {
      return "the connection to the broker at " + place + " was lost: " + text;
    }
    return switch (failure.code()) {
      case DEADLINE_EXCEEDED ->
          "the broker at "
              + place
              + " did not answer in time; the call may still take effect. "
              + WAIT_LONGER;
      case UNIMPLEMENTED ->
          "the broker at "
              + place
              + " does not support this call; cluster commands require cluster.enabled, and other commands may need a newer broker";
      case UNAUTHENTICATED -> text.contains("API key") ? text + keyAdvice() : text;
      default -> text;
    };
  }

  private String keyAdvice() {
    return context.isEmpty()
        ? "; set a valid key with VEZ_API_KEY or --api-key-file"
        : "; set a valid key with --api-key-file: the context \"%s\" is in use, so VEZ_API_KEY is ignored"
            .formatted(context);
  }
}
