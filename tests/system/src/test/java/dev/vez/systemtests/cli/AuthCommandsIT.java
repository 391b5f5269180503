package dev.vez.systemtests.cli;

import static dev.vez.systemtests.harness.Broker.ROOT_KEY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.vez.cli.Invocation;
import dev.vez.client.ClientOptions;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.VezException;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.fila.v1.CreateApiKeyResponse;
import dev.vez.systemtests.harness.ApiKeys;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Folders;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** API keys from the first start to a revocation, with a real broker and the command line. */
class AuthCommandsIT {

  /** A script that shows configuration values in the tenant. */
  private static final String READING =
      "function on_enqueue(m) return { fairness_key ="
          + " tostring(fila.get('token.provider')) .. fila.get('shared.name') } end";

  @RegisterExtension final Brokers brokers = new Brokers();

  private final Map<String, String> environment = new HashMap<>();

  @Test
  void shouldManageKeysAndPermissions() throws IOException {
    start();
    environment.remove("VEZ_API_KEY");
    String remedy = "; set a valid key with VEZ_API_KEY or --api-key-file\n";
    assertThat(run("queue", "list"))
        .startsWith("Error: this broker requires an API key")
        .endsWith(remedy)
        .doesNotContain("--tls");
    environment.put("VEZ_API_KEY", "wrong");
    assertThat(run("queue", "list"))
        .isEqualTo("Error: the API key is unknown, revoked or expired" + remedy);

    environment.put("VEZ_API_KEY", ROOT_KEY);
    assertThat(run("queue", "create", "orders")).isEqualTo("Created queue \"orders\"\n");
    String created = run("auth", "create", "--name", "billing", "--perm", "produce:orders");
    Matcher key =
        Pattern.compile(
                """
                  Created API key "billing"
                    Key ID     : (\\S{36})
                    Token      : (vez_\\S{43})
                    Superadmin : no
                  """)
            .matcher(created);
    assertThat(key.matches()).as(created).isTrue();
    String id = key.group(1);
    assertThat(run("auth", "list"))
        .matches(
            "KEY_ID +NAME +CREATED_AT_MS +EXPIRES_AT_MS +SUPERADMIN +TENANT\\n"
                + id
                + " +billing +\\d+ +never +no\\n");
    assertThat(run("auth", "create", "--name", "x", "--superadmin", "--perm", "produce:orders"))
        .contains("--superadmin cannot be combined with --perm");
    run("auth", "create", "--name", "root", "--superadmin");
    assertThat(run("auth", "list")).containsPattern(" root +\\d+ +never +yes\\n");
    assertThat(run("auth", "acl", "get", id))
        .isEqualTo("Key ID : " + id + "\nPermissions:\n  produce:orders\n");

    environment.put("VEZ_API_KEY", key.group(2));
    assertThat(run("publish", "orders", "hello")).matches("\\S{36}\\n");
    assertThat(run("queue", "create", "other")).contains("admin permission");
    assertThat(run("config", "list")).contains("admin permission");
    assertThat(run("publish", "other", "hello"))
        .contains("no produce permission for queue \"other\"", "grant it produce:other");
    assertThat(run("consume", "orders", "--count", "1")).contains("no consume permission");

    environment.put("VEZ_API_KEY", ROOT_KEY);
    assertThat(run("auth", "acl", "set", id, "--perm", "produce:orders", "--perm", "consume:*"))
        .isEqualTo("ACL updated for key " + id + "\n");
    assertThat(run("auth", "acl", "get", id)).contains("  produce:orders\n  consume:*\n");
    assertThat(run("auth", "acl", "set", id, "--perm", "consume:orders*"))
        .contains("did you mean \"orders.*\"?");
    assertThat(run("auth", "acl", "set", id, "--perm", "read:orders"))
        .contains("A permission must be produce:PATTERN");
    assertThat(run("auth", "revoke", id)).isEqualTo("Revoked API key " + id + "\n");
    assertThat(run("auth", "revoke", id)).contains("does not exist");
    environment.put("VEZ_API_KEY", key.group(2));
    assertThat(run("publish", "orders", "hello")).contains("unknown, revoked or expired");
    assertNowhere(ROOT_KEY, key.group(2));
  }

