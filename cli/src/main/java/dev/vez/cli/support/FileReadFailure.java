package dev.vez.cli.support;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;

/** Creates error messages for files that cannot be read. */
public final class FileReadFailure {

  private FileReadFailure() {}

  /**
   * Creates the failure to throw.
   *
   * @param what the content of the file, for example "the script orders.lua"
   */
  public static CommandFailure failure(String what, IOException cause) {
    return new CommandFailure("cannot read " + what + ": " + reason(cause), cause);
  }

  private static String reason(IOException cause) {
    return switch (cause) {
      case NoSuchFileException _ -> "no such file";
      case AccessDeniedException _ -> "permission denied";
      case CharacterCodingException _ -> "not UTF-8 text";
      default -> String.valueOf(cause.getMessage());
    };
  }
}
