package dev.vez.adapters.grpc.peers;

import dev.vez.adapters.grpc.connection.NodeConnections;
import dev.vez.ports.peers.ProgramVersion;
import dev.vez.ports.telemetry.LogThrottle;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps nodes of incompatible versions apart. Every call between nodes names the caller's version
 * in its headers, and the called node rejects it unless the versions are compatible. The called
 * node answers a {@link PeerStream} with its own version, and the caller sends nothing until it has
 * checked that. So the check also works if only one of the two nodes implements it. Thread-safe.
 */
public final class VersionHandshake implements ServerInterceptor {

  private static final Logger LOG = LoggerFactory.getLogger(VersionHandshake.class);

  private static final Metadata.Key<String> RELEASE = key("vez-release");
  private static final Metadata.Key<String> MACHINE_VERSIONS = key("vez-machine-versions");
  private static final Pattern RANGE = Pattern.compile("(\\d{1,9})-(\\d{1,9})");

  private final ProgramVersion own;
  private final LogThrottle rejections = new LogThrottle();

  /** Creates the handshake of a node that runs the given version. */
  public VersionHandshake(ProgramVersion own) {
    this.own = own;
  }

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  /** Returns new headers with the version of this node. */
  public Metadata headers() {
    Metadata headers = new Metadata();
    headers.put(RELEASE, own.release());
    headers.put(MACHINE_VERSIONS, own.oldestMachineVersion() + "-" + own.newestMachineVersion());
    return headers;
  }

  /** Whether the headers or trailers name a version. */
  static boolean hasVersion(Metadata headers) {
    return versionIn(headers) != null;
  }

  private static @Nullable ProgramVersion versionIn(Metadata headers) {
    String release = headers.get(RELEASE);
    Matcher range = RANGE.matcher(Objects.requireNonNullElse(headers.get(MACHINE_VERSIONS), ""));
    return release == null || !range.matches()
        ? null
        : new ProgramVersion(
            release, Integer.parseInt(range.group(1)), Integer.parseInt(range.group(2)));
  }

  /**
   * Checks the version in the headers of another node, and logs a mismatch.
   *
   * @param other names the other node
   * @param self names this node
   * @return the error message, or null if the versions are compatible
   */
  @Nullable String check(Metadata headers, String other, String self) {
    ProgramVersion version = versionIn(headers);
    if (version != null && own.isCompatibleWith(version)) {
      return null;
    }
    String error =
        "incompatible versions: %s runs %s, but %s runs %s. Install releases that have a machine version in common (see docs/operations/upgrade.md)"
            .formatted(
                other,
                version == null ? "an older version of Vez (release unknown)" : version.describe(),
                self,
                own.describe());
    rejections.log(System.nanoTime(), _ -> LOG.error("Cannot talk to a node; {}", error));
    return error;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    // Older nodes log this text themselves, so it must be correct from either side.
    String error =
        check(headers, "node " + NodeConnections.nodeId(call.getAttributes()), "the node it calls");
    if (error == null) {
      return next.startCall(call, headers);
    }
    // All versions take this status to mean that nothing was executed.
    call.close(Status.UNAUTHENTICATED.withDescription(error), headers());
    return new ServerCall.Listener<>() {};
  }
}