  @Test
  void shouldBindAKeyToATenant() {
    start();
    run("queue", "create", "orders");
    assertThat(run("auth", "create", "--name", "a", "--tenant", "acme", "--perm", "view:orders"))
        .contains("can only have produce");
    String created =
        run("auth", "create", "--name", "a", "--tenant", "acme", "--perm", "produce:orders");
    String token =
        Pattern.compile("vez_\\S+").matcher(created).results().toList().getFirst().group();

    run("publish", "orders", "hello", "--api-key", token);

    assertThat(run("publish", "orders", "hello", "--tenant", "zenith", "--api-key", token))
        .startsWith("Error: ");
    assertThat(run("consume", "orders", "--count", "1")).contains("tenant=acme");
    assertThat(run("auth", "list").lines()).hasSize(2).last().asString().endsWith(" acme");
  }

  @Test
  void shouldNameANewKeyThatCannotGetItsPermissions() {
    start();

    String output = run("auth", "create", "--name", "typo", "--perm", "produce:orders*");

    Matcher id = Pattern.compile("Key ID     : (\\S+)").matcher(output);
    assertThat(id.find()).as(output).isTrue();
    assertThat(output)
        .contains("Token      : vez_", "did you mean \"orders.*\"?")
        .endsWith("vez auth acl set " + id.group(1) + "\n");
  }

  /** Otherwise an admin of one queue could copy any value into a key that consumers see. */
  @Test
  void shouldLetScriptsReadOnlyWhatTheirAuthorMayRead() throws IOException {
    Path audit = brokers.folder().resolve("audit.log");
    start("audit.file=" + audit);
    run("config", "set", "token.provider", "confidential");
    run("config", "set", "shared.name", "public");
    String token = createAdmin("a.*");

    assertThat(run("queue", "create", "b", "--on-enqueue", READING)).startsWith("Created");
    environment.put("VEZ_API_KEY", token);
    assertThat(run("queue", "create", "a.b", "--on-enqueue", READING)).startsWith("Created");
    assertThat(
            run(
                "queue",
                "create",
                "a.c",
                "--on-enqueue",
                "error(fila.get('token.provider') or 'unknown')"))
        .contains("unknown")
        .doesNotContain("confidential");
    assertThat(run("auth", "create", "--name", "c", "--perm", "produce:b"))
        .contains("Token      : vez_", "outside the scope");

    environment.put("VEZ_API_KEY", ROOT_KEY);
    run("publish", "a.b", "hello");
    run("publish", "b", "hello");
    assertThat(run("queue", "inspect", "a.b")).contains("nilpublic");
    assertThat(run("queue", "inspect", "b")).contains("confidentialpublic");
    Conditions.await(() -> isFilled(audit));
    assertThat(Files.readString(audit))
        .contains("\"event\":\"Declare\"", "\"target\":\"a.b\"", "SHA-256")
        .contains("token.provider: unset -> 12 characters")
        .doesNotContain("confidential", "fairness_key", token, ROOT_KEY);
  }

  @Test
  void shouldLetNewScriptsOfAQueueReadOnlyWhatTheirAuthorMayRead() {
    start();
    run("config", "set", "token.provider", "confidential");
    run("config", "set", "shared.name", "public");
    run("queue", "create", "a.b");
    run("publish", "a.b", "hello");
    String token = createAdmin("a.*");

    environment.put("VEZ_API_KEY", token);
    assertThat(run("queue", "set", "a.b", "--on-enqueue", READING, "--dry-run"))
        .contains("default -> nilpublic");
    assertThat(run("queue", "set", "a.b", "--on-enqueue", READING)).startsWith("Updated");

    environment.put("VEZ_API_KEY", ROOT_KEY);
    // Changes nothing about who wrote the script.
    run("queue", "set", "a.b", "--visibility-timeout", "1s");
    run("publish", "a.b", "hello");
    assertThat(run("queue", "inspect", "a.b")).contains("nilpublic");
    assertThat(run("queue", "set", "a.b", "--on-enqueue", READING, "--dry-run"))
        .contains("default -> confidentialpublic");
  }

