package dev.vez.app.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.app.tls.GeneratedSecret;
import dev.vez.engine.hooks.OnScriptError;
import dev.vez.ports.api.RequiredRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.event.Level;

final class ConfigLoaderTest {

  private static final long MIB = 1024 * 1024;

  private static final String SECRET = GeneratedSecret.create();

  @TempDir private Path folder;

  private final Map<String, String> environment = new HashMap<>();
  private List<String> settings = List.of();
  private Optional<Path> dataFolder = Optional.empty();

  @Test
  void shouldUseDefaultsWhereNothingIsSet() {
    Config config = loaded(load(Optional.empty(), List.of()));

    assertThat(ConfigKeys.ALL)
        .allSatisfy(key -> assertThat((Object) config.get(key)).isEqualTo(key.defaultValue()));
    assertThat(config.dataFolder()).isEqualTo(Path.of("data"));
    assertThat(config.listenAddress()).isEqualTo(new HostAndPort("127.0.0.1", 5555));
    assertThat(config.usesTls()).isFalse();
    assertThat(config.isInCluster()).isFalse();
  }

  @Test
  void shouldReadEveryKeyOfAFile() throws IOException {
    Path file =
        file(
            """
            [server]
            listen_addr = "127.0.0.1:6000"
            max_message_bytes = 8_388_608
            drain_timeout_ms = 0
            insecure = true
            [auth]
            bootstrap_apikey = "first-key"
            scripts = "superadmin"
            [audit]
            file = "audit.log"
            [http]
            listen_addr = "0.0.0.0:8080"
            metrics_token = "0123456789abcdef"
            [tls]
            cert_file = "vez.pem"
            key_file = "vez.key"
            ca_file = "clients.pem"
            [queue]
            max_running = 5
            max_attempts = 7
            [groups]
            max = 1

            [lua]
            enabled = false
            default_timeout_ms = 20
            default_memory_limit_bytes = 2097152
            on_error = "default"
            [memory]
            store_bytes = 16777216
            message_cache_bytes = 1048577
            request_bytes = 8388609
            [storage]
            disk_reserve_bytes = 5
            max_bytes = 6
            [limits]
            script_bytes_max = 6
            connections_max = 12
            [console]
            actions = true
            [telemetry]
            otlp_endpoint = "http://localhost:4317"
            service_name = "orders-broker"
            tenant_labels = false
            [log]
            level = "debug"
            format = "json"
            [cluster]
            enabled = true
            node_id = 2
            peers = ["n1:5555", "n3:5555"]
            bind_addr = "0.0.0.0:7000"
            advertise_addr = "n2:7000"
            consensus = "ratis"
            secret = "0123456789abcdef"
            secret_previous = "fedcba9876543210"
            node_cert_file = "node.pem"
            node_key_file = "node.key"
            node_ca_file = "nodes.pem"
            election_timeout_ms = 2_000
            snapshot_log_bytes = 2_000_000
            snapshot_copy_bytes_per_second = 50_000_000
            learner = true
            """);

    Config config = loaded(load(Optional.of(file), List.of()));

    assertThat(ConfigKeys.ALL)
        .filteredOn(key -> config.get(key).equals(key.defaultValue()))
        .extracting(ConfigKey::name)
        .as("keys that the file does not set")
        .containsExactly("auth.bootstrap_apikey_file", "cluster.advertise_client_addr");
    assertThat(config.get(ConfigKeys.MAX_MESSAGE_BYTES)).isEqualTo(8 * MIB);
    assertThat(config.get(ConfigKeys.SCRIPT_ON_ERROR)).isEqualTo(OnScriptError.DEFAULT);
    assertThat(config.get(HttpKeys.LISTEN_ADDR)).contains(new HostAndPort("0.0.0.0", 8080));
    assertThat(config.get(ConfigKeys.LOG_FORMAT)).isEqualTo(LogFormat.JSON);
    assertThat(config.listenAddress()).isEqualTo(new HostAndPort("127.0.0.1", 6000));
    assertThat(config.get(AuthKeys.SCRIPTS)).isEqualTo(RequiredRole.SUPERADMIN);
    assertThat(config.get(TlsKeys.AUTHORITIES)).contains(Path.of("clients.pem"));
    assertThat(config.get(ClusterKeys.PEERS))
        .containsExactly(new HostAndPort("n1", 5555), new HostAndPort("n3", 5555));
    assertThat(config.advertisedAddress()).isEqualTo(new HostAndPort("n2", 7000));
    assertThat(config.advertisedClientAddress()).isEqualTo(new HostAndPort("127.0.0.1", 6000));
  }

