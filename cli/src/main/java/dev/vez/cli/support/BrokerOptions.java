package dev.vez.cli.support;

import dev.vez.app.config.HostAndPort;
import dev.vez.client.BrokerAddress;
import dev.vez.client.ClientOptions;
import dev.vez.client.TlsOptions;
import dev.vez.client.VezClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/**
 * Connection options of all commands that call a broker. They may be given before or after the
 * command name, so all commands of a command line share one instance.
 */
public final class BrokerOptions {

  private static final String DEFAULT_ADDRESS = "http://localhost:5555";
  private static final Pattern ONLY_DIGITS = Pattern.compile("[0-9]+");

  private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(10);

  /** The broker remembers the key of a safe retry no longer. */
  private static final Duration REQUEST_TIMEOUT_MAX = Duration.ofHours(1);

  /** Sorts these options after the command's own options in the help. */
  private static final int LAST = 100;

  // Names of the options, also in a context. All that begin with "tls" imply TLS.
  static final String ADDRESS = "addr";
  private static final String CA = "tls-ca-cert";
  private static final String CERTIFICATE = "tls-cert";
  private static final String KEY = "tls-key";
  private static final String API_KEY = "api-key";
  private static final String API_KEY_FILE = "api-key-file";
  private static final String CONTEXT = "context";

  /** CA certificates from the environment. They imply TLS unless an address says otherwise. */
  private static final String DEFAULT_CA = "ca";

  /** Environment variables that supply missing options. */
  private static final Map<String, String> VARIABLES =
      Map.of("VEZ_ADDR", ADDRESS, "VEZ_API_KEY", API_KEY, "VEZ_TLS_CA_CERT", DEFAULT_CA);

  private final Map<String, String> environment;
  private final Map<String, String> given = new HashMap<>();
  private OutputFormat format = OutputFormat.TABLE;
  private @Nullable Duration requestTimeout;

  /**
   * @param environment environment variables, for missing options
   */
  public BrokerOptions(Map<String, String> environment) {
    this.environment = environment;
  }

  /** Returns the options of the command line to which a command belongs. */
  public static BrokerOptions of(CommandSpec command) {
    CommandSpec options = Objects.requireNonNull(command.root().mixins().get("broker"));
    return (BrokerOptions) options.userObject();
  }

  /** For each command, picocli also calls the setters of options that are not given, with null. */
  private void set(String option, @Nullable String value) {
    if (value != null) {
      given.put(option, value);
    }
  }

  @Option(
      names = "--addr",
      order = LAST,
      paramLabel = "URL",
      description =
          "Comma-separated addresses of one or more nodes (default: "
              + DEFAULT_ADDRESS
              + ", or the variable VEZ_ADDR).")
  void setAddresses(@Nullable String value) {
    set(ADDRESS, value);
  }

  @Option(
      names = "--context",
      order = LAST + 1,
      paramLabel = "NAME",
      description =
          "Use the options of a context (default: VEZ_CONTEXT, or the context set with vez"
              + " context use).")
  void setContext(@Nullable String value) {
    set(CONTEXT, value);
  }

  @Option(
      names = "--output",
      order = LAST + 2,
      paramLabel = "FORMAT",
      description = "Output format: table or json (default: table).")
  void setFormat(@Nullable OutputFormat value) {
    format = value == null ? format : value;
  }

  @Option(
      names = "--tls",
      order = LAST + 3,
      description = "Use TLS; implied by an https:// address.")
  void setTls(boolean isGiven) {
    set("tls", isGiven ? "true" : null);
  }

  @Option(
      names = {"--tls-ca-cert", "--ca"},
      order = LAST + 4,
      paramLabel = "FILE",
      description =
          "PEM file of trusted CA certificates (default: VEZ_TLS_CA_CERT, or Java's trust"
              + " store); implies --tls.")
  void setCaCertificates(@Nullable String value) {
    set(CA, value);
  }

  @Option(
      names = "--tls-cert",
      order = LAST + 5,
      paramLabel = "FILE",
      description = "PEM file of the client certificate; requires --tls-key, implies --tls.")
  void setCertificate(@Nullable String value) {
    set(CERTIFICATE, value);
  }

