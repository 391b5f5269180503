import com.google.googlejavaformat.java.Formatter;
import com.google.googlejavaformat.java.FormatterException;
import com.google.googlejavaformat.java.ImportOrderer;
import com.google.googlejavaformat.java.JavaFormatterOptions.Style;
import com.google.googlejavaformat.java.RemoveUnusedImports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Checks or fixes the format of every Java file of the repository: {@code Format check|fix ROOT}.
 *
 * <p>It is a program of its own, run in source form on JDK 25, because google-java-format uses the
 * parser of the JDK it runs on and Maven itself may run on an older one. {@code mvn -Pchecks} runs
 * it once for the whole tree.
 */
final class Format {

  /** A type annotation belongs next to its type. google-java-format does not move it there. */
  private static final Pattern ANNOTATION_BEFORE_MODIFIERS =
      Pattern.compile("@Nullable\\s+(((public|protected|private|static|final|abstract)\\s+)+)");

  private static final Pattern IGNORED_FOLDER = Pattern.compile("\\..*|target|node_modules");

  private Format() {}

  public static void main(String[] args) throws IOException {
    boolean fix = args[0].equals("fix");
    Path root = Path.of(args[1]);
    long wrong =
        javaFiles(root).parallelStream().filter(file -> !isFormatted(root, file, fix)).count();
    if (wrong > 0) {
      System.err.println(wrong + " file(s) to look at. Fix the format with dist/tools/format");
      System.exit(1);
    }
  }

  /** Whether a file is formatted, or was formatted now. */
  private static boolean isFormatted(Path root, Path file, boolean fix) {
    try {
      String before = Files.readString(file);
      // What google-java-format does from the command line, long strings left alone.
      String placed = ANNOTATION_BEFORE_MODIFIERS.matcher(before).replaceAll("$1@Nullable ");
      String sorted = ImportOrderer.reorderImports(placed, Style.GOOGLE);
      String after = new Formatter().formatSource(RemoveUnusedImports.removeUnusedImports(sorted));
      if (before.equals(after)) {
        return true;
      }
      if (fix) {
        Files.writeString(file, after);
      }
      System.err.println((fix ? "formatted " : "not formatted: ") + root.relativize(file));
      return fix;
    } catch (FormatterException e) {
      System.err.println("cannot parse " + root.relativize(file) + ": " + e.getMessage());
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns all Java files but those that a build has generated or downloaded. */
  private static List<Path> javaFiles(Path folder) throws IOException {
    List<Path> files = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
      for (Path entry : entries) {
        String name = entry.getFileName().toString();
        if (name.endsWith(".java")) {
          files.add(entry);
        } else if (Files.isDirectory(entry) && !IGNORED_FOLDER.matcher(name).matches()) {
          files.addAll(javaFiles(entry));
        }
      }
    }
    return files;
  }
}