  @Test
  void shouldNeedASecretAndReachableAddressesInACluster() {
    settings = List.of("cluster.enabled=true");

    assertThat(problems(load(Optional.empty(), List.of())))
        .containsExactly(
            "--set cluster.enabled: `cluster.secret` must be set in a cluster, to the same value on all nodes."
                + " Create one with: vez cluster secret",
            "--set cluster.enabled: `cluster.advertise_addr` must be an address at which other nodes"
                + " reach this node, but is 0.0.0.0:5556",
            "--set cluster.enabled: `cluster.advertise_client_addr` must be an address at which"
                + " clients reach this node, but is 0.0.0.0:5555");
  }

  @Test
  void shouldRejectARateForSnapshotsThatWouldDelayHeartbeats() {
    settings =
        List.of(
            "cluster.enabled=true",
            "cluster.election_timeout_ms=500",
            "cluster.snapshot_copy_bytes_per_second=2000000");

    assertThat(problems(load(Optional.empty(), List.of())))
        .contains(
            "--set cluster.snapshot_copy_bytes_per_second: `cluster.snapshot_copy_bytes_per_second`"
                + " must be 0 or at least 2097152, but is 2000000");
  }

  @Test
  void shouldNeedTwoPortsInACluster() {
    settings =
        List.of(
            "cluster.enabled=true", "cluster.secret=" + SECRET, "cluster.bind_addr=127.0.0.1:5555");

    assertThat(problems(load(Optional.empty(), List.of())))
        .contains(
            "--set cluster.bind_addr: `cluster.bind_addr` and `server.listen_addr` must be different"
                + " addresses, but they are 127.0.0.1:5555 and 0.0.0.0:5555");
  }

