package dev.vez.systemtests.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.Programs;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A page in a headless Chromium, which is controlled by the <a
 * href="https://chromedevtools.github.io/devtools-protocol/">DevTools protocol</a>.
 */
final class Browser implements AutoCloseable {

  private static final String PROGRAM = "chromium";

  /** Finds a visible element by its text or label. If a dialog is open, only there. */
  private static final String FIND =
      """
      const find = name => [...(document.querySelector('dialog[open]') ?? document)
          .querySelectorAll('a, button, input, textarea')]
          .find(each => each.checkVisibility() && !each.disabled
              && [each.innerText, each.ariaLabel, each.labels?.[0]?.firstChild.data].includes(name));
      """;

  private final HttpClient http = HttpClient.newHttpClient();
  private final AtomicInteger lastId = new AtomicInteger();
  private final Map<Integer, CompletableFuture<JsonObject>> commands = new ConcurrentHashMap<>();
  private final Process process;
  private final WebSocket page;

  /**
   * Starts Chromium. Skips the test if it is not installed.
   *
   * @param profile empty folder for its files
   */
  Browser(Path profile) throws IOException, InterruptedException {
    Programs.assumeInstalled(PROGRAM);
    List<String> command =
        new ArrayList<>(
            List.of(
                PROGRAM,
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--hide-scrollbars",
                "--window-size=1240,1000",
                "--remote-debugging-port=0",
                "--user-data-dir=" + profile));
    if (System.getProperty("user.name").equals("root")) {
      command.add("--no-sandbox"); // Chromium does not start as root otherwise.
    }
    process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(profile.resolve("log").toFile())
            .start();
    page = http.newWebSocketBuilder().buildAsync(addressOfPage(profile), new Messages()).join();
  }

