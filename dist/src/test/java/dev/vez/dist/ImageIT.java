package dev.vez.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the files of the container image with its settings. Requires root privileges. */
@Tag("packages")
class ImageIT {

  @TempDir private static Path folder;

  private static JsonObject settings = new JsonObject();

  @BeforeAll
  static void unpack() throws IOException {
    assumeTrue(Host.isRoot(), "requires root privileges");
    Path image = Files.createDirectory(folder.resolve("image"));
    untar(Artifacts.file(Artifacts.NAME + "-image.tar"), image);
    JsonObject manifest =
        json(image.resolve("manifest.json")).getAsJsonArray().get(0).getAsJsonObject();
    Files.createDirectories(root().resolve("proc"));
    Files.createDirectories(root().resolve("dev"));
    for (JsonElement layer : manifest.getAsJsonArray("Layers")) {
      untar(image.resolve(layer.getAsString()), root());
    }
    settings =
        json(image.resolve(manifest.get("Config").getAsString()))
            .getAsJsonObject()
            .getAsJsonObject("config");
  }

  @Test
  void shouldServeFirstQueue() throws IOException, InterruptedException {
    FirstQueue.complete(host(Map.of()), entrypoint(), "/data", folder.resolve("broker.log"));
  }

  @Test
  void shouldUseStartUpCache() {
    Host host = host(Map.of("JDK_JAVA_OPTIONS", "-XX:AOTMode=on"));
    List<String> command = new ArrayList<>(entrypoint());
    command.add("--version");
    assertThat(Host.run(host.unprivileged(command))).contains("vez ");
  }

  @Test
  void shouldContainEachJarOnce() {
    assertThat(root().resolve("opt/vez/lib/vez-cli.jar")).exists();
    assertThat(root().resolve("app")).doesNotExist();
  }

  private static Host host(Map<String, String> more) {
    Map<String, String> environment = new HashMap<>(more);
    for (String variable : strings("Env")) {
      int end = variable.indexOf('=');
      environment.put(variable.substring(0, end), variable.substring(end + 1));
    }
    return new Host(root(), settings.get("User").getAsString(), environment);
  }

  private static List<String> entrypoint() {
    return strings("Entrypoint");
  }

  private static List<String> strings(String setting) {
    return settings.getAsJsonArray(setting).asList().stream()
        .map(JsonElement::getAsString)
        .toList();
  }

  private static Path root() {
    return folder.resolve("root");
  }

  private static JsonElement json(Path file) throws IOException {
    return JsonParser.parseString(Files.readString(file));
  }

  private static void untar(Path archive, Path folder) {
    Host.run(new ProcessBuilder("tar", "xf", archive.toString(), "-C", folder.toString()));
  }
}