  @Test
  void shouldTakeTheHostOfTheAdvertisedAddressForClients() {
    settings =
        List.of(
            "cluster.enabled=true",
            "cluster.secret=" + SECRET,
            "cluster.advertise_addr=n2:5556",
            "cluster.peers=n1:5555, n3:5555");

    Config config = loaded(load(Optional.empty(), List.of()));

    assertThat(config.advertisedClientAddress()).isEqualTo(new HostAndPort("n2", 5555));
    assertThat(config.get(ClusterKeys.PEERS))
        .containsExactly(new HostAndPort("n1", 5555), new HostAndPort("n3", 5555));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "cluster.secret=chosen-by-a-person | VEZ_CLUSTER_SECRET: | vez cluster secret | not created by",
        "cluster.secret=vezs_AAAAAAAAAAAAAAAA | VEZ_CLUSTER_SECRET: | incomplete | vez cluster secret",
        "cluster.secret= | --set cluster.enabled: | must be set | vez cluster secret",
        "cluster.node_cert_file=a.pem | --set cluster.node_cert_file: | cluster.node_key_file | cluster.node_ca_file",
      })
  void shouldNameTheSolutionIfNodesCouldNotAuthenticateEachOther(
      String given, String where, String solution, String alternative) {
    settings =
        Stream.concat(
                Stream.of("cluster.enabled=true", "cluster.advertise_addr=n1:5556"),
                Stream.of(given.split(",")))
            .toList();

    assertThat(problems(load(Optional.empty(), List.of())))
        .singleElement()
        .asString()
        .startsWith(where)
        .contains(solution, alternative)
        .doesNotContain("chosen-by-a-person", "vezs_AAAA");
  }

  /** The variable overrides the file, so the node would continue with the old secret. */
  @Test
  void shouldNotReplaceASecretByItself() throws IOException {
    environment.put("VEZ_CLUSTER_SECRET", SECRET);
    Path file =
        file(
            """
            [cluster]
            enabled = true
            advertise_addr = "n1:5556"
            secret = "%s"
            secret_previous = "%s"
            """
                .formatted(GeneratedSecret.create(), SECRET));

    assertThat(problems(load(Optional.of(file), List.of())))
        .singleElement()
        .asString()
        .startsWith("VEZ_CLUSTER_SECRET: ")
        .contains("`cluster.secret` is the same as `cluster.secret_previous`")
        .doesNotContain(SECRET);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cluster.secret=GENERATED",
        "cluster.node_cert_file=a.pem,cluster.node_key_file=a.key,cluster.node_ca_file=ca.pem",
        "cluster.secret=chosen-by-a-person,cluster.node_cert_file=a.pem,cluster.node_key_file=a.key,cluster.node_ca_file=ca.pem",
      })
  void shouldAcceptEachWayToAuthenticateNodes(String given) {
    settings =
        Stream.concat(
                Stream.of("cluster.enabled=true", "cluster.advertise_addr=n1:5556"),
                Stream.of(given.replace("GENERATED", SECRET).split(",")))
            .toList();

    assertThat(loaded(load(Optional.empty(), List.of())).isInCluster()).isTrue();
  }

  @Test
  void shouldNeverShowASecret() {
    settings = List.of("cluster.secret=too short");

    assertThat(problems(load(Optional.empty(), List.of())))
        .containsExactly(
            "VEZ_CLUSTER_SECRET: `cluster.secret` must be at least 16 printable ASCII"
                + " characters, without spaces");
  }

  @Test
  void shouldNotMissASecretThatIsJustNoGood() {
    settings =
        List.of(
            "cluster.enabled=true",
            "cluster.advertise_addr=127.0.0.1:5556",
            "cluster.secret=too short");

    assertThat(problems(load(Optional.empty(), List.of())))
        .singleElement()
        .asString()
        .startsWith("VEZ_CLUSTER_SECRET:");
  }

  /** Otherwise, a node of a cluster would start alone if its operator forgets one line. */
  @Test
  void shouldNotIgnoreTheSettingsOfACluster() {
    settings = List.of("cluster.node_id=2");
    assertThat(problems(load(Optional.empty(), List.of())))
        .singleElement()
        .asString()
        .startsWith("--set cluster.node_id: ")
        .contains("cluster.enabled");

    settings = List.of("cluster.node_id=2", "cluster.enabled=false");
    assertThat(loaded(load(Optional.empty(), List.of())).isInCluster()).isFalse();
  }

  @Test
  void shouldPreferFlagOverEnvironmentOverFile() throws IOException {
    Path file =
        file(
            """
            [queue]
            max_attempts = 2
            max_running = 2
            [lua]
            default_timeout_ms = 2
            """);
    environment.put("VEZ_QUEUE_MAX_RUNNING", "3");
    environment.put("VEZ_LUA_DEFAULT_TIMEOUT_MS", "3");
    settings = List.of("lua.default_timeout_ms=4");

    Config config = loaded(load(Optional.of(file), List.of()));

    assertThat(config.get(ConfigKeys.MAX_ATTEMPTS)).isEqualTo(2);
    assertThat(config.get(ConfigKeys.MAX_RUNNING)).isEqualTo(3);
    assertThat(config.get(ConfigKeys.SCRIPT_TIMEOUT_MS)).isEqualTo(4);
  }

  @Test
  void shouldPreferDataDirFlagOverEnvironment() {
    environment.put("VEZ_DATA_DIR", "/from/environment");
    assertThat(loaded(load(Optional.empty(), List.of())).dataFolder())
        .isEqualTo(Path.of("/from/environment"));

    dataFolder = Optional.of(Path.of("/from/flag"));
    assertThat(loaded(load(Optional.empty(), List.of())).dataFolder())
        .isEqualTo(Path.of("/from/flag"));
  }

  @Test
  void shouldReadTheFirstDefaultFileThatExists() throws IOException {
    Path second = Files.writeString(folder.resolve("second.toml"), "[queue]\nmax_attempts = 2\n");
    Path third = Files.writeString(folder.resolve("third.toml"), "[queue]\nmax_attempts = 3\n");

    Config config =
        loaded(load(Optional.empty(), List.of(folder.resolve("first.toml"), second, third)));

    assertThat(config.get(ConfigKeys.MAX_ATTEMPTS)).isEqualTo(2);
  }

  @Test
  void shouldNotReadADefaultFileWhereAFlagNamesOne() throws IOException {
    Path other = Files.writeString(folder.resolve("other.toml"), "[queue]\nmax_attempts = 2\n");
    Path named = file("[log]\nlevel = \"warn\"\n");

    Config config = loaded(load(Optional.of(named), List.of(other)));

    assertThat(config.get(ConfigKeys.MAX_ATTEMPTS)).isEqualTo(20);
    assertThat(config.get(ConfigKeys.LOG_LEVEL)).isEqualTo(Level.WARN);
  }

  @Test
  void shouldReportEveryProblemAtOnceWithItsPlace() throws IOException {
    Path file =
        file(
            """
            [server]
            listen_adr = "127.0.0.1:6000"

            [queue]
            max_attempts = "many"
            """);
    environment.put("VEZ_LUA_DEFAULT_TIMEOUT_MS", "0");
    settings = List.of("log.level=loud", "nonsense");

    assertThat(problems(load(Optional.of(file), List.of())))
        .containsExactly(
            file + ":2: unknown key `server.listen_adr`; did you mean `server.listen_addr`?",
            file
                + ":5: `queue.max_attempts` must be an integer from 0 to 1000000000, but is"
                + " \"many\"",
            "VEZ_LUA_DEFAULT_TIMEOUT_MS: `lua.default_timeout_ms` must be an integer from 1 to"
                + " 10000, but is \"0\"",
            "--set log.level: `log.level` must be one of \"error\", \"warn\", \"info\", \"debug\","
                + " \"trace\", but is \"loud\"",
            "--set nonsense: expected KEY=VALUE, as in server.listen_addr=127.0.0.1:5555");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[tls]\ncert_file = \"vez.pem\"\n",
        "[tls]\nkey_file = \"vez.key\"\n",
        "[tls]\nca_file = \"clients.pem\"\n"
      })
  void shouldNotStartWithoutTlsIfTheSectionIsIncomplete(String section) throws IOException {
    Path file = file("# comment\n" + section);

    assertThat(problems(load(Optional.of(file), List.of())))
        .singleElement()
        .asString()
        .startsWith(file + ":")
        .endsWith("TLS needs both `tls.cert_file` and `tls.key_file`");
  }

  @ParameterizedTest
  @ValueSource(strings = {"VEZ_AUTH_BOOTSTRAP_APIKEY", "VEZ_BOOTSTRAP_APIKEY"})
  void shouldReadTheBootstrapKeyFromTheEnvironment(String variable) {
    environment.put(variable, "secret");

    assertThat(loaded(load(Optional.empty(), List.of())).get(AuthKeys.BOOTSTRAP_KEY))
        .isEqualTo("secret");
  }

  @Test
  void shouldReadTheBootstrapKeyFromItsFile() throws IOException {
    Path key = Files.writeString(folder.resolve("key"), "secret\n");
    settings = List.of("auth.bootstrap_apikey_file=" + key);
    assertThat(loaded(load(Optional.empty(), List.of())).get(AuthKeys.BOOTSTRAP_KEY))
        .isEqualTo("secret");

    Files.writeString(key, " \n");
    assertThat(problems(load(Optional.empty(), List.of())))
        .singleElement()
        .asString()
        .contains("must contain");

    Files.delete(key);
    assertThat(problems(load(Optional.empty(), List.of())))
        .singleElement()
        .asString()
        .contains("cannot be read");
  }

  @ParameterizedTest
  @CsvSource({
    "auth.bootstrap_apikey, VEZ_BOOTSTRAP_APIKEY",
    "http.metrics_token, VEZ_HTTP_METRICS_TOKEN",
    "cluster.secret, VEZ_CLUSTER_SECRET",
    "cluster.secret_previous, VEZ_CLUSTER_SECRET_PREVIOUS"
  })
  void shouldNotAcceptSecretsOnTheCommandLine(String key, String variable) {
    ConfigSources flags =
        ConfigSources.withoutFile(List.of(key + "=my-private-value-1"), Optional.empty(), Map.of());

    assertThat(problems(ConfigLoader.load(flags)))
        .singleElement()
        .asString()
        .startsWith("--set " + key + ": ")
        .endsWith("configuration file, or in the environment variable " + variable)
        .doesNotContain("my-private-value-1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[auth]\nbootstrap_apikey = \"\"\n",
        "[auth]\nbootstrap_apikey = true\n",
        "[auth]\nbootstrap_apikeys = \"key\"\n"
      })
  void shouldNotStartWithoutAuthenticationIfTheSectionIsIncomplete(String section)
      throws IOException {
    Path file = file(section);

    assertThat(problems(load(Optional.of(file), List.of())))
        .singleElement()
        .asString()
        .startsWith(file + ":")
        .contains("`auth.bootstrap_apikey`");
  }

  @ParameterizedTest
  @ValueSource(strings = {"tls", "auth"})
  void shouldNotStartWithoutTheProtectionOfAnEmptySection(String section) throws IOException {
    Path file = file("# comment\n[" + section + "]\n");

    assertThat(problems(load(Optional.of(file), List.of())))
        .containsExactly(
            file + ":2: the section [" + section + "] is empty: add its keys, or remove it");
  }

  /** One shell may start a broker and then use it. */
  @Test
  void shouldIgnoreTheVariablesOfTheCommandLine() {
    environment.put("VEZ_ADDR", "https://localhost:5555");
    environment.put("VEZ_API_KEY", "a key");
    environment.put("VEZ_TLS_CA_CERT", "ca.pem");

    assertThat(loaded(load(Optional.empty(), List.of())).usesTls()).isFalse();
  }

  @Test
  void shouldRefuseAVariableThatNamesASectionButNoKey() {
    environment.put("VEZ_SERVER_LISTEN_ADDRESS", "127.0.0.1:6000");

    assertThat(problems(load(Optional.empty(), List.of())))
        .containsExactly(
            "VEZ_SERVER_LISTEN_ADDRESS: unknown variable; did you mean VEZ_SERVER_LISTEN_ADDR?");
  }

  /** The broker would start without authentication, without TLS, or with an empty data folder. */
  @Test
  void shouldRefuseMisspeltVariablesOutsideOfSections() {
    environment.put("VEZ_BOOTSTRAP_KEY", "secret");
    environment.put("VEZ_DATADIR", "/var/lib/vez");
    environment.put("VEZ_SSL_CERT_FILE", "server.pem");

    assertThat(problems(load(Optional.empty(), List.of())))
        .containsExactly(
            "VEZ_BOOTSTRAP_KEY: unknown variable; did you mean VEZ_BOOTSTRAP_APIKEY?",
            "VEZ_DATADIR: unknown variable; did you mean VEZ_DATA_DIR?",
            "VEZ_SSL_CERT_FILE: unknown variable; did you mean VEZ_TLS_CERT_FILE?");
  }

  @Test
  void shouldIgnoreOtherAndEmptyVariables() {
    environment.put("VEZ_DIST_DIR", "dist");
    environment.put("VEZ_SERVICE_PORT", "5555");
    environment.put("VEZ_JAVA_OPTS", "-Xmx1g");
    environment.put("VEZ_PORT_5555_TCP", "tcp://10.0.0.1:5555");
    environment.put("VEZ_QUEUE_MAX_ATTEMPTS", "");

    assertThat(loaded(load(Optional.empty(), List.of())).get(ConfigKeys.MAX_ATTEMPTS))
        .isEqualTo(20);
  }

  @Test
  void shouldReportSyntaxErrorsWithTheirLine() throws IOException {
    Path file = file("[server]\nlisten_addr = \n");

    assertThat(problems(load(Optional.of(file), List.of())))
        .singleElement()
        .asString()
        .startsWith(file + ":2: ");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '\'',
      value = {
        "max_attempts = 1 | unknown key `max_attempts`",
        "[[server]] | unknown key `server`",
        "server.listen_addr = 5 | `server.listen_addr` must be HOST:PORT, as in"
            + " \"0.0.0.0:5555\" or \"[::1]:5555\" (port 0 picks a free port; host names may contain"
            + " letters, digits, hyphens and dots), but is \"5\"",
        "queue.max_attempts = 1.5 | `queue.max_attempts` must be an integer from 0 to 1000000000,"
            + " but is \"1.5\"",
        "cluster.secret = 5 | `cluster.secret` must be a quoted string",
      })
  void shouldRefuseWhatIsNoKeyInASection(String line, String problem) throws IOException {
    Path file = file(line.replace("''", "'") + "\n");

    assertThat(problems(load(Optional.of(file), List.of())))
        .containsExactly(file + ":1: " + problem);
  }

  @Test
  void shouldRejectASizeLimitThatTheDiskReserveUsesUp() {
    settings = List.of("storage.max_bytes=536870912");

    assertThat(problems(load(Optional.empty(), List.of())))
        .containsExactly(
            "--set storage.max_bytes: `storage.max_bytes` must be greater than"
                + " `storage.disk_reserve_bytes`, or no message is ever accepted, but they are"
                + " 536870912 and 536870912");
  }

  @Test
  void shouldRefuseANamedFileThatDoesNotExist() {
    Path missing = folder.resolve("missing.toml");

    assertThat(problems(load(Optional.of(missing), List.of())))
        .containsExactly(missing + ": no such file");
  }

  @Test
  void shouldRefuseAFileThatIsNotText() throws IOException {
    Path file = Files.write(folder.resolve("vez.toml"), new byte[] {(byte) 0xC3, 0x28});

    assertThat(problems(load(Optional.of(file), List.of())))
        .containsExactly(file + ": expected UTF-8 text");
  }

  @Test
  void shouldReadAListOfAddresses() {
    settings = clusterWith("cluster.peers= n1:5555 , [::1]:5555");
    assertThat(loaded(load(Optional.empty(), List.of())).get(ClusterKeys.PEERS))
        .containsExactly(new HostAndPort("n1", 5555), new HostAndPort("::1", 5555));

    settings = List.of("cluster.peers=n1:5555,,n2:5555");
    assertThat(problems(load(Optional.empty(), List.of())))
        .singleElement()
        .asString()
        .startsWith("--set cluster.peers: `cluster.peers` must be a list of HOST:PORT");
  }

  private static List<String> clusterWith(String... settings) {
    List<String> all =
        new ArrayList<>(
            List.of(
                "cluster.enabled=true",
                "cluster.secret=" + SECRET,
                "cluster.advertise_addr=n3:5556"));
    all.addAll(List.of(settings));
    return all;
  }

  private Path file(String text) throws IOException {
    return Files.writeString(folder.resolve("vez.toml"), text);
  }

  /** Passes the cluster secrets as variables, because flags must not contain them. */
  private ConfigResult load(Optional<Path> file, List<Path> defaultFiles) {
    Map<String, String> variables = new HashMap<>(environment);
    List<String> flags = new ArrayList<>();
    for (String setting : settings) {
      if (setting.startsWith("cluster.secret")) {
        String[] parts = setting.split("=", 2);
        variables.put("VEZ_" + parts[0].replace('.', '_').toUpperCase(Locale.ROOT), parts[1]);
      } else {
        flags.add(setting);
      }
    }
    return ConfigLoader.load(new ConfigSources(flags, dataFolder, variables, file, defaultFiles));
  }

  private static Config loaded(ConfigResult result) {
    return switch (result) {
      case ConfigResult.Loaded(Config config) -> config;
      case ConfigResult.Invalid(List<ConfigProblem> problems) ->
          throw new AssertionError("Expected a configuration, but got " + problems);
    };
  }

  private static List<String> problems(ConfigResult result) {
    return switch (result) {
      case ConfigResult.Loaded(Config config) -> throw new AssertionError("Expected problems");
      case ConfigResult.Invalid(List<ConfigProblem> problems) ->
          problems.stream().map(ConfigProblem::toString).toList();
    };
  }
}