  private URI addressOfPage(Path profile) throws IOException, InterruptedException {
    Path file = profile.resolve("DevToolsActivePort");
    Conditions.await("Chromium to start", () -> lines(file).size() == 2);
    HttpRequest list =
        HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + lines(file).getFirst() + "/json/list"))
            .build();
    while (true) {
      for (JsonElement each :
          JsonParser.parseString(http.send(list, BodyHandlers.ofString()).body())
              .getAsJsonArray()) {
        if (each.getAsJsonObject().get("type").getAsString().equals("page")) {
          return URI.create(each.getAsJsonObject().get("webSocketDebuggerUrl").getAsString());
        }
      }
    }
  }

  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException notYet) {
      return List.of();
    }
  }

  /** Collects messages of the protocol, and completes the commands that they answer. */
  private final class Messages implements WebSocket.Listener {

    private final StringBuilder text = new StringBuilder();

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean last) {
      text.append(part);
      if (last) {
        JsonObject message = JsonParser.parseString(text.toString()).getAsJsonObject();
        text.setLength(0);
        CompletableFuture<JsonObject> answered =
            message.has("id") ? commands.remove(message.get("id").getAsInt()) : null;
        if (answered != null) {
          answered.complete(message);
        }
      }
      socket.request(1);
      return null;
    }
  }

  private JsonObject command(String method, String parameters) {
    int id = lastId.incrementAndGet();
    CompletableFuture<JsonObject> response = new CompletableFuture<>();
    commands.put(id, response);
    page.sendText(
            "{\"id\":%d,\"method\":\"%s\",\"params\":%s}".formatted(id, method, parameters), true)
        .join();
    JsonObject message = response.join();
    if (message.has("error")) {
      throw new AssertionError(method + " failed: " + message.get("error"));
    }
    return message.getAsJsonObject("result");
  }

  /** Shows a page. Later calls wait until it is there. */
  void open(String address) {
    command("Page.navigate", "{\"url\":" + quoted(address) + "}");
  }

  /**
   * Returns the value of a JavaScript expression. Waits for it if it is a promise.
   *
   * @throws AssertionError if the script fails
   */
  JsonElement evaluate(String expression) {
    JsonObject result =
        command(
            "Runtime.evaluate",
            "{\"expression\":%s,\"awaitPromise\":true,\"returnByValue\":true}"
                .formatted(quoted(expression)));
    if (result.has("exceptionDetails")) {
      throw new AssertionError(result.get("exceptionDetails").toString());
    }
    JsonObject value = result.getAsJsonObject("result");
    return value.has("value") ? value.get("value") : new JsonObject();
  }

  /** Returns the text that a user sees, empty while the browser changes to another page. */
  String text() {
    try {
      return evaluate("document.body?.innerText ?? ''").getAsString();
    } catch (AssertionError failure) {
      if (String.valueOf(failure.getMessage()).contains("Inspected target navigated")) {
        return "";
      }
      throw failure;
    }
  }

  /** Waits until the page shows a text that contains a match of a regular expression. */
  void await(String pattern) {
    Pattern wanted = Pattern.compile(pattern);
    try {
      Conditions.await(() -> wanted.matcher(text()).find());
    } catch (AssertionError tooLate) {
      throw new AssertionError("expected " + pattern + " in this page:\n" + text(), tooLate);
    }
  }

  /** Returns the number of elements that match a CSS selector. */
  int count(String selector) {
    return evaluate("document.querySelectorAll(%s).length".formatted(quoted(selector))).getAsInt();
  }

  /** Clicks the first element that matches a CSS selector, once there is one. */
  void clickFirst(String selector) {
    Conditions.await(selector, () -> count(selector) > 0);
    evaluate("document.querySelector(%s).click()".formatted(quoted(selector)));
  }

  /** Clicks a link or button, once it is there and nothing covers it. */
  void click(String name) {
    act(
        name,
        """
        each.scrollIntoView({ block: 'center' });
        const { left, top, width, height } = each.getBoundingClientRect();
        const hit = document.elementFromPoint(left + width / 2, top + height / 2);
        if (!each.contains(hit)) return false;
        each.click();
        """);
  }

  /** Replaces the text of an input. */
  void type(String name, String text) {
    act(name, "each.focus(); each.select();");
    command("Input.insertText", "{\"text\":" + quoted(text) + "}");
  }

  private void act(String name, String action) {
    String script =
        "(() => { %s const each = find(%s); if (!each) return false; %s return true; })()"
            .formatted(FIND, quoted(name), action);
    try {
      Conditions.await(() -> evaluate(script).getAsBoolean());
    } catch (AssertionError missing) {
      throw new AssertionError("expected " + name + " in this page:\n" + text(), missing);
    }
  }

  /**
   * Chooses how the page looks.
   *
   * @param scheme {@code light} or {@code dark}
   */
  void show(int width, int height, String scheme) {
    command(
        "Emulation.setDeviceMetricsOverride",
        "{\"width\":%d,\"height\":%d,\"deviceScaleFactor\":1,\"mobile\":false}"
            .formatted(width, height));
    command(
        "Emulation.setEmulatedMedia",
        "{\"features\":[{\"name\":\"prefers-color-scheme\",\"value\":\"%s\"}]}".formatted(scheme));
  }

  /** Loads axe-core into the current page. */
  void loadAccessibilityRules() throws IOException {
    try (InputStream axe = Browser.class.getResourceAsStream("/axe.min.js")) {
      evaluate(new String(axe.readAllBytes(), StandardCharsets.UTF_8) + "; 0");
    }
  }

  /** Requires {@link #loadAccessibilityRules}. */
  void assertAccessible(String page) {
    assertThat(
            evaluate(
                    """
                    axe.run().then(({ violations }) => violations
                        .filter(({ impact }) => ['serious', 'critical'].includes(impact))
                        .map(({ help, nodes }) => [help, nodes[0].html, nodes[0].failureSummary]))
                    """)
                .getAsJsonArray())
        .as(page)
        .isEmpty();
  }

  /** Returns a picture of the page, as PNG. */
  byte[] picture() {
    return Base64.getDecoder()
        .decode(command("Page.captureScreenshot", "{}").get("data").getAsString());
  }

  /**
   * Checks a narrow, a dark and a light view. {@code -Dvez.pictures=FOLDER} saves their pictures.
   */
  void checkAppearance(String page) throws IOException {
    loadAccessibilityRules();
    checkAppearance(page, 390, "light");
    checkAppearance(page, 1240, "dark");
    checkAppearance(page, 1240, "light");
  }

  private void checkAppearance(String page, int width, String scheme) throws IOException {
    show(width, 900, scheme);
    assertAccessible(page);
    assertThat(evaluate("document.documentElement.scrollWidth").getAsInt()).isEqualTo(width);
    String pictures = System.getProperty("vez.pictures");
    if (pictures != null) {
      Files.write(Path.of(pictures, "%s-%d-%s.png".formatted(page, width, scheme)), picture());
    }
  }

  private static String quoted(String text) {
    return new JsonPrimitive(text).toString();
  }

  @Override
  public void close() {
    page.abort();
    http.shutdownNow();
    process.destroy();
    Conditions.await("Chromium to end", () -> !process.isAlive());
  }
}