  @Option(
      names = "--tls-key",
      order = LAST + 6,
      paramLabel = "FILE",
      description = "PEM file with the unencrypted private key for --tls-cert.")
  void setKey(@Nullable String value) {
    set(KEY, value);
  }

  @Option(
      names = "--api-key",
      order = LAST + 7,
      paramLabel = "TOKEN",
      description =
          "API key. Visible to other users of this machine; prefer VEZ_API_KEY or --api-key-file.")
  void setApiKey(@Nullable String value) {
    set(API_KEY, value);
  }

  @Option(
      names = "--api-key-file",
      order = LAST + 8,
      paramLabel = "FILE",
      description = "File that contains the API key.")
  void setApiKeyFile(@Nullable String value) {
    set(API_KEY_FILE, value);
  }

  @Option(
      names = "--request-timeout",
      order = LAST + 9,
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "How long to wait for the connection and for each answer (default: 30s).")
  void setRequestTimeout(@Nullable Duration value) {
    requestTimeout = value == null ? requestTimeout : value;
  }

  /** For how long calls are repeated after temporary failures. Short by default: a user waits. */
  Duration retryTimeout() {
    return Objects.requireNonNullElse(requestTimeout, RETRY_TIMEOUT);
  }

  Map<String, String> environment() {
    return environment;
  }

  OutputFormat format() {
    return format;
  }

  /** The contexts of the user. */
  public ContextFile contexts() {
    return new ContextFile(environment);
  }

  /**
   * Returns the given options for a context, with absolute paths.
   *
   * @throws IllegalArgumentException if they are incomplete, invalid, or contain an API key
   */
  public Map<String, String> toContext() {
    if (!given.containsKey(ADDRESS) || given.containsKey(API_KEY)) {
      throw new IllegalArgumentException(
          "A context requires --addr and cannot store --api-key; use --api-key-file");
    }
    if (requestTimeout != null) {
      throw new IllegalArgumentException("A context cannot store --request-timeout");
    }
    var _ = addresses();
    var _ = client();
    Map<String, String> options = new HashMap<>(given);
    for (String option : List.of(CA, CERTIFICATE, KEY, API_KEY_FILE)) {
      options.computeIfPresent(option, (_, file) -> Path.of(file).toAbsolutePath().toString());
    }
    return options;
  }

  /**
   * Addresses of the nodes.
   *
   * @throws IllegalArgumentException if an address is invalid
   */
  List<BrokerAddress> addresses() {
    Map<String, String> options = withDefaults();
    String text = options.getOrDefault(ADDRESS, DEFAULT_ADDRESS);
    List<BrokerAddress> parsed = BrokerAddress.parseAll(text);
    if (parsed.stream().anyMatch(each -> ONLY_DIGITS.matcher(each.host()).matches())) {
      // A port without a host parses as a host name, but is certainly a mistake.
      throw new IllegalArgumentException("The address must be http://HOST:PORT, but is " + text);
    }
    return isEncrypted(options) ? parsed.stream().map(BrokerAddress::secured).toList() : parsed;
  }

  /**
   * Client options for TLS and the API key. Call this only once: the key file can be a pipe.
   *
   * @throws IllegalArgumentException if options contradict each other, or the API key is invalid
   */
  ClientOptions client() {
    Map<String, String> options = withDefaults();
    Duration timeout = Objects.requireNonNullElse(requestTimeout, ClientOptions.DEFAULT.timeout());
    if (timeout.isZero() || timeout.compareTo(REQUEST_TIMEOUT_MAX) > 0) {
      throw new IllegalArgumentException("--request-timeout must be between 1ms and 1h");
    }
    ClientOptions client = ClientOptions.DEFAULT.withConnectTimeout(timeout).withTimeout(timeout);
    if (isEncrypted(options)) {
      Path trusted = path(options, options.containsKey(CA) ? CA : DEFAULT_CA);
      client =
          client.withTls(new TlsOptions(trusted, path(options, CERTIFICATE), path(options, KEY)));
    }
    String token = apiKey(options);
    return token.isEmpty() ? client : client.withApiKey(token);
  }

