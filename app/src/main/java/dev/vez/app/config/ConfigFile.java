package dev.vez.app.config;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.tomlj.Toml;
import org.tomlj.TomlArray;
import org.tomlj.TomlParseError;
import org.tomlj.TomlParseResult;
import org.tomlj.TomlPosition;
import org.tomlj.TomlTable;

/** Reads a TOML file with sections of keys. */
final class ConfigFile {

  /** A user who writes one of these sections expects the protection that it configures. */
  private static final List<String> PROTECTING = List.of(AuthKeys.SECTION, TlsKeys.SECTION);

  private ConfigFile() {}

  /** Adds the values in {@code file}, and any problems, to {@code values}. */
  static void read(Path file, ConfigValues values) {
    TomlParseResult parsed;
    try {
      parsed = Toml.parse(Files.readString(file));
    } catch (NoSuchFileException e) {
      values.problem(file.toString(), "no such file");
      return;
    } catch (CharacterCodingException e) {
      values.problem(file.toString(), "expected UTF-8 text");
      return;
    } catch (IOException e) {
      values.problem(file.toString(), "cannot be read: " + e);
      return;
    }
    if (parsed.hasErrors()) {
      // Keys after a syntax error may be in the wrong section, so report only the syntax errors.
      for (TomlParseError error : parsed.errors()) {
        values.problem(at(file, error.position()), String.valueOf(error.getMessage()));
      }
      return;
    }
    for (String section : PROTECTING) {
      if (parsed.get(section) instanceof TomlTable table && table.isEmpty()) {
        values.problem(
            at(file, parsed.inputPositionOf(section)),
            "the section [" + section + "] is empty: add its keys, or remove it");
      }
    }
    for (String key : parsed.dottedKeySet()) {
      Object value = parsed.get(key) instanceof TomlArray array ? array.toList() : parsed.get(key);
      values.setFromToml(at(file, parsed.inputPositionOf(key)), key, value == null ? "" : value);
    }
  }

  private static String at(Path file, @Nullable TomlPosition position) {
    return position == null ? file.toString() : file + ":" + position.line();
  }
}