  /** Returns the token of a new API key. */
  private String createAdmin(String queues) {
    String created =
        run("auth", "create", "--name", "a", "--perm", "admin:" + queues, "--output", "json");
    Matcher token = Pattern.compile("\"key\":\"([^\"]+)\"").matcher(created);
    assertThat(token.find()).as(created).isTrue();
    return token.group(1);
  }

  private static boolean isFilled(Path audit) {
    return Folders.read(audit).contains("a.b");
  }

  @Test
  void shouldEndAStreamWhenItsKeyIsRevoked() {
    Broker broker = brokers.create().withApiKey().start();
    TestClient root = broker.client();
    root.createQueue(NewQueue.named("orders")).toCompletableFuture().join();
    CreateApiKeyResponse key = ApiKeys.create(root, "worker", "consume:orders");
    try (TestClient worker =
        TestClient.of(broker.address(), ClientOptions.DEFAULT.withApiKey(key.getKey()))) {
      CompletableFuture<?> received = new CompletableFuture<>();
      Consumer consumer =
          worker.subscribe("orders", ConsumeOptions.DEFAULT, _ -> received.complete(null));
      root.enqueue("orders", Map.of(), ByteString.copyFromUtf8("hello"))
          .toCompletableFuture()
          .join();
      received.join();

      ApiKeys.revoke(root, key.getKeyId());

      assertThatThrownBy(() -> consumer.ended().toCompletableFuture().get(1, TimeUnit.MINUTES))
          .cause()
          .isInstanceOfSatisfying(
              VezException.class,
              end -> assertThat(end.code()).isEqualTo(VezException.Code.UNAUTHENTICATED));
    }
  }

  @Test
  void shouldStillRequireKeysWithoutTheBootstrapKey() {
    Broker broker = brokers.start("auth.bootstrap_apikey=short");
    String token = ApiKeys.createSuperadmin(broker.client(), "root").getKey();

    broker.without("auth.bootstrap_apikey").start();

    environment.put("VEZ_ADDR", broker.url());
    assertThat(run("queue", "list")).contains("requires an API key");
    environment.put("VEZ_API_KEY", "short");
    assertThat(run("queue", "list")).contains("unknown, revoked or expired");
    environment.put("VEZ_API_KEY", token);
    assertThat(run("queue", "list")).isEqualTo("No queues found.\n");
    assertThat(run("auth", "disable"))
        .isEqualTo("API keys are no longer required, except by nodes with a bootstrap key\n");
    environment.remove("VEZ_API_KEY");
    assertThat(run("queue", "list")).isEqualTo("No queues found.\n");
  }

  @Test
  void shouldNotOpenToOtherMachinesByAccident() {
    assertThatThrownBy(() -> brokers.start("server.listen_addr=0.0.0.0:0"))
        .hasMessageStartingWith("0.0.0.0:0 is reachable from other machines")
        .hasMessageContaining("VEZ_BOOTSTRAP_APIKEY=$(vez auth token) vez server")
        .hasMessageContaining("--insecure");
    brokers.start("server.listen_addr=0.0.0.0:0", "server.insecure=true");
  }

  /** Starts a broker, and lets the commands use it with the bootstrap key. */
  private void start(String... settings) {
    environment.putAll(brokers.create().withApiKey().start(settings).clientVariables());
  }

  private String run(String... args) {
    Invocation run = Invocation.in(environment, args);
    return run.out() + run.err();
  }

  /** Neither the log nor the stores contain an API key. */
  private void assertNowhere(String... secrets) throws IOException {
    try (Stream<Path> files = Files.walk(brokers.folder())) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String content = Files.readString(file, StandardCharsets.ISO_8859_1);
        assertThat(secrets).as(file.toString()).noneMatch(content::contains);
      }
    }
  }
}