  /**
   * Creates a client that connects lazily, for a command that outlasts outages of the broker.
   *
   * @throws IllegalArgumentException if an option is invalid
   */
  public VezClient lazyClient() {
    return VezClient.of(addresses(), client());
  }

  private static String apiKey(Map<String, String> options) {
    Path file = path(options, API_KEY_FILE);
    if (file == null) {
      return options.getOrDefault(API_KEY, "");
    }
    if (options.containsKey(API_KEY)) {
      throw new IllegalArgumentException("--api-key cannot be combined with --api-key-file");
    }
    try {
      return Files.readString(file).strip();
    } catch (IOException e) {
      throw FileReadFailure.failure("the API key in " + file, e);
    }
  }

  private static @Nullable Path path(Map<String, String> options, String option) {
    String file = options.get(option);
    return file == null ? null : Path.of(file);
  }

  private static boolean isEncrypted(Map<String, String> options) {
    return options.containsKey(DEFAULT_CA)
        || options.keySet().stream().anyMatch(option -> option.startsWith("tls"));
  }

  /** Whether an API key would be sent to another machine without TLS. */
  boolean exposesApiKey(ClientOptions client) {
    return !client.apiKey().isEmpty()
        && addresses().stream()
            .anyMatch(
                each -> !each.secure() && !new HostAndPort(each.host(), each.port()).isLoopback());
  }

  /**
   * Names the settings in use that are not on the command line, for the end of an error message.
   * Empty if there are none.
   */
  String sources() {
    if (!context().isEmpty()) {
      String origin = context().equals(environment.get("VEZ_CONTEXT")) ? " from VEZ_CONTEXT" : "";
      return given.containsKey(CONTEXT)
          ? ""
          : " (using the context \"" + context() + "\"" + origin + ")";
    }
    Map<String, String> options = withDefaults();
    List<String> variables =
        VARIABLES.entrySet().stream()
            .filter(
                each -> options.containsKey(each.getValue()) && !given.containsKey(each.getValue()))
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
    return variables.isEmpty() ? "" : " (using " + String.join(", ", variables) + ")";
  }

  /** Returns the given options, and the defaults for missing ones. */
  private Map<String, String> withDefaults() {
    Map<String, String> options = new HashMap<>(defaults());
    if (given.containsKey(API_KEY) || given.containsKey(API_KEY_FILE)) {
      options.remove(API_KEY);
      options.remove(API_KEY_FILE);
    }
    options.putAll(given);
    boolean isPlain =
        options.getOrDefault(ADDRESS, "").strip().startsWith("http://")
            && !options.getOrDefault(ADDRESS, "").contains("https://")
            && options.keySet().stream().noneMatch(option -> option.startsWith("tls"));
    if (isPlain || given.containsKey(CA)) {
      options.remove(DEFAULT_CA);
    }
    return options;
  }

  /**
   * Returns the options from either a context or the environment. The two are never mixed, and a
   * context is never used with a different address: one broker's API key must not be sent to
   * another.
   */
  private Map<String, String> defaults() {
    Map<String, String> variables = new HashMap<>();
    VARIABLES.forEach(
        (variable, option) -> {
          String value = environment.getOrDefault(variable, "");
          if (!value.isEmpty()) {
            variables.put(option, value);
          }
        });
    return context().isEmpty() ? variables : contexts().get(context());
  }

  /**
   * Returns the name of the context in use; empty if there is none.
   *
   * @throws IllegalArgumentException if both a context and an address are given
   */
  String context() {
    String context = given.get(CONTEXT);
    if (context != null && given.containsKey(ADDRESS)) {
      throw new IllegalArgumentException("--addr cannot be combined with --context");
    }
    if (context != null) {
      return context;
    }
    if (given.containsKey(ADDRESS) || !environment.getOrDefault("VEZ_ADDR", "").isEmpty()) {
      return "";
    }
    String variable = environment.getOrDefault("VEZ_CONTEXT", "");
    return variable.isEmpty() ? contexts().current() : variable;
  }
}
